import type { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { medianAndRange, type Row } from '../report.ts';
import type { HttpLoad } from './http-load.ts';

/** An apiserver, its client, and what happens while it is measured. */
export interface Setup {
  readonly server: ApiserverProcess;
  /** Token of the client. */
  readonly token: string;
  /** @returns a function that ends it */
  readonly prepare?: () => Promise<() => void>;
  /** Waits for the work that the server does afterwards, which would otherwise be measured in the other turn. */
  readonly settle?: () => Promise<void>;
}

export interface Result {
  /** Number of requests that were answered. */
  readonly requests: number;
  readonly seconds: number;
}

/** Requests that a client sends for about a second. */
export interface Workload {
  readonly name: string;
  readonly rounds?: number;
  run(setup: Setup): Promise<Result>;
}

/** The speed of a virtual machine changes from second to second, so there are many short rounds. */
const rounds = 16;
const runSeconds = 1;
const connections = 16;

/** Measures small gets and creates over HTTP/2 without and with something that should cost little. */
export async function compareHttpRates(setups: readonly [Setup, Setup], load: HttpLoad): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [verb, name] of [
    ['get', 'Gets'],
    ['create', 'Creates'],
  ] as const) {
    const run = async ({ server: { identity }, token }: Setup): Promise<Result> => ({
      requests: await load.run(identity.port, {
        verb,
        connections,
        streams: 4,
        seconds: runSeconds,
        token,
      }),
      seconds: runSeconds,
    });
    rows.push(await compareRates(setups, { name: `${name}, ${connections} clients`, run }));
  }
  return rows;
}

/**
 * Measures the same requests without and with something that should cost little. The two take turns. The ratio is the
 * median of all rounds.
 */
export async function compareRates(setups: readonly [Setup, Setup], workload: Workload): Promise<Row> {
  const found: number[][] = setups.map(() => []);
  for (let round = 0; round < (workload.rounds ?? rounds); round++) {
    // The order changes, because the first one of a round may have the colder caches.
    const order = round % 2 === 0 ? [0, 1] : [1, 0];
    for (const index of order) found[index]!.push(await measure(setups[index]!, workload));
  }
  const [without, having] = found as [number[], number[]];
  const ratios = having.map((rate, round) => rate / without[round]!);
  return [workload.name, medianAndRange('/s', having), medianAndRange('/s', without), medianAndRange('ratio', ratios)];
}

/** Returns the requests per second. */
async function measure(setup: Setup, { run }: Workload): Promise<number> {
  const end = await setup.prepare?.();
  try {
    const { requests, seconds } = await run(setup);
    return requests / seconds;
  } finally {
    end?.();
    await setup.settle?.();
  }
}

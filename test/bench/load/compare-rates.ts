import type { ApiserverProcess } from '../processes/apiserver-process.ts';
import { busiestThreadSeconds } from '../processes/cpu-time.ts';
import type { HttpLoad } from './http-load.ts';
import { quantile } from '../report.ts';

interface Rate {
  perSecond: number;
  /** CPU time of the busiest thread for each request, which limits the rate. */
  cpuMicros: number;
}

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
export async function compareHttpRates(setups: readonly [Setup, Setup], load: HttpLoad): Promise<string[][]> {
  const rows: string[][] = [];
  for (const verb of ['get', 'create'] as const) {
    const run = async ({ server: { identity }, token }: Setup): Promise<Result> => ({
      requests: await load.run(identity.port, {
        verb,
        connections: connections,
        streams: 4,
        seconds: runSeconds,
        token,
      }),
      seconds: runSeconds,
    });
    rows.push(await compareRates(setups, { name: `${verb}s/s, ${connections} connections`, run }));
  }
  return rows;
}

/**
 * Measures the same requests without and with something that should cost little. The two take turns. The ratio is the
 * median of all rounds.
 */
export async function compareRates(setups: readonly [Setup, Setup], workload: Workload): Promise<string[]> {
  const found: Rate[][] = setups.map(() => []);
  for (let round = 0; round < (workload.rounds ?? rounds); round++) {
    // The order changes, because the first one of a round may have the colder caches.
    const order = round % 2 === 0 ? [0, 1] : [1, 0];
    for (const index of order) found[index]!.push(await measure(setups[index]!, workload));
  }
  const [without, having] = found as [Rate[], Rate[]];
  const median = (rates: readonly Rate[], key: keyof Rate): number =>
    quantile(
      rates.map((one) => one[key]),
      0.5,
    );
  const ratio = quantile(
    having.map(({ perSecond }, round) => perSecond / without[round]!.perSecond),
    0.5,
  );
  return [
    workload.name,
    String(Math.round(median(without, 'perSecond'))),
    String(Math.round(median(having, 'perSecond'))),
    `${(ratio * 100).toFixed(1)} %`,
    '97 %',
    `${Math.round(median(without, 'cpuMicros'))} / ${Math.round(median(having, 'cpuMicros'))} us`,
  ];
}

async function measure(setup: Setup, { run }: Workload): Promise<Rate> {
  const { server, prepare, settle } = setup;
  const end = await prepare?.();
  try {
    const busiest = await busiestThreadSeconds(server.pid!);
    const { requests, seconds } = await run(setup);
    return { perSecond: requests / seconds, cpuMicros: ((await busiest()) * 1e6) / requests };
  } finally {
    end?.();
    await settle?.();
  }
}

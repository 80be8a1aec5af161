import { raftScenario } from './raft/raft-scenario.ts';
import { storeScenario } from './store/store-scenario.ts';
import { type Plan, planOf, type Run } from './scenario.ts';
import { Network } from './world/network.ts';
import { Random } from './world/random.ts';
import { Scheduler } from './world/scheduler.ts';
import { sealed } from './world/sealed.ts';
import { Trace } from './world/trace.ts';

export const scenarios: Record<string, (run: Run) => void> = {
  raft: raftScenario,
  store: storeScenario,
};

export interface Outcome {
  seed: number;
  scenario: string;
  plan: Plan;
  /** The first violation. */
  failure: string | undefined;
  /** Equal for two runs of the same seed. */
  hash: string;
  events: number;
  virtualMs: number;
  /** The last lines of the trace, if requested. */
  lines: string[];
  counts: ReadonlyMap<string, number>;
}

class Failed extends Error {}

/**
 * Usual seeds have ten thousand events, and the largest a hundred thousand. The limit ends runs in which messages cause
 * more and more messages, so that virtual time never advances to its end.
 */
const mostEvents = 300_000;

/** Runs one seed from the first election to the last check. The result depends only on the arguments. */
export async function runSeed(seed: number, scenario: string, keepLines = 0): Promise<Outcome> {
  let rejection: Error | undefined;
  const onRejection = (reason: unknown): void => {
    rejection ??= reason instanceof Error ? reason : new Error(JSON.stringify(reason));
  };
  process.on('unhandledRejection', onRejection);
  try {
    const outcome = await sealed(() => play(seed, scenario, keepLines));
    // Unhandled rejections are reported after the current turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
    if (rejection !== undefined) {
      outcome.failure ??= `an unhandled rejection: ${rejection.stack}`;
    }
    return outcome;
  } finally {
    process.off('unhandledRejection', onRejection);
  }
}

function play(seed: number, scenario: string, keepLines: number): Outcome {
  const begin = scenarios[scenario];
  if (!begin) throw new Error(`no scenario ${scenario}; there are ${Object.keys(scenarios).join(', ')}`);
  const random = new Random(seed);
  const plan = planOf(random.fork());
  const scheduler = new Scheduler();
  const trace = new Trace(keepLines);
  let failure: string | undefined;
  const finding = (what: string): void => {
    failure ??= what;
    trace.add(scheduler.nowMs, [], () => `FINDING ${what}`);
  };
  const network = new Network(scheduler, random.fork(), plan.network);
  const until: Run['until'] = (done, withinMs, what) => {
    const untilMs = scheduler.nowMs + withinMs;
    const storm = (): boolean => scheduler.events > mostEvents;
    if (!scheduler.run(() => failure !== undefined || storm() || done(), untilMs))
      finding(`liveness: waited ${withinMs} ms for ${what}`);
    if (storm()) finding(`liveness: ${mostEvents} events while waiting for ${what}`);
    if (failure !== undefined) throw new Failed(failure);
  };
  try {
    begin({ world: { scheduler, network, random: random.fork(), trace, finding }, plan, until });
  } catch (error) {
    if (!(error instanceof Failed)) finding(`error in the simulation: ${(error as Error).stack}`);
  }
  return {
    seed,
    scenario,
    plan,
    failure,
    hash: trace.hash,
    events: scheduler.events,
    virtualMs: scheduler.nowMs,
    lines: trace.lines,
    counts: trace.counts,
  };
}

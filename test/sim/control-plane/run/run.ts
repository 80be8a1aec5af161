import { setTimeout as sleep } from 'node:timers/promises';
import { cronJobs, deployments, resourceQuotas, type Resource } from '@wherry/api';
import { StatusError, type KubeObject } from '@wherry/apimachinery';
import { Random } from '../../world/random.ts';
import { Cluster, daemons } from './cluster.ts';
import { checkEndState } from './end-state.ts';
import { changesOf, describeWrite, History, withTime } from './history.ts';
import { checkWrite } from './invariants.ts';
import { fixtures } from './kinds.ts';
import { planSteps, type PlannedStep } from './plan.ts';
import type { Violation } from './rule.ts';

export interface RunOptions {
  readonly seed: number;
  /** The kinds that the user creates. By default, the seed chooses them. */
  readonly kinds?: readonly string[] | undefined;
  /** The indexes of the steps to run; by default all. */
  readonly steps?: readonly number[] | undefined;
  /** A pattern for the lines in `writes`. */
  readonly show?: string | undefined;
}

export interface Outcome extends Pick<RunOptions, 'seed' | 'kinds'> {
  /** The first violation. */
  readonly failure: Omit<Violation, 'about'> | undefined;
  /** The steps that were started. */
  readonly steps: readonly { readonly index: number; readonly text: string }[];
  /** The writes that led to the failure. */
  readonly writes: readonly string[];
  /** Covers the times, paths, bodies and status codes of all requests. */
  readonly hash: string;
  readonly virtualMs: number;
  readonly counts: ReadonlyMap<string, number>;
}

/** It is longer than all timers that the workloads cause, such as the two minutes of a stale DisruptionTarget. */
const lastQuietMs = 130_000;
/** It is longer than the longest backoff of a work queue, 1,000 s. */
const recoveryMs = 1_500_000;
const startMs = 3_000;
const afterRestartMs = 30_000;

/** One run: rounds of steps and faults, each with its recovery, and a last restart. It needs the globals of virtual-world.ts. */
export class Run {
  hasEnded = false;
  readonly #options: RunOptions;
  readonly #history = new History();
  readonly #cluster: Cluster;
  readonly #steps: PlannedStep[];
  readonly #started: { index: number; text: string }[] = [];
  #violation: Violation | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
    const { seed, kinds, steps } = options;
    const random = new Random(seed);
    const typicalDelayMs = random.pick([1, 5, 30]);
    this.#cluster = new Cluster({ seed, typicalDelayMs, history: this.#history }, (error) => this.crash(error));
    this.#steps = planSteps(random, kinds).filter(({ index }) => steps?.includes(index) ?? true);
  }

  start(): void {
    this.#play().then(
      () => {
        this.hasEnded = true;
      },
      (error: unknown) => this.crash(error),
    );
  }

  fail(violation: Violation | undefined): void {
    if (violation === undefined) return;
    this.#violation ??= violation;
    this.hasEnded = true;
  }

  crash(error: unknown): void {
    this.fail({
      rule: 'no code throws unexpectedly',
      detail: (error as Error | undefined)?.stack ?? String(error),
      about: [],
    });
  }

  outcome(): Outcome {
    const violation = this.#violation;
    const history = this.#history;
    const virtualMs = performance.now();
    return {
      seed: this.#options.seed,
      kinds: this.#options.kinds,
      failure: violation && { rule: violation.rule, detail: violation.detail },
      steps: this.#started,
      writes: violation ? history.describe(violation.about, this.#options.show) : [],
      hash: history.hash,
      virtualMs,
      counts: history.counts,
    };
  }

  async #play(): Promise<void> {
    await this.#cluster.start((event) => {
      const write = this.#history.record(event);
      if (write !== undefined) this.fail(checkWrite(write, this.#history));
    });
    for (const [resource, object] of fixtures) await this.#cluster.user.resource(resource).create(object);
    await sleep(startMs);
    for (const steps of Map.groupBy(this.#steps, ({ round }) => round).values()) {
      await Promise.all([...steps.map((step) => this.#take(step)), this.#patchAll(cronJobs, { suspend: false })]);
      // These specs would cause writes for ever, or keep workloads from their goal.
      await this.#patchAll(cronJobs, { suspend: true });
      await this.#patchAll(deployments, { paused: false });
      await this.#patchAll(resourceQuotas, { hard: { pods: '500', 'requests.cpu': '500' } });
      this.#history.note('all faults have ended', true);
      this.fail(await this.#recover(0));
    }
    this.fail((await this.#recover(lastQuietMs)) ?? (await this.#restart()));
  }

  async #take(step: PlannedStep): Promise<void> {
    await sleep(step.atMs);
    this.#started.push({ index: step.index, text: withTime(performance.now(), step.text) });
    const isDone = await tolerateRefusal(step.run(this.#cluster, this.#history));
    this.#history.count(`step ${step.text.split(' ', 1)[0]}${isDone ? '' : ', refused'}`);
  }

  async #patchAll<T extends KubeObject>(resource: Resource<T>, spec: object): Promise<void> {
    const client = this.#cluster.user.resource(resource);
    for (const { name, namespace } of this.#history.list(resource).map(({ metadata }) => metadata))
      await tolerateRefusal(client.patch(name, { spec }, { type: 'merge', namespace }));
  }

  /** Waits until the writes have stopped and the objects are right. */
  async #recover(quietMs: number): Promise<Violation | undefined> {
    const sinceMs = performance.now();
    for (;;) {
      await sleep(3_000);
      const last = this.#history.writes.at(-1)!;
      const violation =
        performance.now() - Math.max(last.atMs, sinceMs) >= quietMs
          ? checkEndState(this.#history)
          : { rule: 'the cluster comes to rest', detail: describeWrite(last), about: [last.object] };
      if (violation === undefined || performance.now() - sinceMs > recoveryMs) return violation;
    }
  }

  /** New leaders look at all objects again. Any write of theirs is one for which the old leaders were not woken. */
  async #restart(): Promise<Violation | undefined> {
    const rule = 'a restart changes nothing';
    const before = this.#history.writes.length;
    this.#history.note('all daemons restart');
    for (const process of this.#cluster.processes) process.stop();
    await sleep(afterRestartMs);
    const missing = daemons.find((daemon) => this.#cluster.leader(daemon) === undefined);
    if (missing !== undefined) return { rule, detail: `the ${missing} have no leader`, about: [] };
    // The message of a condition is no change: as in upstream, an unschedulable pod keeps that of its last attempt.
    const write = this.#history.writes
      .slice(before)
      .find(
        ({ old, object, isRemoval }) => object.kind !== 'Lease' && (isRemoval || changesOf(old, object).length > 0),
      );
    return write && { rule, detail: describeWrite(write), about: [write.object] };
  }
}

/** Returns false if the state of the cluster forbids a request. An invalid object is a bug of the simulation. */
async function tolerateRefusal(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    if ([403, 404, 409, 429].includes(error.code) || error.message.includes('more than one PodDisruptionBudget'))
      return false;
    throw error;
  }
}

import { randomInt } from 'node:crypto';
import type { AnswerFault, FaultInjector, FaultRequest, OpenWatch, WatchFaults } from '@wherry/apiserver';
import { pause, waitForAbort } from '@wherry/basics';
import { ActiveFault, type InjectedFault } from './active-fault.ts';
import { conflict, connectionReset, endedWatch, expiredWatch, lateEvents, serverError, slow } from './fault.ts';
import { stageOfFault, type Fault } from './fault.ts';
import { chooseRandomFaults } from './random-faults.ts';
import { validateFaultTarget, matchesObject, type FaultTarget } from './target.ts';

export interface RandomFaults extends FaultTarget {
  /** Seed that repeats the same faults for the same requests. Default: a random one. */
  readonly seed?: number | undefined;
  /** Probability of a fault for each request and watch event. Default: 0.1. */
  readonly probability?: number | undefined;
  /** Faults to choose from. Default: all faults from which a correct client recovers quickly. */
  readonly faults?: readonly Fault[] | undefined;
}

export interface Faults {
  /** Applies a fault to all matching requests until it ends. @throws {Error} for a target that no request can match */
  inject(target: FaultTarget, fault: Fault): InjectedFault;
  /** Applies random faults. Prints the seed, which repeats them. */
  random(options?: RandomFaults): InjectedFault & { readonly seed: number };
}

interface WatchState {
  readonly request: FaultRequest;
  readonly watch: OpenWatch;
  /** Faults that have dropped events of this watch. */
  readonly faultsWithLostEvents: Set<ActiveFault>;
}

const maxSeed = 2 ** 32;

/** The faults of one cluster. Its apiserver calls this class for each request and watch event. */
export class ClusterFaults implements Faults, FaultInjector {
  readonly #active = new Set<ActiveFault>();
  readonly #watches = new Set<WatchState>();
  readonly #serves: (kind: string) => boolean;
  isArmed = false;

  constructor(serves: (kind: string) => boolean) {
    this.#serves = serves;
  }

  inject(target: FaultTarget, fault: Fault): InjectedFault {
    validateFaultTarget(target, [fault], this.#serves);
    return this.#add(target, (stage, verb) => {
      return stageOfFault(fault) === stage && fault.verbs.some((one) => one === verb) ? fault : undefined;
    });
  }

  random(options: RandomFaults = {}): InjectedFault & { readonly seed: number } {
    const { seed = randomInt(maxSeed), probability = 0.1, faults = defaultRandomFaults, ...target } = options;
    if (!Number.isInteger(seed) || seed < 0 || seed >= maxSeed) {
      throw new Error(`seed must be a whole number from 0 to ${maxSeed - 1}, not ${seed}`);
    }
    if (!(probability > 0 && probability <= 1)) {
      throw new Error(`probability must be above 0 and at most 1, not ${probability}`);
    }
    if (faults.length === 0) throw new Error('faults must not be empty');
    validateFaultTarget(target, [], this.#serves);
    console.log(`random faults: { seed: ${seed} } repeats them`);
    return Object.assign(this.#add(target, chooseRandomFaults({ seed, probability, faults })), { seed });
  }

  async beforeRequest(request: FaultRequest, clientGone: AbortSignal): Promise<AnswerFault | undefined> {
    let answer: AnswerFault | undefined;
    const { group, resource, namespace, name } = request.info;
    for (const active of this.#active) {
      const fault = active.hit('request', request, `${group}/${resource}/${namespace}/${name}`);
      if (fault === undefined) continue;
      if (fault.type === 'error') throw fault.error(request);
      if (fault.type === 'delay') await delay(active, fault.delayMs, clientGone);
      else if (fault.type === 'reset' || fault.type === 'reset-after' || fault.type === 'timeout-after')
        answer ??= fault.type;
    }
    return answer;
  }

  revisionToList(request: FaultRequest, newest: number): number {
    for (const active of this.#active) {
      const fault = active.hit('list', request, `${request.info.group}/${request.info.resource}`);
      if (fault?.type === 'old-list') return fault.revision(newest);
    }
    return newest;
  }

  watchOpened(request: FaultRequest, watch: OpenWatch): WatchFaults {
    const watchState: WatchState = { request, watch, faultsWithLostEvents: new Set() };
    this.#watches.add(watchState);
    // Deferred, because the apiserver has not finished opening the watch.
    if (this.isArmed) {
      queueMicrotask(() => {
        for (const active of this.#active) this.#endWatch(active, watchState);
      });
    }
    return {
      beforeEvent: (_type, key) => this.#beforeEvent(watchState, key),
      closed: () => this.#watches.delete(watchState),
    };
  }

  /** Ends all faults. */
  close(): void {
    for (const active of this.#active) active.end();
  }

  #add(target: FaultTarget, choose: ConstructorParameters<typeof ActiveFault>[1]): ActiveFault {
    const activeFault = new ActiveFault(target, choose, (active) => this.#onFaultEnd(active));
    this.#active.add(activeFault);
    this.isArmed = true;
    for (const watchState of this.#watches) this.#endWatch(activeFault, watchState);
    return activeFault;
  }

  #onFaultEnd(active: ActiveFault): void {
    this.#active.delete(active);
    this.isArmed = this.#active.size > 0;
    for (const { faultsWithLostEvents, watch } of this.#watches) if (faultsWithLostEvents.has(active)) watch.expire();
  }

  #endWatch(active: ActiveFault, { request, watch }: WatchState): void {
    const fault = active.hit('watch', request, `${request.info.group}/${request.info.resource}`);
    if (fault !== undefined) endWatch(fault, watch);
  }

  #beforeEvent(watchState: WatchState, key: string): Promise<void> | 'drop' | undefined {
    const { request, watch, faultsWithLostEvents } = watchState;
    const delays: Promise<void>[] = [];
    for (const active of this.#active) {
      if (!matchesObject(active.target, key)) continue;
      const fault = active.hit('event', request, `${request.info.group}/${request.info.resource}/${key}`);
      if (fault === undefined) continue;
      if (fault.type === 'delay-events') delays.push(delay(active, fault.delayMs, undefined));
      else if (fault.type === 'drop-events') faultsWithLostEvents.add(active);
      // The client receives this event from its next watch.
      else endWatch(fault, watch);
      if (fault.type !== 'delay-events') return 'drop';
    }
    return delays.length === 0 ? undefined : Promise.all(delays).then(() => undefined);
  }
}

/** Default selection for random faults: a correct client recovers from all of them quickly. */
const defaultRandomFaults: readonly Fault[] = [
  conflict(),
  serverError(),
  connectionReset(),
  slow(20),
  lateEvents(20),
  endedWatch(),
  expiredWatch(),
];

function endWatch({ type }: Fault, watch: OpenWatch): void {
  if (type === 'expire-watch') watch.expire();
  else watch.end();
}

/** Waits for `delayMs`, until the fault ends, or until the client is gone. */
async function delay(
  active: ActiveFault,
  delayMs: number | undefined,
  clientGone: AbortSignal | undefined,
): Promise<void> {
  const delayEnded = new AbortController();
  const signal = clientGone === undefined ? delayEnded.signal : AbortSignal.any([delayEnded.signal, clientGone]);
  const aborted = waitForAbort(signal);
  // The sleep rejects when it is aborted, which ends the delay too.
  const time = delayMs === undefined ? [] : [pause(delayMs, signal)];
  await Promise.race([active.ended, aborted, ...time]);
  delayEnded.abort();
}

import type { Container, ContainerStatus, Pod, Probe } from '@wherry/api';
import type { Clock, Timer } from '@wherry/client';
import { expandVariables, processBudget } from '../env/expand.ts';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import type { ProbeResults } from '../pod/state/pod-history.ts';
import { alignedDelayMs, maxTimerMs, timerDelayMs } from '../timers.ts';
import {
  initialProbeState,
  isProbeDone,
  nextProbeState,
  probeMessage,
  type ProbeKind,
  type ProbeOutcome,
  type ProbeState,
} from './probe-state.ts';

export interface ProbedContainer {
  readonly pod: Pod;
  readonly container: Container;
  readonly instance: ObservedContainer;
  readonly ip: string;
}

export interface ProbeEvents {
  /** Called when the result of a probe has changed, after enough equal outcomes. */
  changed(podUid: string): void;
  /** Called after each run of a probe that has an outcome. */
  finished?(target: ProbedContainer, kind: ProbeKind, ok: boolean, seconds: number): void;
  /** Records a warning event about the container. */
  warn(target: ProbedContainer, reason: 'Unhealthy' | 'ProbeWarning', message: string): void;
}

interface RunningProbes {
  readonly target: ProbedContainer;
  readonly states: Map<ProbeKind, ProbeState>;
  readonly timers: Map<ProbeKind, Timer>;
  /** The probes that have not been stopped. */
  readonly active: Set<ProbeKind>;
  /** The probes that are due, but wait for the success of the startup probe. */
  readonly waiting: Set<ProbeKind>;
}

type ReportedResults = Pick<ContainerStatus, 'started' | 'ready'>;

/** Rejects if the probe could not be carried out. */
type RunProbe = (target: ProbedContainer, probe: Probe) => Promise<ProbeOutcome>;

interface ProbeClock extends Pick<Clock, 'after'> {
  /** Changes a period slightly, so that several probes run together. */
  align?(periodMs: number): number;
}

/** Number of attempts in one period to carry out a probe, as in upstream. */
const maxAttempts = 3;

/** Probes do not keep a stopping kubelet alive. */
const backgroundTimers: ProbeClock = {
  align: alignedDelayMs,
  after(delayMs, callback) {
    const timer = setTimeout(callback, delayMs).unref();
    return { cancel: () => clearTimeout(timer) };
  },
};

/** Runs the probes of all containers periodically. The file probe-state.ts evaluates the outcomes. */
export class Prober {
  readonly #run: RunProbe;
  readonly #clock: ProbeClock;
  readonly #events: ProbeEvents;
  readonly #byId = new Map<string, RunningProbes>();

  constructor(run: RunProbe, events: ProbeEvents, clock: ProbeClock = backgroundTimers) {
    this.#run = run;
    this.#clock = clock;
    this.#events = events;
  }

  /**
   * Starts the probes of a running container. Does nothing if they run already or if there are none.
   * @param reported the entry for this run of the container in the pod's status
   */
  ensure(target: ProbedContainer, nowMs: number, reported: ReportedResults | undefined): void {
    const { container, instance } = target;
    if (this.#byId.has(instance.id)) return;
    const kinds = (['startup', 'liveness', 'readiness'] as const).filter((kind) => probeOf(container, kind));
    if (kinds.length === 0) return;
    const running: RunningProbes = {
      target,
      states: new Map(),
      timers: new Map(),
      active: new Set(kinds),
      waiting: new Set(),
    };
    this.#byId.set(instance.id, running);
    for (const kind of kinds) {
      const state = firstState(kind, reported);
      running.states.set(kind, state);
      if (!isProbeDone(kind, state)) this.#schedule(running, kind, this.#firstDelay(running, kind, nowMs));
    }
  }

  /** Returns the results of a container's probes; undefined if it has none. */
  verdict(containerId: string): ProbeResults | undefined {
    const running = this.#byId.get(containerId);
    if (running === undefined) return undefined;
    const startup = running.states.get('startup');
    const liveness = running.states.get('liveness');
    const readiness = running.states.get('readiness');
    const started = startup === undefined || (startup.decided && startup.healthy);
    let failed: ProbeResults['failed'];
    if (startup?.decided && !startup.healthy) failed = 'startup';
    else if (liveness?.healthy === false) failed = 'liveness';
    return { started, ready: readiness?.healthy, failed };
  }

  /** Stops the probes of all containers of the pod that are not in `containerIds`. */
  keepOnly(podUid: string, containerIds: ReadonlySet<string>): void {
    for (const [id, running] of this.#byId) {
      if (running.target.pod.metadata.uid !== podUid || containerIds.has(id)) continue;
      for (const kind of running.active) this.#stop(running, kind);
      this.#byId.delete(id);
    }
  }

  /** Stops the startup and liveness probes of a container that is being stopped. */
  keepReadinessOnly(containerId: string): void {
    const running = this.#byId.get(containerId);
    if (running === undefined) return;
    this.#stop(running, 'startup');
    this.#stop(running, 'liveness');
  }

  #stop(running: RunningProbes, kind: ProbeKind): void {
    running.active.delete(kind);
    running.timers.get(kind)?.cancel();
  }

  #started(running: RunningProbes): boolean {
    const startup = running.states.get('startup');
    return startup === undefined || (startup.decided && startup.healthy);
  }

  #firstDelay(running: RunningProbes, kind: ProbeKind, nowMs: number): number {
    const probe = probeOf(running.target.container, kind);
    const due = running.target.instance.startedAtMs + (probe?.initialDelaySeconds ?? 0) * 1000;
    return Math.max(due - nowMs, 0);
  }

  #schedule(running: RunningProbes, kind: ProbeKind, delayMs: number): void {
    if (!running.active.has(kind)) return;
    const timer = this.#clock.after(timerDelayMs(delayMs), () => {
      if (delayMs > maxTimerMs) return this.#schedule(running, kind, delayMs - maxTimerMs);
      if (kind !== 'startup' && !this.#started(running)) return void running.waiting.add(kind);
      this.#probe(running, kind).catch((error: unknown) => {
        if (!running.active.has(kind)) return;
        this.#scheduleNext(running, kind);
        this.#events.warn(running.target, 'Unhealthy', probeMessage(kind, 'errored', (error as Error).message));
      });
    });
    running.timers.set(kind, timer);
  }

  #scheduleNext(running: RunningProbes, kind: ProbeKind): void {
    const { periodSeconds = 10, exec } = probeOf(running.target.container, kind) ?? {};
    const periodMs = periodSeconds * 1000;
    // Commands would slow each other down, and a container that fails a probe gets its whole time to recover.
    const mayAlign = exec === undefined && running.states.get(kind)?.lastOutcome === true;
    const alignedMs = mayAlign ? this.#clock.align?.(periodMs) : undefined;
    this.#schedule(running, kind, alignedMs ?? periodMs);
  }

  async #runWithRetries(target: ProbedContainer, probe: Probe): Promise<ProbeOutcome> {
    for (let attempts = 1; ; attempts++) {
      try {
        return await this.#run(target, probe);
      } catch (error) {
        if (attempts === maxAttempts) throw error;
      }
    }
  }

  async #probe(running: RunningProbes, kind: ProbeKind): Promise<void> {
    const { container, pod } = running.target;
    const probe = probeOf(container, kind);
    const state = running.states.get(kind);
    if (probe === undefined || state === undefined) return;
    const beganMs = performance.now();
    const { ok, message, warning } = await this.#runWithRetries(running.target, withVariables(probe, container));
    if (!running.active.has(kind)) return;
    this.#events.finished?.(running.target, kind, ok, (performance.now() - beganMs) / 1000);
    if (!ok) this.#events.warn(running.target, 'Unhealthy', probeMessage(kind, 'failed', message));
    if (warning !== undefined)
      this.#events.warn(running.target, 'ProbeWarning', probeMessage(kind, 'warning', warning));
    const after = nextProbeState(state, probe, ok);
    running.states.set(kind, after);
    if (after.healthy !== state.healthy || after.decided !== state.decided)
      this.#events.changed(pod.metadata.uid ?? '');
    if (!isProbeDone(kind, after)) return this.#scheduleNext(running, kind);
    if (kind === 'startup' && after.healthy) {
      for (const next of running.waiting) this.#schedule(running, next, 0);
    }
  }
}

export function probeOf(container: Container, kind: ProbeKind): Probe | undefined {
  return container[`${kind}Probe`];
}

/** Returns the first state of a probe. A restart of the kubelet does not change whether a container is started or ready. */
function firstState(kind: ProbeKind, reported: ReportedResults | undefined): ProbeState {
  const hasSucceeded = reported?.ready || (kind === 'startup' && reported?.started);
  const state = initialProbeState(kind);
  return hasSucceeded ? { ...state, healthy: true, decided: true } : state;
}

/** Expands $(NAME) in the command of a probe. As in upstream, only the values in the spec itself are known. */
function withVariables(probe: Probe, { env = [] }: Container): Probe {
  if (probe.exec?.command === undefined) return probe;
  const values = new Map(env.map(({ name, value = '' }) => [name, value]));
  const budget = processBudget('the probe');
  return { ...probe, exec: { command: probe.exec.command.map((word) => expandVariables(word, values, budget)) } };
}

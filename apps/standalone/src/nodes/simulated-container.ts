import type { ContainerStateTerminated, ContainerStatus } from '@wherry/api';
import { formatDuration } from '@wherry/basics';
import type { ContainerBehaviour } from './behaviour.ts';

/** State of a simulated container. Times are in milliseconds since the epoch. */
export interface SimulatedContainer {
  readonly state:
    | {
        readonly name: 'waiting';
        readonly reason: string;
        readonly message?: string | undefined;
        readonly sinceMs: number;
        /** Time of the next start or image pull. */
        readonly untilMs: number;
      }
    | { readonly name: 'running'; readonly startedAtMs: number }
    | { readonly name: 'ended'; readonly terminated: Termination };
  readonly restarts: number;
  readonly last?: Termination | undefined;
  /** Last back-off delay of an image pull or a restart. */
  readonly delayMs?: number | undefined;
  readonly isPulled?: boolean | undefined;
}

export interface Termination {
  readonly startedAtMs: number;
  readonly finishedAtMs: number;
  readonly exitCode: number;
  readonly reason: string;
  readonly message?: string | undefined;
}

export interface BackOff {
  readonly initialMs: number;
  readonly maxMs: number;
}

/** Running time after which the restart back-off is reset, as upstream. */
const backOffResetMs = 600_000;

export function newSimulatedContainer(nowMs: number): SimulatedContainer {
  return { state: { name: 'waiting', reason: 'ContainerCreating', sinceMs: nowMs, untilMs: nowMs }, restarts: 0 };
}

/** Restores the state of a container from its status, after a restart of the simulation. */
export function restoreContainer(status: ContainerStatus, nowMs: number): SimulatedContainer {
  const ended = status.state?.terminated;
  const last = status.lastState?.terminated && terminationOf(status.lastState.terminated, nowMs);
  const restarts = status.restartCount;
  if (status.state?.running) {
    const startedAtMs = Date.parse(status.state.running.startedAt ?? '') || nowMs;
    return { state: { name: 'running', startedAtMs }, restarts, last, isPulled: true };
  }
  if (ended)
    return { state: { name: 'ended', terminated: terminationOf(ended, nowMs) }, restarts, last, isPulled: true };
  return {
    ...newSimulatedContainer(nowMs),
    restarts: last === undefined ? restarts : restarts + 1,
    last,
    isPulled: last !== undefined,
  };
}

function terminationOf(from: ContainerStateTerminated, nowMs: number): Termination {
  const finishedAtMs = Date.parse(from.finishedAt ?? '') || nowMs;
  return {
    startedAtMs: Date.parse(from.startedAt ?? '') || finishedAtMs,
    finishedAtMs,
    exitCode: from.exitCode,
    reason: from.reason ?? (from.exitCode === 0 ? 'Completed' : 'Error'),
    message: from.message,
  };
}

/**
 * Advances a container to the current time.
 * @param restarts whether the restart policy restarts the container after an exit code
 * @returns the new state, and the time of its next change
 */
export function advanceContainer(
  container: SimulatedContainer,
  behaviour: ContainerBehaviour,
  restarts: (exitCode: number) => boolean,
  backOff: BackOff,
  nowMs: number,
): { container: SimulatedContainer; nextMs: number | undefined } {
  for (let current = container; ; ) {
    const next = nextState(current, behaviour, restarts, backOff, nowMs);
    if (typeof next === 'number' || next === undefined) return { container: current, nextMs: next };
    current = next;
  }
}

/** @returns the next state if it is due, otherwise the time of the next change, or undefined if there is none */
function nextState(
  container: SimulatedContainer,
  behaviour: ContainerBehaviour,
  restarts: (exitCode: number) => boolean,
  backOff: BackOff,
  nowMs: number,
): SimulatedContainer | number | undefined {
  const { state } = container;
  if (state.name === 'waiting') return startWhenDue(container, state, behaviour, backOff, nowMs);
  if (state.name === 'running') {
    const { exit } = behaviour;
    const readyMs = state.startedAtMs + (behaviour.readyAfterMs ?? 0);
    const laterReadyMs = behaviour.ready !== false && readyMs > nowMs ? readyMs : undefined;
    if (exit === undefined) return laterReadyMs;
    const exitMs = state.startedAtMs + (exit.afterMs ?? 0);
    if (exitMs > nowMs) return Math.min(exitMs, laterReadyMs ?? exitMs);
    const reason = exit.reason ?? (exit.code === 0 ? 'Completed' : 'Error');
    return terminateContainer(container, exit.code, reason, exitMs, exit.message);
  }
  const { terminated } = state;
  if (!restarts(terminated.exitCode)) return undefined;
  return {
    ...waitForRestart(container, terminated, backOff, nowMs),
    restarts: container.restarts + 1,
    last: terminated,
  };
}

function startWhenDue(
  container: SimulatedContainer,
  state: Extract<SimulatedContainer['state'], { name: 'waiting' }>,
  { pull, startMs }: ContainerBehaviour,
  backOff: BackOff,
  nowMs: number,
): SimulatedContainer | number {
  if (state.untilMs > nowMs) return state.untilMs;
  if (container.isPulled !== true) {
    const pulledMs = state.untilMs + (pull?.afterMs ?? 0);
    if (pulledMs > nowMs) return pulledMs;
    if (pull?.error !== undefined) return afterFailedPull(container, pull.error, backOff, nowMs);
    const waiting = { ...state, untilMs: pulledMs };
    return { ...container, state: waiting, isPulled: true, delayMs: undefined };
  }
  const startedAtMs = state.untilMs + (startMs ?? 0);
  if (startedAtMs > nowMs) return startedAtMs;
  return { ...container, state: { name: 'running', startedAtMs } };
}

function afterFailedPull(
  container: SimulatedContainer,
  error: string,
  backOff: BackOff,
  nowMs: number,
): SimulatedContainer {
  const first = container.delayMs === undefined;
  const delayMs = nextDelayMs(container.delayMs, backOff);
  const state = {
    name: 'waiting',
    reason: first ? 'ErrImagePull' : 'ImagePullBackOff',
    message: first ? error : `Back-off pulling image: ${error}`,
    sinceMs: nowMs,
    untilMs: nowMs + delayMs,
  } as const;
  return { ...container, state, delayMs };
}

/** Returns the waiting state before a restart. The first restart is immediate, later ones have a growing back-off. */
function waitForRestart(
  container: SimulatedContainer,
  ended: Termination,
  backOff: BackOff,
  nowMs: number,
): Omit<SimulatedContainer, 'restarts'> {
  const waiting = { name: 'waiting', reason: 'ContainerCreating', sinceMs: nowMs, untilMs: nowMs } as const;
  const ranLongEnough = ended.finishedAtMs - ended.startedAtMs > backOffResetMs;
  if (container.restarts === 0 || ranLongEnough) return { state: waiting, isPulled: true };
  const delayMs = nextDelayMs(container.delayMs, backOff);
  const untilMs = ended.finishedAtMs + delayMs;
  if (untilMs <= nowMs) return { state: waiting, delayMs, isPulled: true };
  const message = `back-off ${formatDuration(delayMs)} restarting failed container`;
  return { state: { ...waiting, reason: 'CrashLoopBackOff', message, untilMs }, delayMs, isPulled: true };
}

function nextDelayMs(delayMs: number | undefined, backOff: BackOff): number {
  return delayMs === undefined ? backOff.initialMs : Math.min(delayMs * 2, backOff.maxMs);
}

/** Terminates a running container. Containers in other states stay unchanged. */
export function terminateContainer(
  container: SimulatedContainer,
  exitCode: number,
  reason: string,
  atMs: number,
  message?: string,
): SimulatedContainer {
  if (container.state.name !== 'running') return container;
  const { startedAtMs } = container.state;
  return {
    ...container,
    state: { name: 'ended', terminated: { startedAtMs, finishedAtMs: atMs, exitCode, reason, message } },
  };
}

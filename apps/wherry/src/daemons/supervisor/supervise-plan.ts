export interface DesiredService {
  readonly name: string;
  readonly command: readonly string[];
  readonly wanted: boolean;
  /** Number that increases with every change and requested restart. Older processes are replaced. */
  readonly generation: number;
}

/** History of a daemon, which the supervisor stores. Times are in milliseconds since 1970. */
export interface ServiceHistory {
  readonly generation: number;
  /** Command line with which the process was started. */
  readonly command: readonly string[];
  readonly pid?: number | undefined;
  readonly startedAt?: number | undefined;
  /** Number of restarts after the daemon had ended unexpectedly. */
  readonly restarts: number;
  /** Number of consecutive failures. It is reset after a stable run. */
  readonly failures: number;
  readonly retryAt?: number | undefined;
  /** Time at which the process was told to stop. */
  readonly stoppingSince?: number | undefined;
  /** Whether the user has ended the daemon. It stays stopped until its next generation. */
  readonly isTerminated?: boolean;
}

export type ServiceHistories = Readonly<Record<string, ServiceHistory>>;

export type SupervisorAction =
  | { readonly do: 'start'; readonly name: string; readonly command: readonly string[] }
  | { readonly do: 'signal'; readonly name: string; readonly pid: number; readonly signal: 'SIGTERM' | 'SIGKILL' };

export interface ServiceProcess {
  readonly pid: number;
  readonly command: readonly string[];
  readonly startedAt: number;
}

export interface SupervisorPlanInput {
  /** Daemons in start order. */
  readonly services: readonly DesiredService[];
  readonly history: ServiceHistories;
  /** Running processes by the name of their daemon. */
  readonly processes: Readonly<Record<string, ServiceProcess>>;
  /** Names of the daemons that no longer answer. They are killed and restarted. */
  readonly hanging?: readonly string[];
  /** Whether all daemons must stop, in reverse start order. */
  readonly stopAll: boolean;
  /** Time between SIGTERM and SIGKILL. */
  readonly killAfterMs?: number | undefined;
  readonly now: number;
}

export interface SupervisorPlan {
  readonly actions: readonly SupervisorAction[];
  readonly history: ServiceHistories;
  /** Time of the next planning step, if nothing else triggers it earlier. */
  readonly wakeAt?: number | undefined;
}

const firstDelayMs = 1_000;
const maxDelayMs = 60_000;
/** Run time after which the failures of a daemon are reset. */
const stableAfterMs = 120_000;

/** Returns the delay before the next start, which grows with the number of consecutive failures. */
export function restartDelayMs(failures: number): number {
  return Math.min(maxDelayMs, firstDelayMs * 2 ** Math.min(failures, 10));
}

/** Plans the next actions for all daemons. The history of a removed daemon is dropped when its process has ended. */
export function planServices(input: SupervisorPlanInput): SupervisorPlan {
  const { services, processes, stopAll, killAfterMs = 15_000, now } = input;
  const known = new Map(services.map((service) => [service.name, service]));
  // Removed daemons come last in start order, so they stop first.
  const orphans = Object.keys(input.history).filter((name) => !known.has(name));
  const order = [...services.map(({ name }) => name), ...orphans];
  const history: Record<string, ServiceHistory> = {};
  const actions: SupervisorAction[] = [];
  const wakeTimes: number[] = [];
  // When all daemons must stop, only the last running one in start order gets the signal.
  const lastAlive = order.findLast((name) => processes[name] !== undefined);
  for (const name of order) {
    const service = known.get(name);
    const wanted = service?.wanted === true && !stopAll ? service : undefined;
    const isWaiting = stopAll && name !== lastAlive;
    const isHanging = input.hanging?.includes(name) === true;
    const previous = input.history[name];
    const process = processes[name];
    const step = planService({ name, wanted, isWaiting, isHanging, previous, process, killAfterMs, now });
    if (step.history) history[name] = step.history;
    if (step.action) actions.push(step.action);
    if (step.wakeAt !== undefined) wakeTimes.push(step.wakeAt);
  }
  return { actions, history, wakeAt: wakeTimes.length > 0 ? Math.min(...wakeTimes) : undefined };
}

interface ServiceInput {
  name: string;
  wanted: DesiredService | undefined;
  /** Whether the daemon must not stop yet, because daemons that were started after it are still running. */
  isWaiting: boolean;
  isHanging: boolean;
  previous: ServiceHistory | undefined;
  process: ServiceProcess | undefined;
  killAfterMs: number;
  now: number;
}

interface ServicePlan {
  history?: ServiceHistory | undefined;
  action?: SupervisorAction | undefined;
  wakeAt?: number | undefined;
}

function planService(one: ServiceInput): ServicePlan {
  const { previous, wanted } = one;
  if (previous?.isTerminated === true && previous.generation === wanted?.generation) return { history: previous };
  return one.process === undefined ? planStopped(one) : planRunning(one, one.process);
}

function planRunning(
  { name, wanted, isWaiting, isHanging, previous, killAfterMs, now }: ServiceInput,
  process: ServiceProcess,
): ServicePlan {
  const { pid } = process;
  const known = previous?.pid === pid ? previous : adoptProcess(wanted, process);
  const history: ServiceHistory = { ...known, retryAt: undefined };
  if (isWaiting) return { history };
  const isUpToDate = wanted?.generation === history.generation && history.stoppingSince === undefined;
  // The process cannot react to SIGTERM. Its end counts as a failure, like that of any other process.
  if (isUpToDate && isHanging) return { history, action: { do: 'signal', name, pid, signal: 'SIGKILL' } };
  if (isUpToDate) {
    const stableAt = (history.startedAt ?? now) + stableAfterMs;
    if (history.failures === 0) return { history };
    return now >= stableAt ? { history: { ...history, failures: 0 } } : { history, wakeAt: stableAt };
  }
  if (history.stoppingSince === undefined) {
    return {
      history: { ...history, stoppingSince: now },
      action: { do: 'signal', name, pid, signal: 'SIGTERM' },
      wakeAt: now + killAfterMs,
    };
  }
  const killAt = history.stoppingSince + killAfterMs;
  if (now < killAt) return { history, wakeAt: killAt };
  // SIGKILL is repeated if the process is still there after a while.
  return {
    history: { ...history, stoppingSince: now },
    action: { do: 'signal', name, pid, signal: 'SIGKILL' },
    wakeAt: now + killAfterMs,
  };
}

/** Returns the history of a process that an earlier supervisor started. Its command line may be outdated. */
function adoptProcess(wanted: DesiredService | undefined, process: ServiceProcess): ServiceHistory {
  const same = wanted !== undefined && JSON.stringify(wanted.command) === JSON.stringify(process.command);
  const { pid, command, startedAt } = process;
  return { generation: same ? wanted.generation : -1, pid, command, startedAt, restarts: 0, failures: 0 };
}

function planStopped({ name, wanted, previous, now }: ServiceInput): ServicePlan {
  if (wanted === undefined) return {};
  const { generation, command } = wanted;
  const start = ({ restarts, failures }: { restarts: number; failures: number }): ServicePlan => ({
    history: { generation, command, startedAt: now, restarts, failures },
    action: { do: 'start', name, command },
  });
  // A daemon starts without delay if the supervisor stopped it, or if its configuration has changed.
  if (previous === undefined || previous.generation !== generation || previous.stoppingSince !== undefined)
    return start({ restarts: previous?.restarts ?? 0, failures: 0 });
  if (previous.retryAt !== undefined) {
    if (now < previous.retryAt) return { history: previous, wakeAt: previous.retryAt };
    return start({ restarts: previous.restarts + 1, failures: previous.failures });
  }
  const failures = now - (previous.startedAt ?? now) >= stableAfterMs ? 0 : previous.failures;
  const retryAt = now + restartDelayMs(failures);
  return { history: { ...previous, pid: undefined, failures: failures + 1, retryAt }, wakeAt: retryAt };
}

import { mkdirSync } from 'node:fs';
import { watchFolders } from '../../host/files/file-changes.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { hasEnded, signalProcess, startTimeOf } from '../../host/processes/proc.ts';
import { logFilePath, removePidFile, startProcess } from '../../host/processes/processes.ts';
import { readServiceFiles, hasUpServices, serviceFolder } from '../service-files.ts';
import { findSupervisedDaemon, findDaemonInProc, hasLoggedStopSignal } from './daemon-process.ts';
import { LivenessMonitor } from './liveness-monitor.ts';
import { rotateLog } from './rotate-log.ts';
import {
  type SupervisorAction,
  type ServiceHistories,
  planServices,
  type ServiceProcess,
  type DesiredService,
} from './supervise-plan.ts';
import { readSupervisorState, removeSupervisorState, writeSupervisorState } from './supervisor-state.ts';

/** Delay after an error or a changed file. Daemons of an earlier supervisor send no exit event, and are polled at it. */
const pollMs = 1_000;

/** A program to keep running. With `health`, it is also restarted if it hangs. */
export type Service = DesiredService & { readonly health?: { url: string } };

export interface SuperviseOptions {
  /** Replaces the service files. The list may grow while the supervisor runs. */
  services?: readonly Service[];
  /** Replaces the log files with the output of this process. */
  output?: 'inherit';
  killAfterMs?: number;
  exitWhenEmpty: boolean;
  livenessTimeoutMs?: number | undefined;
  /** Signal that stops all daemons and then ends `run`. */
  signal: AbortSignal;
  log(line: string): void;
}

/** Keeps the daemons of one cluster running. It acts when a daemon ends, a file changes or a check is due, and after `wake`. */
export class Supervisor {
  readonly #paths: ClusterPaths;
  readonly #options: SuperviseOptions;
  readonly #lastEnds: Record<string, string>;
  /** Whether the supervisor has ever had daemons. It exits after the last of them was removed. */
  #hadServices = false;
  readonly #monitor: LivenessMonitor;
  #histories: ServiceHistories;
  #searchedProc = false;
  #lastError = '';
  /** The running processes that this supervisor has started. */
  readonly #children = new Set<number | undefined>();
  #onWake: () => void = () => undefined;
  #wakeRequested = false;

  constructor(paths: ClusterPaths, options: SuperviseOptions) {
    this.#paths = paths;
    this.#options = options;
    this.#monitor = new LivenessMonitor(options.livenessTimeoutMs);
    const before = readSupervisorState(paths);
    this.#histories = before?.services ?? {};
    this.#lastEnds = before?.lastEnds ?? {};
    mkdirSync(paths.run, { recursive: true });
    mkdirSync(paths.log, { recursive: true });
  }

  /** Triggers the next step immediately. */
  wake(): void {
    this.#wakeRequested = true;
    this.#onWake();
  }

  async run(): Promise<void> {
    const { signal, exitWhenEmpty } = this.#options;
    const wakeUp = (): void => this.wake();
    signal.addEventListener('abort', wakeUp);
    try {
      for (;;) {
        this.#wakeRequested = false;
        using _files = this.#wakeAfterFileChanges();
        const wakeAt = this.#reconcileOrLog() ?? Number.POSITIVE_INFINITY;
        using _adopted = this.#wakeAfterAdoptedExit();
        if (Object.keys(this.#histories).length === 0) {
          // The files are read again, because a daemon may have been added since the last step.
          const isDone = (exitWhenEmpty || this.#hadServices) && this.#services().length === 0;
          if (signal.aborted || isDone) return;
        }
        await this.#sleep(Math.max(0, Math.min(this.#monitor.checkMs, wakeAt - Date.now())));
      }
    } finally {
      signal.removeEventListener('abort', wakeUp);
      removeSupervisorState(this.#paths);
    }
  }

  /** The delay keeps the supervisor's own writes from causing a busy loop. */
  #wakeAfterFileChanges(): Disposable {
    const stack = new DisposableStack();
    const folders = [this.#paths.run];
    if (this.#options.services === undefined) folders.push(serviceFolder(this.#paths));
    let timer: NodeJS.Timeout | undefined;
    stack.defer(() => clearTimeout(timer));
    stack.use(watchFolders(folders, () => (timer ??= setTimeout(() => this.wake(), pollMs))));
    return stack;
  }

  #wakeAfterAdoptedExit(): Disposable | undefined {
    const pids = Object.values(this.#histories).flatMap(({ pid }) => pid ?? []);
    const adopted = pids.filter((pid) => !this.#children.has(pid));
    if (adopted.length === 0) return undefined;
    return setInterval(() => {
      if (adopted.some(hasEnded)) this.wake();
    }, pollMs);
  }

  #services(): readonly Service[] {
    return this.#options.services ?? readServiceFiles(this.#paths);
  }

  /** Runs one step. Errors such as a full disk are logged and must not end the supervisor. */
  #reconcileOrLog(): number | undefined {
    try {
      const wakeAt = this.#reconcile();
      this.#lastError = '';
      return wakeAt;
    } catch (error) {
      const message = (error as Error).message;
      if (message !== this.#lastError) this.#options.log(`error: ${message}`);
      this.#lastError = message;
      return Date.now() + pollMs;
    }
  }

  #reconcile(): number | undefined {
    const now = Date.now();
    const services = this.#services();
    this.#hadServices ||= services.length > 0;
    const processes: Record<string, ServiceProcess> = {};
    for (const name of new Set([...services.map((service) => service.name), ...Object.keys(this.#histories)])) {
      const wanted = services.find((service) => service.name === name)?.command;
      const history = this.#histories[name];
      // The PID file of a running daemon may be lost, and a killed supervisor may not have written it.
      const started = history?.pid !== undefined ? history.command : undefined;
      const sought = this.#searchedProc ? started : wanted;
      const found =
        findSupervisedDaemon(this.#paths, name, [wanted, history?.command]) ??
        (sought === undefined ? undefined : findDaemonInProc(this.#paths, name, sought));
      if (found) processes[name] = found;
      if (history?.pid !== undefined && history.pid !== found?.pid && hasLoggedStopSignal(this.#paths, name, history))
        this.#markTerminated(name);
    }
    this.#searchedProc = true;
    const stopAll = this.#options.signal.aborted;
    const { killAfterMs } = this.#options;
    const hanging = this.#findHanging(services, processes);
    const plan = planServices({ services, history: this.#histories, processes, hanging, stopAll, killAfterMs, now });
    for (const name of Object.keys(this.#histories)) {
      if (plan.history[name] === undefined) removePidFile(this.#paths, name);
    }
    const history: Record<string, ServiceHistories[string]> = { ...plan.history };
    for (const action of plan.actions) {
      const pid = this.#execute(action);
      if (pid !== undefined) history[action.name] = { ...history[action.name]!, pid };
    }
    this.#histories = history;
    this.#saveState();
    for (const { name } of [...services, { name: 'supervisor' }]) rotateLog(logFilePath(this.#paths, name));
    return plan.wakeAt;
  }

  /** Users of `wherry up` end daemons to see the effect, or to start them in a debugger. Other hosts restart them. */
  #markTerminated(name: string): void {
    const history = this.#histories[name];
    if (history === undefined || history.stoppingSince !== undefined || !hasUpServices(this.#paths)) return;
    const terminated = { ...history, pid: undefined, retryAt: undefined, isTerminated: true };
    this.#histories = { ...this.#histories, [name]: terminated };
  }

  #findHanging(services: readonly Service[], processes: Readonly<Record<string, ServiceProcess>>): string[] {
    const running = services.flatMap(({ name, health }) => {
      const pid = processes[name]?.pid;
      return pid === undefined || health === undefined ? [] : [{ name, pid, url: health.url }];
    });
    const hanging = this.#monitor.findHanging(running);
    for (const name of hanging) this.#options.log(`${name} no longer answers on /livez and is restarted`);
    return hanging;
  }

  /** @returns the process ID if a daemon was started */
  #execute(action: SupervisorAction): number | undefined {
    const { name } = action;
    if (action.do === 'signal') {
      this.#options.log(`${action.signal} to ${name} (process ${action.pid})`);
      signalProcess(action.pid, action.signal);
      return undefined;
    }
    const ended = (reason: string): void => {
      this.#options.log(`${name} ended: ${reason}`);
      this.#lastEnds[name] = reason;
      this.#children.delete(pid);
      // The event can arrive after the start of the next process.
      const isLatest = (this.#histories[name]?.pid ?? pid) === pid;
      if (isLatest && ['exit code 0', 'signal SIGTERM'].includes(reason)) this.#markTerminated(name);
      this.wake();
    };
    const pid = startProcess(this.#paths, name, action.command, ended, this.#options.output);
    this.#children.add(pid);
    this.#options.log(`started ${name}${pid === undefined ? '' : ` (process ${pid})`}`);
    return pid;
  }

  #saveState(): void {
    // The start time changes when the clock is set.
    const identity = {
      pid: process.pid,
      startedAt: startTimeOf(process.pid)!,
      exitWhenEmpty: this.#options.exitWhenEmpty,
    };
    const state = { ...identity, services: this.#histories, lastEnds: this.#lastEnds };
    // Commands find the supervisor by this file, so it is also written if it was lost.
    if (JSON.stringify(state) !== JSON.stringify(readSupervisorState(this.#paths)))
      writeSupervisorState(this.#paths, state);
  }

  #sleep(ms: number): Promise<void> {
    if (this.#wakeRequested) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#onWake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}

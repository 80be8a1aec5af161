import type { Component } from '../../config/host.ts';
import type { Damage } from '../../host/files/record-file.ts';

export interface DaemonState {
  name: string;
  /** State of the process. `waiting` means that it has ended and will be restarted after a delay. */
  state: 'running' | 'waiting' | 'stopped';
  pid?: number | undefined;
  startedAt?: Date | undefined;
  /** How often the daemon was restarted because it had ended unexpectedly. */
  restarts: number;
  command: string[];
  health: Component['health'];
}

/** Result of `ensure` for a daemon that was left alone. */
export const alreadyRunning = 'already running';

/** Keeps the daemons of this host running, as services of systemd or of Wherry's supervisor. */
export interface DaemonManager {
  /** Runs a daemon with exactly these flags, and restarts it if it has others. Does not wait until it is healthy. */
  ensure(component: Component): Promise<string>;
  /** Restarts a daemon, so that it reads its files again. The result is false if the daemon does not exist. */
  restart(name: string): Promise<boolean>;
  /** Stops a daemon until it is started again. The result is false if it was not running. */
  stop(name: string): Promise<boolean>;
  /** Returns the daemons in start order: those with the given names, or all. */
  list(names?: readonly string[]): Promise<DaemonState[]>;
  /** Returns the state of a daemon that has a unit of systemd, even if its service file is lost. */
  findUnit?(component: Component): Promise<DaemonState | undefined>;
  logTail(name: string, lines?: number): Promise<string>;
  /** Returns the path of a daemon's log, for error messages. */
  logFile?(name: string): string;
  readonly kind: 'systemd' | 'supervisor';
  /**
   * Replaces the supervisor if it runs from another installation. With `always`, it is replaced in any case, because
   * the code of a source checkout can have changed. The daemons keep running.
   */
  replaceSupervisor(options?: { always: boolean }): Promise<void>;
  /** Makes the host run `wherry maintain` of this installation at each boot, and regularly afterwards. */
  scheduleMaintenance(): Promise<void>;
  /** Starts or ends the regular checks for notifications, as their settings demand. `scheduleMaintenance` does too. */
  scheduleNotifications(): Promise<void>;
  /** Ends the maintenance and those checks. */
  endMaintenance(): Promise<void>;
  /** Returns the unit files of systemd that are missing or incomplete. */
  findDamagedUnits?(): Damage[];
  /** Stops and unregisters a daemon, but keeps its log. A missing daemon is not an error. */
  remove(name: string): Promise<void>;
}

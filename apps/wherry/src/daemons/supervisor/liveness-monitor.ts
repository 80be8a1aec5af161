import { isStoppedInDebugger } from '../../host/processes/proc.ts';
import { requestEndpoint } from '../endpoint.ts';

/** Time without an answer after which a daemon counts as hanging. With the restart, this stays below three minutes. */
export const livenessTimeoutMs = 120_000;
/** The time limit is divided into this many checks. A daemon that answers gets a request in every second one. */
const checksPerTimeout = 8;
/** A check that is later than this adds no more to a daemon's silence: this process or the host may have been paused. */
const maxDelayMs = 1_000;

interface MonitoredDaemon {
  readonly name: string;
  readonly pid: number;
  /** Base URL of the daemon's health endpoints. */
  readonly url: string;
}

interface Liveness {
  readonly pid: number;
  /** Whether the daemon's port was ever open. A daemon opens it when it has loaded, which can take any time. */
  hasListened: boolean;
  /** Time since the last answer. */
  silentMs: number;
  checkedAtMs: number;
  /** Time of the next request. Infinity while a request waits for its answer. */
  askAtMs: number;
}

/**
 * Requests /livez from the daemons of a host regularly, and finds those whose event loop hangs. The kernel still accepts
 * connections for them, but they never answer. Any response counts, even a late one or one with an error status.
 */
export class LivenessMonitor {
  /** The longest time between two calls of `findHanging`. */
  readonly checkMs: number;
  readonly #timeoutMs: number;
  readonly #known = new Map<string, Liveness>();

  constructor(timeoutMs: number = livenessTimeoutMs) {
    this.#timeoutMs = timeoutMs;
    this.checkMs = Math.min(timeoutMs, livenessTimeoutMs) / checksPerTimeout;
  }

  /** Starts requests that are due. Returns the daemons that hang, each only once. */
  findHanging(daemons: readonly MonitoredDaemon[], nowMs: number = performance.now()): string[] {
    const names = new Set(daemons.map(({ name }) => name));
    for (const name of this.#known.keys()) if (!names.has(name)) this.#known.delete(name);
    return daemons.filter((daemon) => this.#isHanging(daemon, nowMs)).map(({ name }) => name);
  }

  #isHanging({ name, pid, url }: MonitoredDaemon, nowMs: number): boolean {
    let liveness = this.#known.get(name);
    if (liveness?.pid !== pid) {
      liveness = { pid, hasListened: false, silentMs: 0, checkedAtMs: nowMs, askAtMs: nowMs };
      this.#known.set(name, liveness);
    }
    if (liveness.hasListened) liveness.silentMs += Math.min(nowMs - liveness.checkedAtMs, this.checkMs + maxDelayMs);
    liveness.checkedAtMs = nowMs;
    if (nowMs >= liveness.askAtMs) void this.#ask(url, liveness);
    if (liveness.silentMs < this.#timeoutMs) return false;
    liveness.silentMs = 0;
    return !isStoppedInDebugger(pid);
  }

  async #ask(url: string, liveness: Liveness): Promise<void> {
    liveness.askAtMs = Infinity;
    const result = await requestEndpoint(`${url}/livez`, this.#timeoutMs, () => (liveness.hasListened = true));
    if (typeof result === 'number') liveness.silentMs = 0;
    // Half a period is left out, because a check may come a moment early.
    const checks = typeof result === 'number' ? 1.5 : 0.5;
    liveness.askAtMs = liveness.checkedAtMs + checks * this.checkMs;
  }
}

import { pause } from '@wherry/basics';
import type { Logger } from '../../logger.ts';

const notReadyPeriodMs = 500;
const readyPeriodMs = 10_000;

/** Follows whether CNI can connect sandboxes. A configuration can appear, break or disappear at any time. */
export class NetworkReadiness {
  problem: string | undefined = 'the network has not been checked yet';
  readonly #find: () => Promise<string | undefined>;
  readonly #changed: () => void;
  readonly #log: Logger;

  /** @param find returns the problem. If it throws, the runtime does not answer, which the node reports anyway. */
  constructor(find: () => Promise<string | undefined>, changed: () => void, log: Logger) {
    this.#find = find;
    this.#changed = changed;
    this.#log = log;
  }

  async check(): Promise<void> {
    const problem = await this.#find().catch((error: unknown) => {
      this.#log.debug({ err: error }, 'pod network not checked');
      return this.problem;
    });
    if (problem === this.problem) return;
    this.problem = problem;
    this.#log.info({ reason: problem }, problem === undefined ? 'cni is ready' : 'cni is not ready');
    this.#changed();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.check();
      await pause(this.problem === undefined ? readyPeriodMs : notReadyPeriodMs, signal);
    }
  }
}

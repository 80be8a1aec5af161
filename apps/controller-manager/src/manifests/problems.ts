import { hostname } from 'node:os';
import type { ObjectReference } from '@wherry/api';
import type { EventRecorder } from '@wherry/client';
import type { Logger } from '@wherry/daemon';

export interface Problem {
  /** The file or folder. */
  readonly path: string;
  readonly reason: 'ManifestNotRead' | 'InvalidManifest' | 'ApplyFailed';
  readonly message: string;
  /** Text for the log only, because it can contain the values of a Secret. */
  readonly detail?: string;
}

/** Events expire after an hour, so a lasting problem is reported again. */
const repeatMs = 30 * 60_000;
const maxProblems = 50;

/** Reports problems in the log and as Events, when they appear and then twice an hour. */
export class ProblemReporter {
  readonly #events: EventRecorder;
  readonly #about: ObjectReference;
  readonly #log: Logger;
  #reportedMs = new Map<string, number>();

  constructor(events: EventRecorder, about: ObjectReference, log: Logger) {
    this.#events = events;
    this.#about = about;
    this.#log = log;
  }

  /** @param problems all current problems; the first ones are reported */
  report(problems: readonly Problem[]): void {
    const nowMs = performance.now();
    const before = this.#reportedMs;
    this.#reportedMs = new Map();
    for (const { path, reason, message, detail } of problems.slice(0, maxProblems)) {
      const text = `${hostname()}:${path}: ${message}`;
      const lastMs = before.get(text) ?? -Infinity;
      const isDue = nowMs - lastMs >= repeatMs;
      this.#reportedMs.set(text, isDue ? nowMs : lastMs);
      if (!isDue) continue;
      this.#log.error({ path, reason, problem: message, detail }, 'manifest not applied');
      this.#events.event(this.#about, 'Warning', reason, text);
    }
  }
}

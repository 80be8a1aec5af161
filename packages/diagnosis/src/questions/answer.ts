import type { Finding } from '../finding.ts';

export interface AnswerStep {
  readonly ok: boolean;
  readonly text: string;
}

/** The answer to the question whether a connection or a request gets through. */
export interface Answer {
  readonly allowed: boolean;
  /** The steps on the way, up to the first one that fails. */
  readonly steps: readonly AnswerStep[];
  /** The causes of the failure. */
  readonly findings: readonly Finding[];
}

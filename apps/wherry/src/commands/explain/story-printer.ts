import { createTimeline, type TracedStep } from '@wherry/client/trace';
import { formatTraceStep, formatTraceHeader, formatTraceStepJson } from './format-step.ts';

export interface StoryPrinterOptions {
  readonly out: (text: string) => void;
  readonly isJson: boolean;
  /** Time of the first step to print, in milliseconds since the epoch. Earlier steps are omitted. */
  readonly from: number;
  readonly now: number;
}

/** Age of the first step above which all steps are printed with their date. */
const maxAgeWithoutDateMs = 12 * 3_600_000;

/** Prints the steps of a trace, each only once. */
export class StoryPrinter {
  readonly #options: StoryPrinterOptions;
  readonly #printed = new Set<string>();
  #format: { readonly withDate: boolean } | undefined;

  constructor(options: StoryPrinterOptions) {
    this.#options = options;
  }

  /** Number of steps that were printed. */
  get count(): number {
    return this.#printed.size;
  }

  /** @param steps all steps so far */
  print(steps: readonly TracedStep[]): void {
    const { out, isJson, from, now } = this.#options;
    const story = createTimeline(steps).filter(({ id, time }) => time >= from && !this.#printed.has(id));
    const [first] = story;
    if (first === undefined) return;
    for (const { id } of story) this.#printed.add(id);
    if (isJson) {
      out(story.map(formatTraceStepJson).join(''));
      return;
    }
    if (this.#format === undefined) {
      this.#format = { withDate: now - first.time > maxAgeWithoutDateMs };
      out(formatTraceHeader(this.#format));
    }
    const format = this.#format;
    out(story.map((step) => formatTraceStep(step, format)).join(''));
  }
}

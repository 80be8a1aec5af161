import { join } from 'node:path';
import { type Block, readPage } from '../../harness/pages/markdown.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { type Situation, situationOf, situations } from '../../harness/pages/situations.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { waitMs } from '../../harness/wait.ts';

interface Options {
  /** Selects the blocks that contain this text. By default, all that need the situation are run. */
  readonly block?: string;
  /** The values that the reader types in place of the page's placeholders and examples. */
  readonly values?: Readonly<Record<string, string>>;
}

/**
 * Runs the blocks that need one situation, in the order that the test chooses.
 *
 * @example
 * const story = new Story('one-host');
 * await type(reader, 'echo broken > /etc/wherry/manifests/web.yaml');
 * await story.follow('docs/static-pods.md', reader, { block: 'get events' });
 * expect(story.leftOut()).toEqual([]);
 */
export class Story {
  readonly #situation: Situation;
  readonly #followed = new Set<string>();

  constructor(situation: Situation) {
    this.#situation = situation;
  }

  async follow(page: string, reader: Reader, { block = '', values = {} }: Options = {}): Promise<void> {
    const blocks = this.#blocksOf(page).filter(({ text }) => text.includes(block));
    if (blocks.length === 0) throw new Error(`${page} has no block with "${block}" for ${this.#situation}`);
    const fill = (text: string): string =>
      Object.entries(values).reduce((filled, [shown, typed]) => filled.replaceAll(shown, typed), text);
    for (const { line } of blocks) this.#followed.add(`${page}:${line}`);
    await runPage(join(checkoutRoot, page), {
      reader: () => ({ ...reader, type: (text) => fill(reader.type?.(text) ?? text) }),
      situation: this.#situation,
      includes: ({ text }) => text.includes(block),
      waitMs,
    });
  }

  /** Runs a block whose lines belong on different hosts. @param readers those who type each line, in turn */
  async followByLine(page: string, readers: readonly (readonly Reader[])[], options: Options): Promise<void> {
    for (const [index, ofLine] of readers.entries()) {
      const pick = (text: string): string => {
        const lines = text.split('\n');
        if (lines.length !== readers.length) throw new Error(`each of these lines needs its readers:\n${text}`);
        return lines[index]!;
      };
      for (const reader of ofLine) await this.follow(page, { ...reader, type: pick }, options);
    }
  }

  /** Returns the places of the blocks that need the situation, but were not followed. */
  leftOut(): string[] {
    return Object.keys(situations[this.#situation])
      .flatMap((page) => this.#blocksOf(page).map(({ line }) => `${page}:${line}`))
      .filter((place) => !this.#followed.has(place));
  }

  #blocksOf(page: string): Block[] {
    const commands = readPage(page).blocks.filter(({ language, mark }) => language === 'sh' && mark.kind !== 'not-run');
    return commands.filter((block) => situationOf(join(checkoutRoot, page), block) === this.#situation);
  }
}

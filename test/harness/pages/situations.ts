import { relative } from 'node:path';
import { checkoutRoot } from '../programs.ts';
import type { Block } from './markdown.ts';

/** A text in each of the blocks, by page. */
type Blocks = Readonly<Record<string, readonly string[]>>;

/** The empty text selects all blocks of a page. */
const all = [''];

/**
 * Blocks that need more than the earlier blocks of their page provide, such as a lost host or a file of the reader.
 * The file of the same name in test/manual/situations creates each situation, and fails if it leaves out a block.
 */
export const situations = {
  'no-cluster': {
    'docs/lessons.md': all,
  },
} as const satisfies Readonly<Record<string, Blocks>>;

export type Situation = keyof typeof situations;

/** Returns the situation that a block needs, or undefined if it runs with the rest of its page. */
export function situationOf(file: string, { text }: Block): Situation | undefined {
  const page = relative(checkoutRoot, file);
  const entries = Object.entries(situations) as [Situation, Blocks][];
  return entries.find(([, blocks]) => blocks[page]?.some((part) => text.includes(part)))?.[0];
}

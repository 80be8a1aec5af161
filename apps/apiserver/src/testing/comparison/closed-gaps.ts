import { readFileSync, writeFileSync } from 'node:fs';
import type { Recording } from './record.ts';
import type { Difference } from './replay.ts';

/**
 * Requests that Wherry once answered differently, with the answers of upstream 1.34. Each line is a Recording.
 * The causes for a missing or duplicate type of a condition were changed to those in the source of 1.37.
 */
const file = new URL('../testdata/closed-gaps.jsonl', import.meta.url);

export function readClosedGaps(): Recording[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Recording);
}

/** Adds upstream's answers to the file, so that the test fails until Wherry gives them too. */
export function addClosedGaps(differences: readonly Difference[]): void {
  const added = [...Map.groupBy(differences, ({ scenario }) => scenario)].map(
    ([scenario, group]): Recording => ({
      ...scenario,
      cases: group.map(({ changes, upstream: { code, causes } }) => [changes, { code, causes }]),
    }),
  );
  writeFileSync(file, [...readClosedGaps(), ...added].map((recording) => `${JSON.stringify(recording)}\n`).join(''));
}

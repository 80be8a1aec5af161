import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type Output, readPage } from '../harness/pages/markdown.ts';
import { missingLine } from '../harness/pages/shown-output.ts';
import { checkoutRoot } from '../harness/programs.ts';

const pages = globSync(['{README,CHANGELOG,SECURITY}.md', 'docs/*.md'], { cwd: checkoutRoot });

test('each shown output matches its pattern', () => {
  const outputs = pages.flatMap((path) => outputsOf(path).map((output) => ({ path, ...output })));
  const outdated = outputs.filter(({ pattern, shown }) => missingLine(pattern, shown) !== undefined);
  expect(outputs.length).toBeGreaterThan(100);
  expect(outdated).toEqual([]);
});

function outputsOf(path: string): Output[] {
  const { blocks } = readPage(path);
  return blocks.flatMap(({ output, shownElsewhere = [] }) => (output ? [output, ...shownElsewhere] : shownElsewhere));
}

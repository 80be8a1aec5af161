import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Output, parsePage } from '../harness/pages/markdown.ts';
import { missingLine } from '../harness/pages/shown-output.ts';
import { checkoutRoot } from '../harness/programs.ts';

const read = (path: string): string => readFileSync(join(checkoutRoot, path), 'utf8');
const pages = globSync(['{README,CHANGELOG,SECURITY}.md', 'docs/*.md'], { cwd: checkoutRoot });

test('each shown output matches its pattern', () => {
  const outputs = pages.flatMap((path) => outputsOf(path).map((output) => ({ path, ...output })));
  const outdated = outputs.filter(({ pattern, shown }) => missingLine(pattern, shown) !== undefined);
  expect(outputs.length).toBeGreaterThan(100);
  expect(outdated).toEqual([]);
});

test('only the table of versions names released commits', () => {
  const commits = read('test/harness/versions.txt').trim().split('\n');
  const rowOfVersions = /^docs\/versions\.md: \| [^|]+ \| `\w+` \|/;
  const lines = linesWith(new RegExp(commits.map((commit) => commit.slice(0, 7)).join('|')));
  expect(lines.filter((line) => !rowOfVersions.test(line))).toEqual([]);
});

test('only the note for Debian 12 spells the command docker-compose', () => {
  const lines = linesWith(/docker-compose[ `]/);
  expect(lines).toEqual([expect.stringContaining('docs/compose.md: **On Debian 12**')]);
});

function outputsOf(path: string): Output[] {
  const { blocks } = parsePage(read(path));
  return blocks.flatMap(({ output, shownElsewhere = [] }) => (output ? [output, ...shownElsewhere] : shownElsewhere));
}

/** Returns the matching lines of all pages, each after its path. */
function linesWith(expression: RegExp): string[] {
  return pages.flatMap((path) => {
    const lines = read(path).split('\n');
    return lines.filter((line) => expression.test(line)).map((line) => `${path}: ${line}`);
  });
}

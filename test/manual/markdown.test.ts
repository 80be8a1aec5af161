import { expect, test } from 'vitest';
import { anchorsOf } from '../harness/pages/elements.ts';
import { parsePage } from '../harness/pages/markdown.ts';

const page = (...lines: string[]) => parsePage(lines.join('\n'));

test('a text block directly after commands is their output', () => {
  const { blocks } = page('# A', '```sh', 'echo a', '```', '', '```text', 'a', '```');
  expect(blocks).toEqual([
    {
      line: 2,
      language: 'sh',
      text: 'echo a',
      mark: { kind: 'run' },
      section: 'A',
      output: { shown: 'a', pattern: 'a', line: 6, lastLine: 8 },
    },
  ]);
});

test('a comment after the output has its pattern, and is not prose', () => {
  const { blocks, prose } = page(
    '```sh',
    'x',
    '```',
    '```text',
    'a1',
    '```',
    '<!-- pattern, show 8 lines',
    'a...',
    '-->',
  );
  expect(blocks[0]?.output).toEqual({ shown: 'a1', pattern: 'a...', maxLines: 8, line: 4, lastLine: 9 });
  expect(prose).toEqual([]);
});

test('a text block after prose or after another language is not output', () => {
  expect(page('```sh', 'x', '```', 'so:', '```text', 'a', '```').blocks.map(({ output }) => output)).toEqual([
    undefined,
    undefined,
  ]);
  expect(page('```yaml', 'x: 1', '```', '```text', 'a', '```').blocks).toHaveLength(2);
});

test('a comment directly before a block sets how it is run, only for this block', () => {
  const { blocks } = page(
    '<!-- not run: needs a host -->',
    '```sh',
    'a',
    '```',
    '<!-- exits with 1 -->',
    '```sh',
    'b',
    '```',
    '<!-- in another terminal -->',
    '```sh',
    'c',
    '```',
    'words',
    '```sh',
    'd',
    '```',
    '<!-- the other terminal shows -->',
    '```text',
    'e',
    '```',
    '<!-- the other terminal shows -->',
    '```text',
    'f',
    '```',
  );
  expect(blocks.map(({ mark }) => mark)).toEqual([
    { kind: 'not-run', reason: 'needs a host' },
    { kind: 'exits', code: 1 },
    { kind: 'other-terminal' },
    { kind: 'run' },
  ]);
  expect(blocks.at(-1)).toMatchObject({ text: 'd', shownElsewhere: [{ shown: 'e' }, { shown: 'f' }] });
});

test('a block can have several comments', () => {
  const comments = ['<!-- on host2 -->', '<!-- repeat until it matches -->', '<!-- 2 seconds later -->'];
  const [first, second] = page(...comments, '```sh', 'a', '```', '```sh', 'b', '```').blocks;
  expect(first).toMatchObject({ mark: { kind: 'on', host: 'host2' }, repeats: true, delayMs: 2_000 });
  expect(second).toEqual({ line: 7, language: 'sh', text: 'b', mark: { kind: 'run' }, section: '' });
});

test('blocks in lists lose the indentation of their fence', () => {
  expect(page('- so:', '  ```sh', '  if x', '    y', '  ```').blocks[0]?.text).toBe('if x\n  y');
});

test('a fence without an end is an error with its line number', () => {
  expect(() => page('', '```sh', 'a')).toThrow('line 2: the fence is never closed');
});

test('a pattern without an end is an error with its line number', () => {
  expect(() => page('', '<!-- pattern', 'a')).toThrow('line 2: the comment is never closed');
});

test('links are found in lists, pictures and tables, but not in code', () => {
  const { prose, rows } = page(
    '- [a](a.md#b) ![c](c.png) `[d](d.md)`',
    '',
    '| e | f |',
    '|-|-|',
    '| [g](g.md) | h \\| i |',
  );
  expect(prose.flatMap(({ links }) => links)).toEqual(['a.md#b', 'c.png', 'g.md']);
  expect(rows.at(-1)).toEqual(['[g](g.md)', 'h | i']);
});

test('headings have GitHub’s anchors', () => {
  expect([...anchorsOf(['How it is', '`wherry up`: why?', 'A', 'A', '1. One, two'])]).toEqual([
    'how-it-is',
    'wherry-up-why',
    'a',
    'a-1',
    '1-one-two',
  ]);
});

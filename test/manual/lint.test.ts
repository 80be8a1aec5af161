import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { type FlagsOf, lintBlock } from './lint.ts';
import { commandsOf } from './shell-syntax.ts';
import { parsePage } from '../harness/pages/markdown.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const flagsOf: FlagsOf = (words) =>
  Promise.resolve(words[0] === 'get' ? { flags: new Set(['--watch', '-w', '-o', '--output']), words: 1 } : undefined);
const lint = (...lines: string[]) => {
  const block = parsePage(['```sh', ...lines, '```'].join('\n')).blocks[0];
  if (block === undefined) throw new Error('no block');
  return lintBlock(block, root, flagsOf);
};

test('commands are found after pipes, assignments and comments, and in substitutions', () => {
  expect(commandsOf('A=1 get x | head -2 # comment\nif test -f "$(pwd)/a b"; then echo "x y" \\\n  z; fi')).toEqual([
    ['get', 'x'],
    ['head', '-2'],
    ['pwd'],
    ['test', '-f', '$(pwd)/a b'],
    ['echo', 'x y', 'z'],
  ]);
});

test('a here-document is not a command', () => {
  expect(commandsOf("cat > f <<'E'\nkubectl nonsense\nE\nls")).toEqual([['cat'], ['ls']]);
});

test('correct commands cause no errors', async () => {
  expect(await lint('kubectl get pods -owide --watch -- --other', 'scripts/up', 'node x --whatever')).toEqual([]);
});

test('wrong commands, flags, files and syntax are reported', async () => {
  expect(await lint('kubectl get --wacth')).toEqual(['get has no flag --wacth']);
  expect(await lint('apps/wherry/bin/wherry grab')).toEqual(['there is no command: grab']);
  expect(await lint('cat docs/absent.md --x=scripts/absent')).toEqual([
    'docs/absent.md does not exist',
    'scripts/absent does not exist',
  ]);
  expect(await lint('sudo A=1 timeout 5 kubectl grab < docs/absent.md')).toEqual([
    'docs/absent.md does not exist',
    'there is no command: grab',
  ]);
  expect((await lint('if true')).join()).toContain('syntax error');
});

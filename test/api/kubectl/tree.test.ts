import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { codeSpansOf } from '../../harness/pages/elements.ts';
import { readPage } from '../../harness/pages/markdown.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { treeOfKubectl, treeOfWherry } from './tree.ts';

const { rows } = readPage('docs/stock-clients.md');
const ours = await treeOfWherry();
const longNames: Record<string, string> = { '-f': '--filename', '-k': '--kustomize', '-R': '--recursive' };

/** Reads entries such as `kuberc`, `--profile` and `exec -f` from a row of the manual's table. */
function readRow(title: string) {
  const [, cell = ''] = rows.find(([first]) => first === title)!;
  const [firstSentence = ''] = cell.split('.');
  return codeSpansOf(firstSentence).map((text) => {
    const { command = [], flags = [] } = Object.groupBy(text.split(' '), (word) =>
      word.startsWith('-') ? 'flags' : 'command',
    );
    const covers = ([path, flag]: string[]) =>
      path!.startsWith(command.join(' ')) &&
      (flags.length === 0 || flags.some((one) => flag === one || flag === longNames[one]));
    return { text, covers };
  });
}

test('the manual lists exactly the commands and flags of kubectl that wherry lacks', async () => {
  const missing = [...(await treeOfKubectl())].flatMap(([path, flags]) =>
    [...(ours.has(path) ? flags.difference(ours.get(path)!) : [''])].map((flag) => [path, flag]),
  );
  const entries = readRow('Missing, and refused');
  expect(missing.filter((one) => !entries.some(({ covers }) => covers(one)))).toEqual([]);
  expect(entries.filter(({ covers }) => !missing.some(covers)).map(({ text }) => text)).toEqual([]);
});

test('the source reads each flag, unless the manual says that it has nothing to change', () => {
  const files = globSync(`${checkoutRoot}packages/{kubectl,command-line}/src/**/!(*.test).ts`);
  const source = files.map((file) => readFileSync(file, 'utf8')).join('');
  const isRead = (name: string) =>
    new RegExp(`\\['${name}'\\]|\\.${name}\\b|'${name}': \\w+[, ]|\\{ ${name}[, ]`).test(source);
  const unread = [...ours].flatMap(([path, flags]) =>
    [...flags].filter((flag) => flag.startsWith('--') && !isRead(flag.slice(2))).map((flag) => [path, flag]),
  );
  const entries = readRow('Accepted, with nothing to change');
  expect(unread.filter((one) => !entries.some(({ covers }) => covers(one)))).toEqual([]);
});

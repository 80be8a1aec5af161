import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
  await cluster.wherry('create configmap stored --from-literal=word=café');
});
afterAll(() => cluster.close());

const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: saved}\ndata:\n  word: café\n';
const word = '-o jsonpath={.data.word}';

/** Commands that read the file FILE and print `café`. */
const readers: [command: string, content: () => string][] = [
  [`create -f FILE --dry-run=server ${word}`, () => manifest],
  [`apply -f FILE --server-side --dry-run=server ${word}`, () => manifest],
  [`create configmap saved --from-env-file=FILE --dry-run=server ${word}`, () => 'word=café\nother=1\n'],
  [`patch configmap stored --patch-file=FILE --dry-run=server -o jsonpath={.data.new}`, () => 'data:\n  new: café\n'],
  ['get configmap stored -o go-template-file=FILE', () => '{{/* café */}}{{.data.word}}'],
  ['get configmap stored --no-headers -o custom-columns-file=FILE', () => 'café\n.data.word\n'],
  [
    `get configmap stored --kubeconfig=FILE ${word}`,
    () => `# café\n${readFileSync(join(cluster.directory, 'config'), 'utf8')}`,
  ],
  ['config current-context --kubeconfig=FILE', () => 'kind: Config\ncurrent-context: café\n'],
];

function run(command: string, bytes: Buffer): ReturnType<TestCluster['wherry']> {
  const path = join(cluster.directory, 'saved');
  writeFileSync(path, bytes);
  return cluster.wherry(command.replace('FILE', path));
}

describe.each(readers)('%s', (command, content) => {
  test.each([
    ['PowerShell', (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['Notepad', (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
    ['an old Mac', (text: string) => Buffer.from(text.replaceAll('\n', '\r'))],
  ])('reads a file that %s saved', async (_, save) => {
    const { out, err } = await run(command, save(content()));
    expect(err + out.trim()).toBe('café');
  });

  test('refuses a file in Windows-1252, and names the file and the line', async () => {
    const line = content().split('café')[0]?.split('\n').length;
    const { code, out, err } = await run(command, Buffer.from(content(), 'latin1'));
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(new RegExp(`/saved.* line ${line} contains invalid UTF-8; save the file as UTF-8\n$`));
  });
});

test('--from-file stores the bytes of a file as they are', async () => {
  const bytes = Buffer.from('\uFEFFa\r\n', 'utf16le');
  const { out } = await run('create secret generic saved --from-file=FILE -o jsonpath={.data.saved}', bytes);
  expect(out).toBe(bytes.toString('base64'));
});

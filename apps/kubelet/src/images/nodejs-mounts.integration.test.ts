import { expect, test } from 'vitest';
import { nodejsMounts } from './nodejs-mounts.ts';

const node = { source: process.execPath, target: '/usr/local/bin/node', readOnly: true };

test('Node.js and its libraries are mounted read-only, and keep their SELinux labels', async () => {
  const [first, ...libraries] = await nodejsMounts([]);
  expect(first).toEqual(node);
  expect(libraries.map(({ source }) => source).join(' ')).toContain('/ld-');
  expect(libraries).toEqual(libraries.map(({ source }) => ({ source, target: source, readOnly: true })));
});

test.for(['/usr/local/bin/node', '/usr/local/', 'usr'])('nothing is mounted into a volume at %s', async (target) => {
  expect(await nodejsMounts([{ source: '/volume', target, readOnly: false }])).not.toContainEqual(node);
});

test('a volume with a similar path hides nothing', async () => {
  expect(await nodejsMounts([{ source: '/volume', target: '/usr/loc', readOnly: false }])).toContainEqual(node);
});

test('a removed Node.js is reported, because a runtime could create a folder in its place', async () => {
  await expect(nodejsMounts([], '/removed/node')).rejects.toThrow('/removed/node is missing');
});

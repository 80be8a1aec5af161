import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { ContainerMount } from '../runtime/container-config.ts';
import { NodejsMounts } from './nodejs-mounts.ts';

const node = { source: process.execPath, target: '/usr/local/bin/node', readOnly: true };
const root = mkdtempSync(join(tmpdir(), 'nodejs-mounts-'));
afterAll(() => rmSync(root, { recursive: true }));

function nodejsMounts(others: ContainerMount[], program?: string) {
  return new NodejsMounts(root, program).forContainer('kube-system', others);
}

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

test('pods of other namespaces share a copy, which is made again if it is lost', async () => {
  const mounts = new NodejsMounts(root, '/bin/sh');
  const [first, second] = await Promise.all([mounts.forContainer('a', []), mounts.forContainer('b', [])]);
  expect(second).toEqual(first);
  expect(first.filter(({ source }) => !source.startsWith(root))).toEqual([]);
  const { source } = first[0]!;
  const { ctimeMs, mode } = statSync(source);
  expect(mode).toBe(statSync('/bin/sh').mode);
  await mounts.forContainer('a', []);
  expect(statSync(source).ctimeMs).toBe(ctimeMs);

  rmSync(source);
  await mounts.forContainer('a', []);
  expect(readFileSync(source).equals(readFileSync('/bin/sh'))).toBe(true);
});

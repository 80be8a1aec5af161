// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { renameSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { kubectlOf, tryWherry, wherryOk } from './machine.ts';

const kubectl = kubectlOf('x');
const onSecond = (...args: string[]): string[] => ['node', 'exec', 'x-2', '--', 'wherry', ...args];

beforeAll(async () => {
  await wherryOk('up', '--name=x', '--nodes=2', '--control-planes=2');
  await kubectl('create', 'configmap', 'precious');
});
afterAll(() => wherryOk('down', '--name=x'));

test('the survivor of a lost majority is recovered, and the lost node can be removed', async () => {
  await wherryOk('node', 'stop', 'x-1');
  expect((await tryWherry(...onSecond('status'))).stdout).toMatch(/no majority[^]*back up the survivor first/);
  await wherryOk(...onSecond('recover', '--yes'));
  await wherryOk('node', 'remove', 'x-1');
  expect(await kubectl('get', 'configmaps')).toContain('precious');
});

test('a node without its store starts no empty cluster', async () => {
  const store = '/var/lib/wherry-clusters/x/x-2/var/lib/wherry/apiserver';
  await wherryOk('down', '--name=x', '--keep-data');
  renameSync(store, `${store}.away`);
  expect((await tryWherry('up', '--name=x')).stderr).toMatch(/has had a store[^]*node exec x-2 -- wherry restart/);
  renameSync(`${store}.away`, store);
  await wherryOk('up', '--name=x');
  expect(await kubectl('get', 'configmaps')).toContain('precious');
});

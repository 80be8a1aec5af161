// The blocks that need three control planes and a worker.
// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import type { RebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { eventually } from '../../harness/wait.ts';
import { ownerOf, rootOn, startLab } from './lab.ts';
import { Story } from './story.ts';
import { answering, type } from './typing.ts';

const story = new Story('control-planes');
let lab: RebootingHosts;
let owner: Reader;
let host1: Host;
let host2: Host;
let host3: Host;
const on = (host: Host, commands: string): Promise<string> => type(rootOn(host), commands);
const nodeNames = (): Promise<string> => on(host3, 'kubectl get nodes -o jsonpath={.items[*].metadata.name}');

beforeAll(async () => {
  lab = await startLab(4);
  [host1, host2, host3] = lab.hosts.all as [Host, Host, Host];
  owner = ownerOf(lab);
  lab.owner.describe(lab.tarball, { fields: { host4: { nodeRegistration: { name: 'storage' } } } });
});
afterAll(() => lab?.[Symbol.asyncDispose]());

test('docs/hosts-file.md creates the cluster', async () => {
  await story.follow('docs/hosts-file.md', owner, { block: 'hosts apply' });
  expect(await nodeNames()).toBe('host1 host2 host3 storage');
});

test('docs/hosts-file.md reboots the hosts', async () => {
  await story.follow('docs/hosts-file.md', owner, { block: 'hosts reboot' });
  expect(lab.boots).toEqual(['host1', 'host2', 'host3', 'host4', 'host4']);
});

test('docs/hosts-file.md removes the worker', async () => {
  await story.follow('docs/hosts-file.md', answering(owner, '[y/N]', 'y'), { block: 'hosts remove' });
  expect(await nodeNames()).toBe('host1 host2 host3');
});

test('docs/backup-and-restore.md restores three control planes in place', async () => {
  await on(host1, 'kubectl create configmap precious; wherry backup a.backup; kubectl delete configmap precious');
  const others = [rootOn(host2), rootOn(host3)];
  const values = { FILE: 'a.backup', '10.0.0.1': host1.address };
  await story.followByLine('docs/backup-and-restore.md', [others, [rootOn(host1)], others], { values });
  await on(host3, 'kubectl get configmap precious');
});

test('docs/recovery.md copies the store to a control plane that has lost it', async () => {
  await on(host1, 'wherry stop apiserver; rm -r /var/lib/wherry/apiserver');
  await story.follow('docs/recovery.md', rootOn(host1), { block: '--from', values: { '10.0.0.2': host2.address } });
  await on(host1, 'kubectl get configmap precious');
});

test('docs/high-availability.md removes a lost control plane', async () => {
  const members = await on(host3, 'wherry etcd member list');
  const ID = /^\W*([0-9a-f]+)\b.*host1/m.exec(members)![1]!;
  await lose(host1);
  await eventually(() => on(host3, 'kubectl label configmap precious --overwrite has=leader'));
  await story.follow('docs/high-availability.md', rootOn(host3), { values: { ID, HOST: 'host1' } });
  expect(await nodeNames()).toBe('host2 host3');
});

test('docs/recovery.md goes on with the last control plane', async () => {
  await lose(host2);
  const options = { block: 'survivor', values: { 'host1 host2': 'host2' } };
  await story.follow('docs/recovery.md', answering(rootOn(host3), '[y/N]', 'y'), options);
  expect(await nodeNames()).toBe('host3');
});

test('no block was left out', () => expect(story.leftOut()).toEqual([]));

function lose(host: Host): Promise<void> {
  lab.keepOff(host);
  return host.powerOff();
}

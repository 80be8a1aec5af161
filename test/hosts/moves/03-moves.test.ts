// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { dirname } from 'node:path';
import { deployments, volumeMove, volumeTaskPath } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { eventually } from '../../harness/wait.ts';
import { runUntil } from './gate.ts';
import { printed } from './printed.ts';
import { sharedCluster } from './shared-cluster.ts';
import { Writer } from '../../harness/hosts/writer.ts';

let cluster: Cluster;
let plane: Host;
let left: Host;
let right: Host;
let shop: Writer;
let interrupted: Record<'verified' | 'begun', Writer>;

const kubectl = (line: string) => plane.kubectl(line.split(' '));
const why = async (what: string) => (await plane.wherry(['why', what])).stdout;

beforeAll(async () => {
  cluster = await sharedCluster();
  [plane, left, right] = cluster.hosts.all as [Host, Host, Host];
  shop = await new Writer(cluster, 'shop').start(left);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await cluster?.hosts[Symbol.asyncDispose]();
});

test('a full target gives one message, and nothing changes', async () => {
  const pod = await shop.pod();
  const disk = dirname(shop.path);
  await right.ok(['sh', '-ec', `mkdir -p ${disk}; mount -t tmpfs -o size=2m tmpfs ${disk}`]);
  expect(await plane.wherryFails(shop.moveTo(right))).toMatch(/error: host3: .* is too full.*\nThe move was cancelled/);
  expect(await shop.folders(right)).toEqual([]);
  await right.ok(['umount', disk]);
  await shop.expectOn(left);
  expect((await shop.pod()).metadata.uid).toBe(pod.metadata.uid);
});

test('a path over 4,096 bytes is refused before the pod stops', async () => {
  const pod = await shop.pod();
  await shop.sh(left, `mkdir -p deep/${`${'x'.repeat(200)}/`.repeat(25)}`);
  expect(await plane.wherryFails(shop.moveTo(right))).toMatch(/error: .*deep\/x.*\nThe move was cancelled/);
  await shop.sh(left, 'rm -r deep');
  expect((await shop.pod()).metadata.uid).toBe(pod.metadata.uid);
});

test('a volume moves with its pod, and its old folder stays until the printed command deletes it', async () => {
  const specs = () => kubectl('get pvc/shop deployment/shop -o jsonpath={..uid}{.items[*].spec}');
  const before = await specs();
  const { stdout, stderr } = await plane.wherry(shop.moveTo(right));
  expect(stdout, stderr).toBe('persistentvolumeclaim/shop moved to host3\n');
  await shop.expectMoved(left, right);
  expect(await specs()).toBe(before);
  expect(await plane.wherryOk(shop.moveTo(right))).toContain('is already on host3');
  expect(await plane.wherryOk(['volume', 'list'])).toMatch(/shop +Bound +host3.*\nshop +Old +host2/);
  await plane.wherryOk(printed(stderr, /wherry volume prune .*/));
  expect(await shop.folders(left)).toEqual([]);
  await shop.expectOn(right);
});

test('a second move to another node is refused, and one to the same node takes over', async () => {
  const first = await runUntil(cluster.client, 'last-copy', shop.moveTo(left));
  expect(await plane.wherryFails(shop.moveTo(plane))).toContain('the claim default/shop is being moved to host2');
  expect(await plane.wherryFails(['volume', 'prune', 'shop'])).toContain('is being moved');
  const stranger = cluster.client.upgrade(volumeTaskPath('host3', shop.volume, 'send'), volumeMove.protocol);
  await expect(stranger).rejects.toThrow('another command is moving');
  await plane.wherryOk(printed(await why('deployment/shop'), /wherry volume move .*--to.*/));
  first.open();
  expect(await first.exited).toBe(1);
  expect(first.output()).toContain('another command');
  await shop.expectMoved(right, left);
});

test('a move can be cancelled until the switch, and not afterwards', async () => {
  const cancel = ['volume', 'move', 'shop', '--cancel'];
  (await runUntil(cluster.client, 'activation', shop.moveTo(right))).child.kill('SIGKILL');
  await plane.wherryOk(cancel);
  await shop.expectOn(left);
  expect(await shop.folders(right)).not.toContain('.incoming');
  (await runUntil(cluster.client, 'new-object', shop.moveTo(right))).child.kill('SIGKILL');
  await plane.wherryOk(printed(await plane.wherryFails(cancel), /wherry volume move .*/));
  await shop.expectMoved(left, right);
});

test('a move waits for the disruption budget', async () => {
  await kubectl('create pdb shop --selector=app=shop --min-available=1');
  const pod = await shop.pod();
  const run = await runUntil(cluster.client, 'first-copy', shop.moveTo(left));
  run.open();
  await eventually(() => expect(run.output()).toContain('a disruption budget protects the pod'));
  expect((await shop.pod()).metadata.uid).toBe(pod.metadata.uid);
  await kubectl('delete pdb shop');
  expect(await run.exited, run.output()).toBe(0);
  await shop.expectMoved(right, left);
});

test('no pod is evicted while the budget allows only some of the pods of a claim', async () => {
  await kubectl('scale deployment shop --replicas=2');
  await kubectl('create pdb shop --selector=app=shop --max-unavailable=1');
  await kubectl('wait pdb/shop --for=jsonpath={.status.currentHealthy}=2 --timeout=2m');
  const run = await runUntil(cluster.client, 'first-copy', shop.moveTo(right));
  run.open();
  await eventually(() => expect(run.output()).toContain('the move goes on when it allows an eviction'));
  run.child.kill('SIGINT');
  await run.exited;
  await plane.wherryOk(['volume', 'move', 'shop', '--cancel']);
  await kubectl('delete pdb shop');
  await kubectl('scale deployment shop --replicas=1');
  await shop.expectOn(left);
});

test('the claims of a pod move together, to a node that its affinity allows', async () => {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'NotIn', values: ['host1'] }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  const blog = await new Writer(cluster, 'blog').start(left, { affinity: { nodeAffinity } }, ['unused']);
  expect(await plane.wherryFails(blog.moveTo(right))).toContain('name them all: blog unused -n default');
  expect(await plane.wherryFails([...blog.moveTo(plane), 'unused'])).toContain('its node affinity requires');
  await kubectl('drain host2 --pod-selector=app=blog');
  await plane.wherryOk(await eventually(async () => printed(await why('deployment/blog'), /wherry volume move .*/)));
  await kubectl('uncordon host2');
  await blog.expectMoved(left, right);
});

test('the move of a claim that is deleted meanwhile is cancelled, and its pod keeps running', async () => {
  const gone = await new Writer(cluster, 'gone').start(left);
  const run = await runUntil(cluster.client, 'first-copy', gone.moveTo(right));
  await kubectl('delete pvc gone --wait=false');
  run.open();
  expect(await run.exited).toBe(1);
  expect(run.output()).toContain('error: the claim default/gone was deleted\nThe move was cancelled.');
  expect((await gone.pod()).spec.nodeName).toBe('host2');
  expect((await gone.object()).spec.persistentVolumeReclaimPolicy).toBe('Retain');
  expect(await gone.folders(right)).toEqual([]);
  await kubectl('delete deployment gone');
  await plane.kubectl(printed(run.output().replaceAll("'", ''), /kubectl patch .*/));
  await eventually(async () => expect(await gone.folders(left)).toEqual([]));
});

test('the claim of a lost node is restored on another one, with the command that why prints', async () => {
  const file = `${cluster.hosts.folder}/host2.backup`;
  await plane.wherryOk(['volume', 'prune', 'shop']);
  await left.wherryOk(['backup', '--volumes', file]);
  await eventually(async () => expect(await plane.wherryOk(['volume', 'list'])).toMatch(/shop .* ago/));
  const restore = ['volume', 'restore', 'shop', `--from=${file}`, '--to=host3'];
  expect(await plane.wherryFails(restore)).toContain('is ready');
  await shop.sh(left, 'touch after-backup');
  const verified = await new Writer(cluster, 'verified').start(left);
  const begun = await new Writer(cluster, 'begun').start(left);
  (await runUntil(cluster.client, 'activation', verified.moveTo(right))).child.kill('SIGKILL');
  (await runUntil(cluster.client, 'last-copy', begun.moveTo(right))).child.kill('SIGKILL');
  interrupted = { verified, begun };
  await kubectl('cordon host1');
  await left.powerOff();
  await kubectl('wait --for=condition=Ready=Unknown node/host2 --timeout=2m');
  await plane.kubectl(printed(await plane.wherryFails(restore), /kubectl taint .*/));
  const advice = await why('deployment/shop');
  expect(advice).toMatch(/Its data is \w+ old/);
  await plane.wherryOk(printed(advice.replace('FILE', file), /wherry volume restore .*/));
  await shop.expectOn(right);
});

test('without its source, a verified move is finished, and an unverified copy is kept', async () => {
  const { verified, begun } = interrupted;
  expect(await plane.wherryFails(['volume', 'move', 'verified', '--cancel'])).toContain('host3 has a verified copy');
  for (const { name } of [verified, begun])
    await plane.wherryOk(printed(await why(`pvc/${name}`), /wherry volume move .*/));
  await verified.expectOn(right);
  await right.ok(['sh', '-c', `ls ${begun.path}.old-*/files/random`]);
  expect(await plane.wherryFails(['volume', 'prune', 'begun'])).toContain('may have its last copy');
});

test('a lost node that returns keeps its folder, and never mounts it', async () => {
  await left.reboot();
  await kubectl('taint node host2 node.kubernetes.io/out-of-service-');
  await eventually(async () => expect(await shop.folders(left)).toEqual([expect.stringMatching(/^\.old-/)]));
  await left.ok(['sh', '-c', `ls ${shop.path}.old-*/after-backup`]);
  const pinned = { spec: { template: { spec: { nodeName: 'host2' } } } };
  await cluster.client.resource(deployments).patch('shop', pinned, { type: 'merge', namespace: 'default' });
  await eventually(async () => expect(await kubectl('get events')).toContain('its data on this node is outdated'));
});

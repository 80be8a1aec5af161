import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { nodes, pods, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { damages } from '../../harness/file-damage.ts';
import { nodeAddress, startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

let node: KubeletNode;
let containers: string[];
let address: string | undefined;

const isReady = (pod: Pod): boolean => pod.status?.containerStatuses?.[0]?.ready === true;
const health = async (path: string) => (await fetch(`http://${nodeAddress}:10248${path}`)).text();

beforeAll(async () => {
  node = await startKubeletNode([`--healthz-bind-address=${nodeAddress}`, '--relist-period=1s']);
  await node.runtime.kill();
  await node.runtime.start('--live-restore');
  await node.startKubelet();
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  await node.create('keep', {
    containers: [{ name: 'app', image: node.image, command: ['sleep', '10000'], volumeMounts }],
    volumes: [{ name: 'data', emptyDir: {} }],
  });
  address = (await node.pod('keep', isReady)).status?.podIP;
  await node.exec('keep', ['sh', '-c', 'echo precious > /data/file']);
  containers = await node.runtime.ids({ pod: 'keep' });
});
afterAll(() => node?.close());

/** Shows that the kubelet works by starting another pod, and that the first pod has noticed nothing. */
async function expectNoLoss(newPod: string): Promise<void> {
  await node.create(newPod, {});
  await node.pod(newPod, isReady);
  const { items } = await node.client.resource(pods).list();
  expect(new Set(items.map(({ status }) => status?.podIP)).size).toBe(items.length);
  expect((await node.pod('keep', isReady)).status?.podIP).toBe(address);
  expect(await node.runtime.ids({ pod: 'keep' })).toEqual(containers);
  expect((await node.exec('keep', ['cat', '/data/file'])).output).toBe('precious\n');
  expect(await health('/healthz')).toBe('ok');
}

test('a kubelet that meets an empty cluster, while it runs and at its start, keeps its pods', async () => {
  const refusal = () =>
    eventually('the kubelet refuses', async () =>
      expect(await health('/healthz/cluster')).toContain('another cluster'),
    );
  await node.withEmptyCluster(async () => {
    await refusal();
    await node.killKubelet();
    node.spawnKubelet();
    await refusal();
    expect(await health('/livez')).toBe('ok');
    expect((await node.client.resource(nodes).list()).items).toEqual([]);
  });
  await expectNoLoss('after-empty-cluster');
});

test.each(Object.entries(damages))(
  'if all its files are %s, no pod restarts or shares an address',
  async (kind, damage) => {
    await node.killKubelet();
    const root = join(node.rootDir, 'root');
    const files = globSync([`${root}/*.json`, `${root}/{pki,network}/**`, `${node.runtime.cniFolder}/*`]).filter(
      (path) => statSync(path).isFile(),
    );
    expect(files).toContainEqual(expect.stringContaining(address!));
    for (const path of files) damage(path);
    node.spawnKubelet();
    await expectNoLoss(kind.replaceAll(' ', '-'));
    expect(node.kubeletLog()).toContain('address record rebuilt');
  },
);

test('a container restarts although its pod has lost the hosts file', async () => {
  await node.create('hosts', {});
  const { metadata, status } = await node.pod('hosts', isReady);
  damages.missing(join(node.rootDir, 'root/pods', metadata.uid!, 'etc-hosts'));
  await node.kill(status!.containerStatuses![0]!.containerID!.replace(/.*\//, ''));
  await node.pod('hosts', (pod) => isReady(pod) && pod.status?.containerStatuses?.[0]?.restartCount === 1);
  expect((await node.exec('hosts', ['cat', '/etc/hosts'])).output).toContain(`${status?.podIP}\thosts`);
});

test.each(['nft flush ruleset', 'iptables -F; iptables -t nat -F'])('the rules come back after "%s"', async (flush) => {
  const rules = async () => (await node.run('iptables-save')).match(/^-A .*WHERRY.*/gm)?.toSorted();
  const before = await rules();
  expect(before).toContainEqual(expect.stringContaining('MASQUERADE'));
  await node.run('sh', '-c', flush);
  await eventually('the rules are back', async () => expect(await rules()).toEqual(before));
});

test('a volume is set up only when a container mounts it', async () => {
  const volumes = [
    { name: 'secret', secret: { secretName: 'absent' } },
    { name: 'image', image: { reference: 'absent:1', pullPolicy: 'Never' } },
    { name: 'late', downwardAPI: { items: [{ path: 'name', fieldRef: { fieldPath: 'metadata.name' } }] } },
  ];
  await node.create('unused', { volumes });
  const { namespace } = (await node.pod('unused', isReady)).metadata;
  const volumeMounts = [{ name: 'late', mountPath: '/late' }];
  const ephemeralContainers = [{ name: 'debug', image: node.image, command: ['cat', '/late/name'], volumeMounts }];
  const options = { type: 'strategic', namespace, subresource: 'ephemeralcontainers' } as const;
  await node.client.resource(pods).patch('unused', { spec: { ephemeralContainers } }, options);
  await node.pod('unused', ({ status }) => status?.ephemeralContainerStatuses?.[0]?.state?.terminated?.exitCode === 0);
});

test('a container survives the probes that are due while its runtime is away', async () => {
  const exec = { command: ['sh', '-c', 'echo >> /dev/shm/probes; sleep 1'] };
  const probe = { exec, periodSeconds: 1, timeoutSeconds: 60, failureThreshold: 1 };
  const app = { name: 'app', image: node.image, command: ['sleep', '10000'] };
  await node.create('probed', { containers: [{ ...app, livenessProbe: probe, readinessProbe: probe }] });
  const before = await node.pod('probed', isReady);
  await node.runtime.kill();
  const message = await node.event('probed', 'Unhealthy', 'Liveness');
  await node.runtime.start('--live-restore');
  expect(message).toContain('probe errored');
  const countProbes = async () => (await node.exec('probed', ['cat', '/dev/shm/probes'])).output.length;
  const count = await countProbes();
  await eventually('the probes run again', async () => expect(await countProbes()).toBeGreaterThan(count + 2));
  expect((await node.pod('probed', isReady)).status).toEqual(before.status);
});

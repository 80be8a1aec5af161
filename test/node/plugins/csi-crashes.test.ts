import { namespaces, pods as podResource, serviceAccounts } from '@wherry/api';
import { GrpcError } from '@wherry/grpc';
import { expect, test } from 'vitest';
import type { Cluster } from '../../harness/node/cluster.ts';
import { target } from '../../harness/node/suite.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';
import { mebibyte, mounted, type Storage, useStorage, withClaim } from './csi/storage.ts';

type Victim = 'kubelet' | 'driver' | 'controller-manager';
type Moment = 'before' | 'after';

const steps = [
  'ControllerPublishVolume',
  'NodeStageVolume',
  'NodePublishVolume',
  'NodeExpandVolume',
  'NodeUnpublishVolume',
  'NodeUnstageVolume',
  'ControllerUnpublishVolume',
];
const victims: Victim[] = ['kubelet', 'driver', 'controller-manager'];
// A crash after a step is the harder case, because the step has taken effect and its answer is lost.
const moments: Moment[] = isSoak ? ['before', 'after'] : ['after'];
const cases = victims.flatMap((victim) => moments.map((moment) => [victim, moment] as const));

const current = useStorage(target, { nodeCount: 2 });

test.each(cases)('a volume survives kill -9 of the %s %s each step takes effect', async (victim, moment) => {
  const storage = current();
  const { pods } = storage.cluster;
  const name = `${victim}-${moment}`;
  const volume = await storage.createClaim(name);
  await storage.runPod(`${name}-1`, withClaim(name, 'node-2'));
  await pods.exec(`${name}-1`, 'echo first > /data/file');
  const before = await storage.sizeIn(`${name}-1`);
  await pods.delete(`${name}-1`);
  await storage.detached(volume);

  const killedAt: string[] = [];
  using _ = killAtEachStep(storage, victim, moment, killedAt);
  await storage.runPod(`${name}-2`, withClaim(name, 'node-1'));
  await eventually('the pod writes', () => pods.exec(`${name}-2`, 'echo second > /data/other'));
  await storage.grow(name, `${name}-2`, '400Mi');
  expect((await pods.get(`${name}-2`)).status?.containerStatuses?.[0]?.restartCount).toBe(0);
  // The next pod waits while the volume leaves the node, so any step that comes too early would show.
  await pods.create(`${name}-3`, withClaim(name, 'node-2'), mounted);
  await pods.delete(`${name}-2`);
  await pods.running(`${name}-3`);
  expect(killedAt).toEqual(steps);

  expect(await pods.exec(`${name}-3`, 'cat /data/file /data/other')).toBe('first\nsecond');
  expect(await storage.sizeIn(`${name}-3`)).toBe(before + 100 * mebibyte);
  await pods.delete(`${name}-3`);
  await storage.deleteClaim(name);
  expect(storage.unsafeCallsOf(volume)).toEqual([]);
});

test.each(['NodeStageVolume', 'NodePublishVolume'])(
  'a kubelet that was killed during %s undoes it for a pod that has gone since',
  async (method) => {
    const storage = current();
    const { pods, client, nodes } = storage.cluster;
    const name = method.toLowerCase();
    const volume = await storage.createClaim(name);
    const killed = Promise.withResolvers<void>();
    using _ = storage.driver.proxy.intercept(
      (call) => call.method === method,
      async (_call, forward) => {
        const response = await forward();
        killed.resolve(nodes[0].kubelet.kill());
        await killed.promise;
        return response;
      },
    );
    await pods.create(name, withClaim(name), mounted);
    await killed.promise;
    expect(nodes[0].mounts()).not.toEqual([]);
    await client.resource(podResource).delete(name, { namespace: 'default', gracePeriodSeconds: 0 });
    nodes[0].kubelet.start();
    await storage.deleteClaim(name);
    expect(storage.unsafeCallsOf(volume)).toEqual([]);
  },
);

/** Kills a process at each step in turn, and starts it again when that call has ended. */
function killAtEachStep({ cluster, driver }: Storage, victim: Victim, moment: Moment, killedAt: string[]): Disposable {
  return driver.proxy.intercept(
    ({ method }) => method === steps[killedAt.length],
    async ({ method, place }, forward) => {
      killedAt.push(method);
      const daemon = {
        kubelet: cluster.nodes[0].kubelet,
        driver: driver.processes.get(place)!,
        'controller-manager': cluster.controllerManager,
      }[victim];
      if (victim === 'controller-manager') await controllersWork(cluster);
      const response = moment === 'after' ? await forward() : undefined;
      await daemon.kill();
      try {
        const isLost = victim === 'driver' || (victim === 'kubelet' && place !== 'controller');
        if (isLost) throw new GrpcError('Unavailable', 'the connection was closed');
        return response ?? (await forward());
      } finally {
        daemon.start();
      }
    },
  );
}

/** The kubelet's steps do not wait for the controller-manager, which could otherwise be killed while it still starts. */
async function controllersWork({ client }: Cluster): Promise<void> {
  const { metadata } = await client.resource(namespaces).create({ metadata: { generateName: 'probe-' } });
  await eventually('the controller-manager works', () =>
    client.resource(serviceAccounts).get('default', { namespace: metadata.name }),
  );
}

import { nodes } from '@wherry/api';
import { expect, test } from 'vitest';
import { target } from '../../harness/node/suite.ts';
import { loopDevicesIn } from '../../harness/node/loop-devices.ts';
import { eventually } from '../../harness/wait.ts';
import { mounted, useStorage, withClaim } from './csi/storage.ts';

const outOfService = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' } as const;

const current = useStorage(target, { nodeCount: 2, controllerManagerFlags: ['--node-monitor-grace-period=25s'] });

test('a volume leaves a node that is cut off only after the taint out-of-service, and the node cleans up', async () => {
  const storage = current();
  const { pods, client, nodes: both } = storage.cluster;
  const { proxy, pool } = storage.driver;
  await storage.createStatefulSet('db', {});
  const { spec } = await pods.running('db-0');
  const lost = both.find(({ name }) => name === spec.nodeName)!;
  const other = both.find((node) => node !== lost)!;
  const volume = await storage.volumeOf('data-db-0');
  await pods.exec('db-0', 'echo first > /data/file; sync -f /data');
  const setTaint = (isSet: boolean) =>
    eventually('the taint is changed', async () => {
      const node = await client.resource(nodes).get(lost.name);
      const others = node.spec.taints?.filter(({ key }) => key !== outOfService.key) ?? [];
      const taints = isSet ? [...others, outOfService] : others;
      await client.resource(nodes).update({ ...node, spec: { ...node.spec, taints } });
    });

  await lost.cutOff();
  await eventually('the node is unreachable', async () => {
    const { taints = [] } = (await client.resource(nodes).get(lost.name)).spec;
    expect(taints.map(({ key }) => key)).toContain('node.kubernetes.io/unreachable');
  });
  await pods.create('rival', withClaim('data-db-0', other.name), mounted);
  await pods.event('rival', 'FailedAttachVolume', `Multi-Attach error for volume "${volume}"`);
  await pods.delete('rival');
  expect(proxy.callsOf(volume, 'ControllerUnpublishVolume')).toEqual([]);
  expect(storage.unsafeCallsOf(volume)).toEqual([]);

  await setTaint(true);
  await pods.until('db-0', (pod) => pod.spec.nodeName === other.name && pod.status?.phase === 'Running');
  expect(await pods.exec('db-0', 'cat /data/file; echo second > /data/file')).toBe('first');
  // A forced detach cannot unmount the volume on the lost node. The driver keeps that node's writes away from the data.
  expect(storage.unsafeCallsOf(volume)).toContain(
    `ControllerUnpublishVolume of ${volume} while it is staged on ${lost.name}`,
  );
  const stale = lost.mounts().find((path) => path.endsWith(`/${volume}/mount`));
  await lost.run('sh', '-c', `echo stale > ${stale}/file; sync -f ${stale}`);
  const steps = proxy
    .callsOf(volume)
    .filter(({ method, hasSucceeded }) => hasSucceeded && /ublishVolume$/.test(method));
  expect([...new Set(steps.map(({ method, place, request }) => `${method} ${request.nodeId ?? place}`))]).toEqual([
    `ControllerPublishVolume ${lost.name}`,
    `NodePublishVolume ${lost.name}`,
    `ControllerUnpublishVolume ${lost.name}`,
    `ControllerPublishVolume ${other.name}`,
    `NodePublishVolume ${other.name}`,
  ]);

  await lost.reconnect();
  await eventually('the node has cleaned up', async () => {
    expect(lost.mounts()).toEqual([]);
    expect(await loopDevicesIn(pool, `/${lost.name}/`)).toEqual([]);
    expect((await client.resource(nodes).get(lost.name)).status?.volumesInUse ?? []).toEqual([]);
  });
  await setTaint(false);
  await storage.deleteStatefulSet('db');
  await storage.runPod('back', withClaim('data-db-0', lost.name));
  expect(await pods.exec('back', 'cat /data/file')).toBe('second');
  await pods.delete('back');
  await storage.deleteClaim('data-db-0');
});

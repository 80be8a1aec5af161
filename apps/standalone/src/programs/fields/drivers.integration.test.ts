import { pods } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startCluster, type Cluster } from '../../index.ts';
import { startInteractive, warningsAbout } from '../../testing/interactive-cluster.ts';

const withDevice = { resourceClaims: [{ name: 'card', resourceClaimName: 'missing' }] };
const disk = { gcePersistentDisk: { pdName: 'one' } };
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startInteractive();
});
afterAll(() => cluster.stop());

/** @returns the phase of the pod, and its warnings */
async function run(name: string, spec: object, container: object = {}, target = cluster): Promise<string> {
  const containers = [{ name: 'web', image: 'nginx', ...container }];
  await target.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, ...spec } });
  await target.clock.advance('30s');
  const { status } = await target.client.resource(pods).get(name, { namespace: 'default' });
  return `${status?.phase} ${await warningsAbout(target, name)}`;
}

const mounted = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };

async function runWithClaim(name: string, source: object, volumeMode = 'Filesystem'): Promise<string> {
  const size = { storage: '1Gi' };
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '', volumeMode };
  const claim = { ...common, volumeName: name, resources: { requests: size } };
  await cluster.apply([
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec: { ...common, capacity: size, ...source } },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec: claim },
  ]);
  const container = volumeMode === 'Block' ? { volumeDevices: [{ name: 'data', devicePath: '/dev/a' }] } : mounted;
  return run(name, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] }, container);
}

test('a pod does not start if the apiserver has warned that it would not', async () => {
  expect(await run('gpu', withDevice)).toMatch(/^Pending .*FailedPrepareDynamicResources: .*"missing" not found/s);
  const refused = /^Pending .*FailedMount: .*type gcePersistentDisk is not supported/s;
  expect(await run('inline', { volumes: [{ name: 'data', ...disk }] }, mounted)).toMatch(refused);
  expect(await runWithClaim('claimed', disk)).toMatch(refused);
  expect(await runWithClaim('block', { hostPath: { path: '/a' } }, 'Block')).toMatch(/^Pending .*volumeMode Block/s);
});

test('a claim on external storage gets an event', async () => {
  const csi = await runWithClaim('csi', { csi: { driver: 'disk.example.com', volumeHandle: 'one' } });
  expect(csi).toMatch(/^Running .*NotSimulated: .*the CSI driver disk.example.com/s);
  const nfs = await runWithClaim('nfs', { nfs: { server: 'nfs.example.com', path: '/' } });
  expect(nfs).toMatch(/^Running .*NotSimulated: .*the NFS server/s);
  expect(await runWithClaim('folder', { hostPath: { path: '/b' } })).not.toContain('NotSimulated');
});

test('startCluster() still runs a pod with a claim for a device', async () => {
  await using released = await startCluster({ lifelike: true, sockets: false });
  expect(await run('gpu', withDevice, {}, released)).toMatch(/^Running .*NotSimulated/s);
});

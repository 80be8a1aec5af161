import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  localPath,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  volumeAnnotations,
  type PersistentVolume,
  type Pod,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually, until } from '@wherry/harness/wait';
import { ClaimResolver } from './claim-resolver.ts';
import { LocalPathCleaner } from '../disk/local-path.ts';
import { VolumeRecords } from '../disk/volume-records.ts';
import { VolumeManager } from '../volume-manager.ts';

const namespace = 'default';
const context = { podIps: [], hostIps: [], nodeName: 'n', allocatable: {} };
const log = createLogger('test-claims');
log.level = 'silent';
const nothing = { configMap: () => undefined, secret: () => undefined, token: () => '' };
let cluster: TestApiserver;
let node: RestClient;
let dir: string;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'claims-'));
  cluster = await startTestApiserver();
  await cluster.client.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
  node = new RestClient(await cluster.configFor('system:node:n', ['system:nodes']));
});
afterEach(async () => {
  node.close();
  await cluster.close();
  await rm(dir, { recursive: true });
});

/** Creates a claim and its volume, bound to each other as the volume controller would do it. */
async function createBoundClaim(
  name: string,
  source: Partial<PersistentVolume['spec']>,
  annotations = {},
  volumeName = `pv-${name}`,
): Promise<void> {
  const [storage, accessModes] = ['1Gi', ['ReadWriteOnce']];
  const spec = { accessModes, resources: { requests: { storage } }, storageClassName: '', volumeName };
  const claims = cluster.client.resource(persistentVolumeClaims);
  const claim = await claims.create({ metadata: { name, namespace }, spec });
  await claims.updateStatus({ ...claim, status: { phase: 'Bound' } });
  const claimRef = { namespace, name, uid: claim.metadata.uid };
  await cluster.client.resource(persistentVolumes).create({
    metadata: { name: volumeName, annotations },
    spec: { capacity: { storage }, accessModes, claimRef, ...source },
  });
}
function podWith(claimName: string, spec: Partial<Pod['spec']> = {}, readOnly = false): Promise<Pod> {
  const container = { name: 'c', image: 'i', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName, readOnly } }];
  return cluster.client.resource(pods).create({
    metadata: { name: `with-${claimName}`, namespace },
    spec: { nodeName: 'n', containers: [container], volumes, ...spec },
  });
}

/** Sets up the pod's volumes with the permissions of the node, and returns the first mount of its container. */
async function mount(pod: Pod, claims = new ClaimResolver(node)) {
  const volumes = new VolumeManager(join(dir, 'kubelet'));
  const persistentVolume = await claims.fetch(pod);
  const paths = await volumes.setUp(pod, { ...nothing, persistentVolume }, context);
  const [found] = await volumes.mounts(pod, pod.spec.containers[0]!, paths, new Map(), new Map());
  return found;
}
/** Reads the kubelet's record of a volume, which is used if there is no apiserver. */
async function recordOf(volume: string): Promise<unknown> {
  return JSON.parse(await readFile(join(dir, 'kubelet', 'persistent-volumes', volume), 'utf8'));
}

/** Waits until the node authorizer knows which objects the pods of the node refer to. */
async function mountWhenAllowed(...args: Parameters<typeof mount>): ReturnType<typeof mount> {
  const [result] = await until(
    () => Promise.allSettled([mount(...args)]),
    ([one]) => one.status === 'fulfilled' || !String(one.reason).includes('no relationship found'),
  );
  if (result.status === 'rejected') throw result.reason;
  return result.value;
}

test('a claim mounts the directory of its volume, read-only if the pod asks for that', async () => {
  const path = join(dir, 'host');
  await createBoundClaim('data', { hostPath: { path, type: 'DirectoryOrCreate' } });
  const pod = await podWith('data', {}, true);
  expect(await mountWhenAllowed(pod)).toMatchObject({ source: path, target: '/data', readOnly: true });
  expect((await stat(path)).isDirectory()).toBe(true);
});

test('a volume beside the directory of the kubelet is recorded with its claim, and one elsewhere is not', async () => {
  const elsewhere = await mkdtemp(join(tmpdir(), 'elsewhere-'));
  const paths = { near: join(dir, 'disks', 'near'), far: join(elsewhere, 'far') };
  for (const [name, path] of Object.entries(paths)) {
    await mkdir(path, { recursive: true });
    await createBoundClaim(name, { hostPath: { path } });
    const pod = await podWith(name);
    await mountWhenAllowed(pod);
  }
  expect(await recordOf('pv-near')).toEqual({ path: paths.near, claim: 'default/near' });
  await expect(recordOf('pv-far')).rejects.toThrow('ENOENT');
  await rm(elsewhere, { recursive: true });
});

test.runIf(process.getuid?.() === 0)(
  'the directory of a local volume must exist, and gets the group of the pod',
  async () => {
    const path = join(dir, 'disk');
    await createBoundClaim('data', { local: { path }, nodeAffinity: anywhere });
    const pod = await podWith('data', { securityContext: { fsGroup: 4321 } });
    await expect(mountWhenAllowed(pod)).rejects.toThrow(
      `MountVolume.SetUp failed for volume "data" : path "${path}" does not exist`,
    );
    await mkdir(path);
    await chmod(path, 0o755);
    expect(await mount(pod)).toMatchObject({ source: path, readOnly: false });
    const { gid, mode } = await stat(path);
    expect([gid, mode & 0o7777]).toEqual([4321, 0o2775]);
  },
);

test('the error names the type of an unsupported volume, or an unbound claim', async () => {
  await createBoundClaim('share', { iscsi: { targetPortal: 'files', iqn: 'iqn.2026-01.example:disk', lun: 0 } });
  const share = await podWith('share');
  await expect(mountWhenAllowed(share)).rejects.toThrow('no volume plugin matched: type iscsi is not supported');
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, storageClassName: '' };
  await cluster.client.resource(persistentVolumeClaims).create({ metadata: { name: 'free', namespace }, spec });
  const free = await podWith('free');
  await expect(mountWhenAllowed(free)).rejects.toThrow('error processing PVC default/free: PVC is not bound');
});

test('the volume of a claim is requested once, and remembered until the pod is removed', async () => {
  await createBoundClaim('data', { hostPath: { path: dir } });
  const pod = await podWith('data');
  const claims = new ClaimResolver(node);
  await mountWhenAllowed(pod, claims);
  const lost = { status: { phase: 'Lost' } };
  const options = { namespace, type: 'merge', subresource: 'status' } as const;
  await cluster.client.resource(persistentVolumeClaims).patch('data', lost, options);
  expect(await mount(pod, claims)).toMatchObject({ source: dir });
  claims.forget(pod.metadata.uid!);
  await expect(mount(pod, claims)).rejects.toThrow('error processing PVC default/data: PVC is not bound');
});

test('every user can write to a provisioned directory, and an annotation of the node removes it', async () => {
  const name = 'pvc-01234567-89ab-cdef-0123-456789abcdef';
  const path = join(dir, 'volumes', name);
  const source = { hostPath: { path, type: 'DirectoryOrCreate' } };
  await createBoundClaim('data', source, { [volumeAnnotations.provisionedBy]: localPath.provisioner }, name);
  const pod = await podWith('data');
  await mountWhenAllowed(pod);
  expect((await stat(path)).mode & 0o7777).toBe(0o777);
  await writeFile(join(path, 'file'), 'x');
  expect(await recordOf(name)).toEqual({ path, claim: 'default/data' });
  // The directory contains no temporary files.
  expect(await readdir(join(dir, 'volumes'))).toEqual([name]);

  const requested = {
    [`${localPath.removalAnnotationPrefix}${name}`]: path,
    [`${localPath.removalAnnotationPrefix}home`]: dir,
  };
  const own = await cluster.client
    .resource(nodes)
    .patch('n', { metadata: { annotations: requested } }, { type: 'merge' });
  new LocalPathCleaner(node, log, new VolumeRecords(join(dir, 'kubelet'))).follow(own);
  const annotations = async () => (await cluster.client.resource(nodes).get('n')).metadata.annotations;
  await eventually(async () =>
    expect(await annotations()).toMatchObject({
      [`${localPath.removalAnnotationPrefix}${name}`]: '',
      [`${localPath.removalAnnotationPrefix}home`]: dir,
    }),
  );
  await expect(stat(path)).rejects.toThrow('ENOENT');
  await expect(recordOf(name)).rejects.toThrow('ENOENT');
  expect((await stat(dir)).isDirectory()).toBe(true);
});

test.each([
  ['this host has mounted it', {}],
  ['it is marked as used', { 'local-path.wherry.io/used': 'true' }],
])('a provisioned volume without its directory is not mounted if %s', async (_, marks) => {
  const path = join(dir, 'volumes', 'data');
  const annotations = { [volumeAnnotations.provisionedBy]: localPath.provisioner, ...marks };
  await createBoundClaim('data', { hostPath: { path, type: 'DirectoryOrCreate' } }, annotations);
  const pod = await podWith('data');
  if (Object.keys(marks).length === 0) await mountWhenAllowed(pod);
  await rm(path, { recursive: true, force: true });
  await eventually(() =>
    expect(mount(pod)).rejects.toThrow(`path "${path}" does not exist, but the volume was in use`),
  );
  await expect(stat(path)).rejects.toThrow('ENOENT');

  await mkdir(path, { recursive: true });
  expect(await mount(pod)).toMatchObject({ source: path });
});

const anywhere = {
  required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/os', operator: 'Exists' }] }] },
};

import { spawn, type ChildProcess } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nodes, secrets, type Pod, type PodSpec } from '@wherry/api';
import { toLayer, writeImageArchive } from '@wherry/grpc/cri';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { netns, startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const host = '127.0.0.1:5000';
const privateHost = '127.0.0.1:5001';
const isDocker = runtimeUnderTest === 'docker';
let node: KubeletNode;
let registries: ChildProcess[] = [];

beforeAll(async () => {
  node = await startKubeletNode(['--minimum-image-ttl-duration=0s']);
  const program = new URL('../../harness/node/registry.ts', import.meta.url).pathname;
  const command = [`--net=/run/netns/${netns}`, process.execPath, program, join(node.rootDir, 'image.tar')];
  registries = [['5000'], ['5001', 'owner:hunter2']].map((args) =>
    spawn('setpriv', ['--pdeathsig=KILL', 'nsenter', ...command, ...args], { stdio: 'inherit' }),
  );
  await node.startKubelet();
});
afterAll(async () => {
  for (const registry of registries) registry.kill();
  await node?.close();
});

async function run(name: string): Promise<void> {
  await node.create(name, { containers: [{ name: 'app', image: `${host}/${name}:1`, command: ['sleep', '1000'] }] });
  await node.pod(name, (pod) => pod.status?.phase === 'Running');
}

async function remove(name: string): Promise<void> {
  await node.client.raw({ method: 'DELETE', path: `/api/v1/namespaces/default/pods/${name}` });
  await node.gone(name);
}

test('an image that was pulled with a Secret runs only in pods with its credentials, until it is loaded', async () => {
  const image = `${privateHost}/private:1`;
  const auths = { '127.0.0.*:5001': { username: 'owner', password: 'hunter2' } };
  await node.client.resource(secrets).create({
    metadata: { name: 'login', namespace: 'default' },
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': JSON.stringify({ auths }) },
  });
  const imagePullSecrets = [{ name: 'login' }];
  const using = (name: string, imagePullPolicy = 'IfNotPresent', more = {}): Partial<PodSpec> => ({
    containers: [{ name: 'app', image: name, imagePullPolicy, command: ['sleep', '1000'], ...more }],
  });
  const isRunning = (pod: Pod): boolean => pod.status?.phase === 'Running';
  await node.create('owner', { ...using(image), imagePullSecrets });
  await node.pod('owner', isRunning);
  await node.killKubelet();
  await node.startKubelet();
  const { id, digest } = await node.runtime.inspect(image);
  const strangers = {
    tag: using(image),
    never: using(image, 'Never'),
    digest: using(digest),
    always: using(digest, 'Always'),
    id: using(id, 'Never'),
    volume: {
      ...using(node.image, 'Never', { volumeMounts: [{ name: 'v', mountPath: '/v' }] }),
      volumes: [{ name: 'v', image: { reference: image } }],
    },
  };
  for (const [name, spec] of Object.entries(strangers)) await node.create(name, spec);
  for (const name of Object.keys(strangers)) {
    await node.pod(name, (pod) => /Pull/.test(pod.status?.containerStatuses?.[0]?.state?.waiting?.reason ?? ''));
  }
  await node.create('puller', { ...using(digest, 'Always'), imagePullSecrets });
  await node.pod('puller', isRunning);
  await node.create('colleague', { ...using(digest, 'Never'), imagePullSecrets });
  await node.pod('colleague', isRunning);
  await Promise.all(['tag', 'digest', 'always', 'id', 'volume'].map(remove));

  const archive = join(node.rootDir, 'private.tar');
  if (isDocker) {
    await node.docker('save', '-o', archive, image);
    await node.runtime.load(archive);
  } else {
    // A CRI runtime does not report what other programs load. This archive has the registry's image under another name.
    const configuration = { Env: ['PATH=/usr/bin:/bin'], Labels: { name: 'private' } };
    const layers = [toLayer(await readFile(join(node.rootDir, 'image.tar')))];
    await writeFile(archive, writeImageArchive([{ names: ['copy:1'], configuration, layers }]));
    await ok(wherry, ['image', 'load', '-f', archive, `--kubeconfig=${node.kubeconfig}`]);
  }
  await node.pod('never', isRunning);
  await Promise.all(['owner', 'puller', 'colleague', 'never'].map(remove));
}, 180_000);

test('a pod without Secrets uses the login of its node', async () => {
  const file = join(node.rootDir, 'root/config.json');
  await writeFile(file, JSON.stringify({ auths: { [privateHost]: { auth: btoa('owner:hunter2') } } }));
  const container = { name: 'app', image: `${privateHost}/of-node:1`, command: ['sleep', '1000'] };
  await node.create('of-node', { containers: [container] });
  await node.pod('of-node', (pod) => pod.status?.phase === 'Running');
  await rm(file);
  await remove('of-node');
});

test('a credential provider gives a login, and one that hangs or prints nonsense affects no other pod', async () => {
  const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';
  const auth = { [privateHost]: { username: 'owner', password: 'hunter2' } };
  const response = { kind: 'CredentialProviderResponse', apiVersion, cacheKeyType: 'Image', auth };
  const script = `case $(cat) in
    *hangs*) while [ -e "$0" ]; do sleep 0.2; done ;; *nonsense*) echo hunter2 ;; *) echo '${JSON.stringify(response)}' ;;
  esac`;
  const [program, file] = [join(node.rootDir, 'login'), join(node.rootDir, 'providers.json')];
  const providers = [{ name: 'login', apiVersion, matchImages: [privateHost], defaultCacheDuration: '1h' }];
  await writeFile(program, `#!/bin/sh\n${script}`, { mode: 0o755 });
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'kubelet.config.k8s.io/v1', kind: 'CredentialProviderConfig', providers }),
  );
  await node.killKubelet();
  await node.startKubelet([
    `--image-credential-provider-config=${file}`,
    `--image-credential-provider-bin-dir=${node.rootDir}`,
  ]);
  const names = ['hangs', 'nonsense', 'provided'];
  for (const name of names)
    await node.create(name, { containers: [{ name, image: `${privateHost}/${name}:1`, command: ['sleep', '1000'] }] });
  await node.pod('provided', (pod) => pod.status?.phase === 'Running');
  await node.event(
    'nonsense',
    'FailedToRetrieveImagePullSecret',
    'credential provider login failed: it printed no JSON',
  );
  expect(node.kubeletLog()).not.toContain('hunter2');
  await Promise.all(names.map(remove));
  await rm(program);
});

test('a full disk costs the unused images that the kubelet pulled, and none that somebody else has', async () => {
  await eventually('the registry answers', () => node.runtime.pull(`${host}/before:1`));
  await Promise.all(['before', 'after', 'tagged', 'unused', 'used'].map(run));
  await node.runtime.pull(`${host}/after:1`);
  await node.runtime.tag(`${host}/tagged:1`, 'mine:1');
  await Promise.all(['before', 'after', 'tagged', 'unused'].map(remove));
  await node.killKubelet();
  // Nearly every disk is fuller than that.
  await node.startKubelet(['--eviction-hard=imagefs.available<99.9%']);
  const names = async (): Promise<string[]> =>
    (await node.runtime.images()).map((name) => name.replace(/^.*\/|:1$/g, ''));
  const left = await eventually('the unused image is removed', async () => {
    const found = await names();
    if (found.includes('unused')) throw new Error(found.join());
    return found;
  });
  expect(left).toEqual(expect.arrayContaining(['before', 'tagged', 'mine', 'kubelet-test']));
  // A CRI runtime does not report that another program has pulled the same tag again.
  if (isDocker) expect(left).toContain('after');
  // Removed images do not free enough here, so the pod is evicted too.
  const { status } = await node.pod('used', (pod) => pod.status?.phase === 'Failed');
  expect(status?.message).toContain('The node was low on resource: ephemeral-storage. Threshold quantity: ');
  const { status: ofNode } = await node.client.resource(nodes).get('node');
  expect(ofNode?.conditions?.find(({ type }) => type === 'DiskPressure')).toMatchObject({
    status: 'True',
    reason: 'KubeletHasDiskPressure',
  });
}, 180_000);

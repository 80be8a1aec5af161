// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { execFile } from 'node:child_process';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  configMaps,
  localPath,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  secrets,
  volumeAnnotations,
  type Pod,
} from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { programPath } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const kubectl = programPath('kubectl-1.36');
const isDocker = runtimeUnderTest === 'docker';
let node: KubeletNode;

beforeAll(async () => {
  node = await startKubeletNode();
  await node.startKubelet();
});
afterAll(() => node?.close());

const isRunning = (pod: Pod): boolean => pod.status?.phase === 'Running';

async function logOf(name: string, end: string): Promise<string> {
  return eventually(`the log of ${name}`, async () => {
    const text = await node.logs(name, 'container=app');
    if (!text.endsWith(end)) throw new Error(text);
    return text;
  });
}

test.each([
  ['without a group', {}, 'drwxrwxrwx 2 0 0'],
  ['with fsGroup', { fsGroup: 4000 }, 'drwxrwsrwx 2 0 4000'],
])('a user other than root writes to a new subPath %s', async (_, security, expected) => {
  const name = `writer${'fsGroup' in security ? '-group' : ''}`;
  const volumeMounts = [{ name: 'data', mountPath: '/data', subPath: 'a/b' }];
  const command = ['sh', '-c', 'ls -lnd /data; echo written > /data/file; cat /data/file; sleep 1000'];
  await node.create(name, {
    securityContext: { runAsUser: 1000, runAsGroup: 1000, ...security },
    containers: [{ name: 'app', image: node.image, command, volumeMounts }],
    volumes: [{ name: 'data', emptyDir: {} }],
  });
  expect(await logOf(name, 'written\n')).toContain(expected);
});

test('an emptyDir in memory and a new subPath in it have the sticky bit', async () => {
  const volumeMounts = [
    { name: 'data', mountPath: '/whole' },
    { name: 'data', mountPath: '/sub', subPath: 'new' },
  ];
  await node.create('sticky', {
    securityContext: { fsGroup: 123 },
    containers: [
      { name: 'app', image: node.image, command: ['sh', '-c', 'ls -ld /whole /sub; sleep 1000'], volumeMounts },
    ],
    volumes: [{ name: 'data', emptyDir: { medium: 'Memory' } }],
  });
  expect((await logOf('sticky', '/whole\n')).match(/^\S{10}/gm)).toEqual(['drwxrwsrwt', 'drwxrwsrwt']);
});

test('a volume inside a ConfigMap is mounted, and stays mounted when the ConfigMap changes', async () => {
  const maps = node.client.resource(configMaps);
  await maps.create({ metadata: { name: 'outer', namespace }, data: { key: 'first ' } });
  const volumeMounts = [
    { name: 'inner', mountPath: '/outer/inner' },
    { name: 'outer', mountPath: '/outer' },
  ];
  const script = 'echo kept > /outer/inner/file; while :; do cat /outer/key /outer/inner/file; sleep 0.2; done';
  await node.create('nested', {
    containers: [{ name: 'app', image: node.image, command: ['sh', '-c', script], volumeMounts }],
    volumes: [
      { name: 'inner', emptyDir: {} },
      { name: 'outer', configMap: { name: 'outer' } },
    ],
  });
  await logOf('nested', 'first kept\n');
  await maps.patch('outer', { data: { key: 'second ' } }, { type: 'merge', namespace });
  await logOf('nested', 'second kept\nsecond kept\n');
});

test('a missing hostPath without a type is created', async () => {
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  await node.create('untyped', {
    containers: [{ name: 'app', image: node.image, command: ['sh', '-c', 'ls -lnd /data; sleep 1000'], volumeMounts }],
    volumes: [{ name: 'data', hostPath: { path: `${node.rootDir}/not/there` } }],
  });
  expect(await logOf('untyped', '/data\n')).toContain('drwxr-xr-x 2 0 0');
});

test('a user other than root writes to a new subPath of a claim', async () => {
  const { client, image, rootDir } = node;
  const resources = { requests: { storage: '1Mi' } };
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  const spec = { ...common, volumeName: 'data', resources };
  const claim = await client.resource(persistentVolumeClaims).create({ metadata: { name: 'data', namespace }, spec });
  await client.resource(persistentVolumeClaims).updateStatus({ ...claim, status: { phase: 'Bound' } });
  await client.resource(persistentVolumes).create({
    metadata: { name: 'data', annotations: { [volumeAnnotations.provisionedBy]: localPath.provisioner } },
    spec: {
      ...common,
      capacity: { storage: '1Mi' },
      claimRef: { namespace, name: 'data', uid: claim.metadata.uid },
      hostPath: { path: `${rootDir}/volumes/data`, type: 'DirectoryOrCreate' },
    },
  });
  const volumeMounts = [{ name: 'data', mountPath: '/data', subPath: 'new' }];
  const command = ['sh', '-c', 'echo written > /data/file; cat /data/file; sleep 1000'];
  await node.create('claim-writer', {
    securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 4000 },
    containers: [{ name: 'app', image, command, volumeMounts }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  });
  expect(await logOf('claim-writer', 'written\n')).toBe('written\n');
});

test('after a restart, subPaths have the new content of their volumes', async () => {
  const { client, image } = node;
  await client.resource(configMaps).create({ metadata: { name: 'settings', namespace }, data: { color: 'green' } });
  await client.resource(secrets).create({ metadata: { name: 'keys', namespace }, data: { key: btoa('old') } });
  const show =
    'cat /color /key /projected /directory/file; echo; until [ -e /data/stop ]; do sleep 0.2; done; cat /data/stop';
  const { metadata } = await node.create('reader', {
    initContainers: [
      {
        name: 'writer',
        image,
        command: ['sh', '-c', 'printf old > /directory/file'],
        volumeMounts: [{ name: 'data', mountPath: '/directory', subPath: 'directory' }],
      },
    ],
    containers: [
      {
        name: 'app',
        image,
        command: ['sh', '-c', show],
        volumeMounts: [
          { name: 'settings', mountPath: '/color', subPath: 'color' },
          { name: 'keys', mountPath: '/key', subPath: 'key' },
          { name: 'projected', mountPath: '/projected', subPath: 'color' },
          { name: 'data', mountPath: '/data' },
          { name: 'data', mountPath: '/directory', subPath: 'directory' },
        ],
      },
    ],
    volumes: [
      { name: 'settings', configMap: { name: 'settings' } },
      { name: 'keys', secret: { secretName: 'keys' } },
      { name: 'projected', projected: { sources: [{ configMap: { name: 'settings' } }] } },
      { name: 'data', emptyDir: {} },
    ],
  });
  await logOf('reader', 'greenoldgreenold\n');
  const data = join(node.rootDir, 'root/pods', metadata.uid ?? '', 'volumes/kubernetes.io~empty-dir/data');
  await rename(join(data, 'directory'), join(data, 'replaced'));
  await mkdir(join(data, 'directory'));
  await writeFile(join(data, 'directory/file'), 'new');
  await client.resource(configMaps).patch('settings', { data: { color: 'blue' } }, { type: 'merge', namespace });
  await client.resource(secrets).patch('keys', { data: { key: btoa('new') } }, { type: 'merge', namespace });
  await node.exec('reader', ['sh', '-c', 'echo > /data/stop']);
  await node.pod('reader', (pod) => (pod.status?.containerStatuses?.[0]?.restartCount ?? 0) >= 1);
  expect(await logOf('reader', 'bluenewbluenew\n\n')).toBe('bluenewbluenew\n\n');
});

test('the root directory of the host can be mounted, with and without mount propagation', async () => {
  const container = (name: string, mountPropagation?: string) => ({
    name,
    image: node.image,
    command: ['sleep', '1000'],
    volumeMounts: [{ name: 'host', mountPath: '/host', mountPropagation }],
  });
  await node.create('host', {
    containers: [container('app'), container('none', 'None')],
    volumes: [{ name: 'host', hostPath: { path: '/' } }],
  });
  await node.pod('host', isRunning);
  expect((await node.exec('host', ['ls', '/host/etc/hostname'])).output).toBe('/host/etc/hostname\n');
});

test('kubectl debug runs a container on the node', async () => {
  const args = [
    `--kubeconfig=${node.kubeconfig}`,
    'debug',
    'node/node',
    `--image=${node.image}`,
    '--',
    'ls',
    '/host/etc/hostname',
  ];
  await promisify(execFile)(kubectl, args);
  const { items } = await node.client.resource(pods).list({ namespace });
  const name = items.find(({ metadata }) => metadata.name.startsWith('node-debugger-'))?.metadata.name ?? '';
  await node.pod(name, (pod) => pod.status?.phase === 'Succeeded');
  expect(await node.logs(name)).toBe('/host/etc/hostname\n');
});

// test/node/runtimes has the cases for containerd, which lacks subPath.
test.runIf(isDocker)(
  'an image volume has the files of the image, read-only, and keeps the image on the node',
  async () => {
    const { image } = node;
    await node.runtime.tag(image, 'tools:1');
    // Docker reads the two outputs separately, so only the lines of one output are in order.
    const command = ['sh', '-c', 'exec 2>&1; ls /tools/usr /programs/cat; echo > /tools/x; echo end; sleep 1000'];
    const volumeMounts = [
      { name: 'tools', mountPath: '/tools' },
      { name: 'tools', mountPath: '/programs', subPath: 'usr/bin' },
    ];
    const missing = [{ name: 'tools', mountPath: '/tools', subPath: 'missing' }];
    await node.create('tools', {
      containers: [
        { name: 'app', image, command, volumeMounts },
        { name: 'missing', image, command, volumeMounts: missing },
      ],
      volumes: [{ name: 'tools', image: { reference: 'tools:1', pullPolicy: 'Never' } }],
    });
    const log = await logOf('tools', 'end\n');
    expect(log).toContain('/programs/cat\n');
    expect(log).toContain('Read-only file system');
    // From version 28 on, Docker mounts the image itself, and finds the error only at the start.
    const error = /subPath .{2}missing.{2} does not exist|missing: no such file/;
    await node.pod('tools', ({ status }) => error.test(JSON.stringify(status)));
  },
);

test('a container waits for the image of its volume, and its status has the reason of the failed pull', async () => {
  await node.create('no-tools', {
    containers: [{ name: 'app', image: node.image, volumeMounts: [{ name: 'tools', mountPath: '/tools' }] }],
    volumes: [{ name: 'tools', image: { reference: 'absent:1', pullPolicy: 'Never' } }],
  });
  await node.pod('no-tools', (pod) => reasonOf(pod, 'app') === 'ErrImageNeverPull');
});

test('deleted pods leave no mounts and no containers', async () => {
  const { items } = await node.client.resource(pods).list({ namespace });
  for (const { metadata } of items) await node.client.resource(pods).delete(metadata.name, { namespace });
  for (const { metadata } of items) await node.gone(metadata.name);
  expect(await node.runtime.ids({ all: true })).toEqual([]);
  expect(await node.traces()).toEqual([]);
});

function reasonOf({ status }: Pod, container: string): string | undefined {
  return status?.containerStatuses?.find(({ name }) => name === container)?.state?.waiting?.reason;
}

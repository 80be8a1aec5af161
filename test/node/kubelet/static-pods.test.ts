// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { events, pods, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
let node: KubeletNode;
let folder: string;
let flags: string[];

beforeAll(async () => {
  node = await startKubeletNode();
  folder = join(node.rootDir, 'manifests');
  await mkdir(folder, { mode: 0o755 });
  const config = join(node.rootDir, 'config.yaml');
  const header = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n';
  await writeFile(config, `${header}staticPodPath: manifests\nfileCheckFrequency: 200ms\nmaxPdos: 1\n`);
  flags = [`--config=${config}`];
  await node.startKubelet(flags);
});
afterAll(() => node?.close());

/** Writes a manifest whose container records its start and its preStop hook in the file `history`. */
function writeManifest(version: string): Promise<void> {
  const container = {
    name: 'app',
    image: node.image,
    command: ['sh', '-c', `trap exit TERM; echo ${version}; echo start ${version} >> /host/history; sleep 1000 & wait`],
    lifecycle: { preStop: { exec: { command: ['sh', '-c', `echo stop ${version} >> /host/history`] } } },
    volumeMounts: [{ name: 'host', mountPath: '/host' }],
  };
  const volumes = [{ name: 'host', hostPath: { path: join(node.rootDir, 'shared'), type: 'DirectoryOrCreate' } }];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers: [container], volumes } };
  return writeFile(join(folder, 'web.json'), JSON.stringify(pod), { mode: 0o644 });
}

const history = () => readFile(join(node.rootDir, 'shared/history'), 'utf8');
const isReady = (pod: Pod): boolean => pod.status?.containerStatuses?.[0]?.ready === true;
const containers = () => node.runtime.ids({ pod: 'web-node' });
const warnings = async (reason: string) =>
  (await node.client.resource(events).list({ fieldSelector: `reason=${reason}` })).items.map(({ message }) => message);

test('a static pod runs beside mistakes, and logs and exec work through its mirror pod', async () => {
  await writeFile(join(folder, 'bad.yaml'), 'kind: Service', { mode: 0o644 });
  await writeManifest('one');
  const { metadata, status } = await node.pod('web-node', isReady);
  expect(metadata.ownerReferences).toMatchObject([{ kind: 'Node', name: 'node', controller: true }]);
  expect(status?.podIP).toMatch(/^10\.244\.9\./);
  await eventually(async () => expect(await node.logs('web-node')).toBe('one\n'));
  expect((await node.exec('web-node', ['sh', '-c', 'echo inside'])).output).toBe('inside\n');
  await eventually(async () =>
    expect(await warnings('InvalidStaticPod')).toContainEqual(expect.stringContaining('bad.yaml')),
  );
  await eventually(async () =>
    expect(await warnings('IgnoredConfiguration')).toEqual([expect.stringContaining('maxPdos')]),
  );
});

test('a deleted mirror pod comes back, and the containers stay', async () => {
  const before = await containers();
  const { metadata } = await node.pod('web-node', isReady);
  await node.client.resource(pods).delete('web-node', { namespace });
  await node.pod('web-node', (pod) => pod.metadata.uid !== metadata.uid && isReady(pod));
  expect(await containers()).toEqual(before);
});

test('without an apiserver, a restarted kubelet replaces a changed pod after its hook', async () => {
  await node.killKubelet();
  await writeManifest('two');
  const kubeconfig = join(node.rootDir, 'unreachable.kubeconfig');
  // Nothing listens on this port in the node's own network namespace.
  await writeFile(kubeconfig, (await readFile(node.kubeconfig, 'utf8')).replace(node.outside.join(':'), '127.0.0.1:1'));
  await node.startKubelet([...flags, `--kubeconfig=${kubeconfig}`]);
  await eventually(async () => expect(await history()).toBe('start one\nstop one\nstart two\n'));
});

test('when the apiserver is back, the pod keeps running and gets a new mirror pod', async () => {
  const before = await containers();
  await node.killKubelet();
  await node.startKubelet(flags);
  await node.pod('web-node', (pod) => isReady(pod) && pod.spec.containers[0]?.command?.[2]?.includes('two') === true);
  expect(await containers()).toEqual(before);
});

test('a removed manifest leaves nothing', async () => {
  await rm(join(folder, 'web.json'));
  await node.gone('web-node');
  await eventually('no trace is left', async () => expect(await node.traces()).toEqual([]));
  expect(await history()).toBe('start one\nstop one\nstart two\nstop two\n');
});

// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { answerOf, kubectlOf, tryWherry, waitMs, wherryOk } from './machine.ts';

const kubectl = kubectlOf('dev');
const image = 'localhost:5000/app';
const onFirstNode = (...args: string[]) => wherryOk('node', 'exec', 'dev-1', '--', ...args);
const publishedRegistry = () =>
  kubectl('get', 'configmap/local-registry-hosting', '--namespace=kube-public', '--output=jsonpath={.data.*}');

async function runPod(name: string, spec: object = {}): Promise<void> {
  await kubectl(
    'run',
    name,
    `--image=${image}`,
    `--overrides=${JSON.stringify({ spec: { nodeName: 'dev-2', ...spec } })}`,
  );
  await kubectl('wait', '--for=condition=Ready', `pod/${name}`, `--timeout=${waitMs}ms`);
}

let registry: ChildProcess;
beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-registry-'));
  const file = join(folder, 'config.yaml');
  writeFileSync(
    file,
    `{version: 0.1, storage: {filesystem: {rootdirectory: ${folder}}}, http: {addr: "127.0.0.1:5000"}}`,
  );
  registry = spawn('docker-registry', ['serve', file], { stdio: 'ignore' });
  await answerOf('http://127.0.0.1:5000/v2/');
  await wherryOk('up', '--name=dev', '--nodes=2', '--registry-port=5000');
  await eventually('the image exists', () => onFirstNode('docker', 'tag', 'wherry/demo:1', image), waitMs);
  await onFirstNode('docker', 'push', image);
});
afterAll(async () => {
  registry?.kill();
  await wherryOk('down', '--name=dev');
});

test('the cluster publishes its registry', async () => {
  expect(await publishedRegistry()).toBe('host: "localhost:5000"');
});

test("nodes pull from the machine's localhost, which no pod reaches", async () => {
  await Promise.all([runPod('plain'), runPod('on-node', { hostNetwork: true })]);
  const script = "fetch(process.argv[1]).then(() => 'reached', () => 'refused').then(console.log)";
  const reach = (pod: string, address: string) =>
    kubectl('exec', pod, '--', 'node', '-e', script, `http://${address}/`);
  for (const pod of ['plain', 'on-node']) {
    expect(await reach(pod, '127.0.0.1:8080')).toBe('reached');
    for (const host of ['127.0.0.1', '10.200.1.2', '10.200.1.254'])
      expect(await reach(pod, `${host}:5000`)).toBe('refused');
  }
});

test('up brings back a node that has missed new keys, and the node pulls again', async () => {
  await wherryOk('node', 'stop', 'dev-2');
  expect(await onFirstNode('wherry', 'certs', 'rotate', '--force')).toMatch(/On these hosts.*\n {2}dev-2\n/);
  await wherryOk('up', '--name=dev');
  await runPod('later');
}, 900_000);

test('up writes a new kubeconfig after the old one was taken back', async () => {
  await wherryOk('user', 'remove', 'kubernetes-admin', '--context=wherry-dev');
  await expect(kubectl('get', 'nodes')).rejects.toThrow(/Unauthorized|credentials/);
  await wherryOk('up', '--name=dev');
  expect(await wherryOk('user', 'add', 'ada', '--role=view', '--context=wherry-dev')).toContain(
    'https://10.200.1.250:6443',
  );
});

test('the port can be closed, and cannot be one of the nodes', async () => {
  expect((await tryWherry('up', '--name=dev', '--registry-port=6443')).stderr).toContain('use the port 6443');
  await wherryOk('up', '--name=dev', '--registry-port=0');
  await expect(onFirstNode('docker', 'pull', image)).rejects.toThrow('connection refused');
  await expect(publishedRegistry()).rejects.toThrow('NotFound');
});

// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { mkdtemp, readdir, readFile, rm, symlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const isDocker = runtimeUnderTest === 'docker';
let node: KubeletNode;

beforeAll(async () => {
  node = await startKubeletNode(['--container-log-max-size=64Ki']);
  await node.startKubelet();
});
afterAll(() => node?.close());

/** Reads a path of the kubelet's API through the apiserver. */
async function get(path: string): Promise<string> {
  const { body } = await node.client.raw({ method: 'GET', path: `/api/v1/nodes/node/proxy/${path}`, accept: '*/*' });
  return body.toString();
}
const logFiles = async (): Promise<string[]> => readdir(join(node.rootDir, 'logs/containers'));

test('log collectors find the log of a container until its pod is deleted', async () => {
  await node.create('talks', {
    containers: [{ name: 'app', image: node.image, command: ['sh', '-c', 'echo hello; sleep 1000'] }],
  });
  const { metadata } = await node.pod('talks', (pod) => pod.status?.phase === 'Running');
  const byPod = join(node.rootDir, `logs/pods/default_talks_${metadata.uid}/app/0.log`);
  await eventually('the log has a line', async () => {
    const [line = ''] = (await readFile(byPod, 'utf8')).split('\n');
    expect(line).toMatch(isDocker ? /^\{"log":"hello\\n"/ : /^\S+Z stdout F hello$/);
  });
  const [name = ''] = await logFiles();
  expect(name).toMatch(/^talks_default_app-[0-9a-f]{64}\.log$/);
  expect(await readFile(join(node.rootDir, 'logs/containers', name), 'utf8')).toContain('hello');
  // With a CRI runtime, the kubelet rotates the logs, which test/node/runtimes shows.
  if (!isDocker) return;
  const settings = await node.docker('inspect', '-f', '{{json .HostConfig.LogConfig.Config}}', name.slice(-68, -4));
  expect(JSON.parse(settings)).toEqual({ 'max-file': '5', 'max-size': '65536' });
});

test('the kubelet lists its running pods and the log files of the node', async () => {
  expect(JSON.parse(await get('runningpods/'))).toMatchObject({
    kind: 'PodList',
    items: [
      { metadata: { name: 'talks', namespace: 'default' }, spec: { containers: [{ name: 'app', image: node.image }] } },
    ],
  });
  const deletion = node.client.raw({ method: 'DELETE', path: '/api/v1/nodes/node/proxy/runningpods/' });
  await expect(deletion).rejects.toMatchObject({ code: 405 });
  const [name = ''] = await logFiles();
  const dir = await mkdtemp('/var/log/kubelet-test-');
  onTestFinished(() => rm(dir, { recursive: true }));
  await symlink(join(node.rootDir, 'logs/containers', name), join(dir, 'container.log'));
  await symlink(node.kubeconfig, join(dir, 'kubeconfig'));
  expect(await get('logs/')).toContain(`>${basename(dir)}/</a>`);
  expect(await get(`logs/${basename(dir)}/container.log`)).toContain('hello');
  await expect(get(`logs/${basename(dir)}/kubeconfig`)).rejects.toMatchObject({ code: 404 });
});

test('monitoring tools read containers, probes, the configuration and the summary', async () => {
  const readinessProbe = { exec: { command: ['sh', '-c', ':'] }, periodSeconds: 1 };
  const volumeMounts = [{ name: 'cache', mountPath: '/cache' }];
  await node.create('measured', {
    containers: [{ name: 'app', image: node.image, command: ['sleep', '1000'], readinessProbe, volumeMounts }],
    volumes: [{ name: 'cache', emptyDir: {} }],
  });
  await node.pod('measured', (pod) => pod.status?.containerStatuses?.[0]?.started === true);
  const cadvisor = await get('metrics/cadvisor');
  const labels =
    'container="app",id="/[^"]+",image="[^"]+",name="(k8s_app_measured_[^"]+|[0-9a-f]{64})",namespace="default",pod="measured"';
  expect(cadvisor).toMatch(new RegExp(`^container_memory_working_set_bytes{${labels}} [1-9]`, 'm'));
  expect(cadvisor).toMatch(
    /^container_network_receive_bytes_total{container="POD",.*pod="measured",interface="eth0"} /m,
  );
  await eventually('a probe is counted', async () => {
    if (!/^prober_probe_total{.*pod="measured"/m.test(await get('metrics/probes'))) throw new Error('no probe');
  });
  expect(JSON.parse(await get('configz'))).toMatchObject({ kubeletconfig: { containerLogMaxSize: '64Ki' } });
  expect(await get('flagz')).toContain('container-log-max-size=64Ki');
  expect(await get('statusz')).toContain('kubelet statusz');
  expect(await get('healthz/log')).toBe('ok');
  const { pods, node: ofNode } = JSON.parse(await get('stats/summary')) as {
    node: { memory: { rssBytes: number; pageFaults: number } };
    pods: { podRef: { name: string }; volume: unknown[]; process_stats: { process_count: number } }[];
  };
  expect(ofNode.memory.rssBytes).toBeGreaterThan(0);
  expect(ofNode.memory.pageFaults).toBeGreaterThan(0);
  const measured = pods.find(({ podRef }) => podRef.name === 'measured');
  expect(measured).toMatchObject({
    containers: [{ name: 'app', rootfs: { usedBytes: expect.toBeOneOf([0, 4096]) } }],
    volume: [{ name: 'cache' }],
  });
  // The command of the probe may be running too.
  expect([1, 2]).toContain(measured?.process_stats.process_count);
  const own = await get('metrics');
  expect(own).toMatch(/^kubelet_pod_start_duration_seconds_count [1-9]/m);
  expect(own).toMatch(/^kubelet_runtime_operations_total{operation_type="start_container"} [1-9]/m);
  expect(own).toMatch(/^rest_client_requests_total{code="200",method="GET",host="[^"]+"} [1-9]/m);
});

test('a pod whose files exceed the limit of its volume is evicted, and its logs stay', async () => {
  // Ten bytes, doubled 19 times.
  const fill = `x=0123456789; for i in ${'1 '.repeat(19)}; do x=$x$x; done; echo $x > /cache/file; echo full; sleep 1000`;
  const volumeMounts = [{ name: 'cache', mountPath: '/cache' }];
  await node.create('greedy', {
    containers: [{ name: 'app', image: node.image, command: ['sh', '-c', fill], volumeMounts }],
    volumes: [{ name: 'cache', emptyDir: { sizeLimit: '1Mi' } }],
  });
  const { status } = await node.pod('greedy', (pod) => pod.status?.phase === 'Failed');
  expect(status).toMatchObject({
    reason: 'Evicted',
    message: 'Usage of EmptyDir volume "cache" exceeds the limit "1Mi". ',
  });
  expect(await node.logs('greedy')).toBe('full\n');
  expect(await get('metrics')).toContain('\nkubelet_evictions{eviction_signal="emptydirfs.limit"} 1\n');
  // Files are measured once a minute.
}, 180_000);

test('no links to logs are left when the pods are gone', async () => {
  const { items } = JSON.parse(await get('pods')) as { items: { metadata: { name: string } }[] };
  for (const { metadata } of items) {
    await node.client.raw({ method: 'DELETE', path: `/api/v1/namespaces/default/pods/${metadata.name}` });
    await node.gone(metadata.name);
  }
  // The API deletes a pod that has ended before the kubelet removes its containers.
  await eventually('the links are removed', async () => {
    const left = [...(await logFiles()), ...(await readdir(join(node.rootDir, 'logs/pods')))];
    if (left.length > 0) throw new Error(left.join());
  });
});

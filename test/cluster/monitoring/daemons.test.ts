import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { daemonNames, pidOf } from '../../harness/hosts/one-host.ts';
import { sumOf } from '../../harness/metrics.ts';
import { kubectl } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { shapesIn, stableMetrics } from '../../harness/stable-metrics.ts';
import { eventually } from '../../harness/wait.ts';

test('daemons have upstream’s process names, and keep their arguments', async () => {
  const read = (file: string) => daemonNames.map((name) => readFileSync(`/proc/${pidOf(name)}/${file}`, 'utf8').trim());
  expect(read('comm')).toEqual(['kube-apiserver', 'kube-controller', 'kube-scheduler', 'kubelet', 'kube-proxy']);
  expect(read('cmdline')).toEqual(daemonNames.map((name): unknown => expect.stringContaining(`apps/${name}/`)));
  // This daemon is bundled, and runs in a pod.
  expect(await ok('ps', ['-e', '-o', 'comm='])).toMatch(/^cluster-dns$/m);
});

test('all stable metrics of a node have upstream’s types and labels', async () => {
  const { kubeletResources, health } = stableMetrics;
  expect(shapesIn(await readKubelet('/metrics/resource'), kubeletResources)).toEqual(kubeletResources);
  expect(shapesIn(await readKubelet('/metrics/slis'), health)).toEqual(health);
  const proxy = await fetch('http://127.0.0.1:10249/metrics/slis');
  expect(shapesIn(await proxy.text(), health)).toEqual(health);
});

test('an exec is a long-running request until its container ends, which the kubelet counts', async () => {
  const script = 'until [ -e /dev/shm/end ]; do sleep 1; done; exit 42';
  await ok(kubectl, ['run', 'ends', '--image=wherry/demo:1', '--restart=Never', '--command', '--', 'sh', '-c', script]);
  onTestFinished(async () => void (await ok(kubectl, ['delete', 'pod/ends', '--wait=false'])));
  await ok(kubectl, ['wait', 'pod/ends', '--for=condition=Ready', '--timeout=60s']);
  const openStreams = async () =>
    sumOf(await ok(kubectl, ['get', '--raw', '/metrics']), 'apiserver_longrunning_requests', {
      verb: 'CONNECT',
      subresource: 'exec',
    });
  const waiting = run(kubectl, ['exec', 'ends', '--', 'sleep', '600']);
  await eventually(async () => expect(await openStreams()).toBe(1));
  await run(kubectl, ['exec', 'ends', '--', 'sh', '-c', ': > /dev/shm/end']);
  await waiting;
  await eventually(async () => expect(await openStreams()).toBe(0));
  const labels = { container_type: 'container', exit_code: '42', reason: 'Error' };
  await eventually(async () =>
    expect(sumOf(await readKubelet('/metrics'), 'kubelet_terminated_containers_total', labels)).toBe(1),
  );
});

async function readKubelet(path: string): Promise<string> {
  const node = await ok(kubectl, ['get', 'nodes', '-o', 'jsonpath={.items[0].metadata.name}']);
  return ok(kubectl, ['get', '--raw', `/api/v1/nodes/${node}/proxy${path}`]);
}

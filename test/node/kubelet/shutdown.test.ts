// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getCondition, nodes, pods, readyCondition, type PodSpec } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { FakeLogind } from '../../../apps/kubelet/src/testing/fake-logind.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

/** The sandbox has its own /run. */
const runDir = '/run/systemd';
let node: KubeletNode;
let logind: FakeLogind;

beforeAll(async () => {
  node = await startKubeletNode(['--shutdown-grace-period=70s', '--shutdown-grace-period-critical-pods=60s']);
  logind = new FakeLogind(join(node.rootDir, 'bin'), runDir);
  await mkdir(join(node.rootDir, 'shared'));
  await node.startKubelet([`--pod-manifest-path=${node.rootDir}/static.json`]);
});
afterAll(async () => {
  await node?.close();
  for (const name of ['system', 'logind.conf.d']) await rm(join(runDir, name), { recursive: true, force: true });
});

/** A pod that records its preStop hook, and runs `onTerm` at SIGTERM. */
function recording(name: string, onTerm: string): Partial<PodSpec> {
  const command = ['sh', '-c', `trap '${onTerm}' TERM; echo started; while :; do sleep 1000 & wait; done`];
  const lifecycle = { preStop: { exec: { command: ['sh', '-c', `echo ${name} hook >> /shared/log`] } } };
  const volumeMounts = [{ name: 'shared', mountPath: '/shared' }];
  return {
    terminationGracePeriodSeconds: 3_600,
    containers: [{ name: 'app', image: node.image, command, lifecycle, volumeMounts }],
    volumes: [{ name: 'shared', hostPath: { path: join(node.rootDir, 'shared') } }],
  };
}

const readiness = async () => readyCondition(await node.client.resource(nodes).get('node'));

test('a shutdown waits for the hooks and the end of pods, within a limit, and critical pods are last', async () => {
  const spec = {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'app', image: node.image, command: ['sleep', '1000'] }],
  };
  const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'static' }, spec });
  await writeFile(join(node.rootDir, 'static.json'), manifest, { mode: 0o644 });
  await node.pod('static-node', (pod) => pod.status?.phase === 'Running');
  await node.create('slow', recording('slow', 'sleep 1; echo slow end >> /shared/log; exit 0'));
  await node.create('stubborn', { terminationGracePeriodSeconds: 3_600 });
  await node.create('critical', { ...recording('critical', 'exit 0'), priorityClassName: 'system-node-critical' });
  await node.pod('stubborn', (pod) => pod.status?.phase === 'Running');
  for (const name of ['slow', 'critical']) {
    await eventually('the trap is set', async () => expect(await node.logs(name)).toBe('started\n'));
  }
  await eventually(() => expect(logind.lockHolder).toBeDefined());

  logind.setShuttingDown(true);
  await eventually(async () =>
    expect(await readiness()).toMatchObject({ status: 'False', message: 'node is shutting down' }),
  );
  await node.create('late', {});
  expect((await node.pod('late', (pod) => pod.status?.phase === 'Failed')).status?.reason).toBe('NodeShutdown');
  await eventually(() => expect(logind.lockHolder).toBeUndefined());

  expect(await readFile(join(node.rootDir, 'shared/log'), 'utf8')).toBe('slow hook\nslow end\ncritical hook\n');
  for (const [name, exitCode] of Object.entries({ slow: 0, stubborn: 137, critical: 0 })) {
    const { status } = await node.client.resource(pods).get(name, { namespace: 'default' });
    const message = 'Pod was terminated in response to imminent node shutdown.';
    expect(status).toMatchObject({ phase: 'Failed', reason: 'Terminated', message });
    expect(status?.containerStatuses?.[0]?.state?.terminated?.exitCode).toBe(exitCode);
    expect(getCondition(status?.conditions, 'DisruptionTarget')?.reason).toBe('TerminationByKubelet');
  }
});

test('after a cancelled shutdown, the node runs pods again, and its static pods too', async () => {
  await node.pod('static-node', (pod) => pod.status?.reason === 'Terminated');
  logind.setShuttingDown(false);
  await eventually(async () => expect(await readiness()).toMatchObject({ status: 'True' }));
  await node.pod('static-node', (pod) => pod.status?.phase === 'Running');
  await node.create('after', {});
  await node.pod('after', (pod) => pod.status?.phase === 'Running');
});

import { expect, onTestFinished, test } from 'vitest';
import { type DaemonName, pidOf } from '../../harness/hosts/one-host.ts';
import { conditionOf, Scene, stays } from '../../harness/hosts/scene.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { tryFromInside } from './isolation.ts';

test('the scheduler and the controller-manager of this suite can reach only the apiserver', async () => {
  expect(await Promise.all([6443, 10250, 10248, 10256, 2379].map(tryFromInside))).toEqual([0, 9, 9, 9, 9]);
});

test('the kubelet and kube-proxy connect only to the apiserver and Docker while a Service gets a pod', async () => {
  const scene = new Scene('connections');
  const readinessProbe = { exec: { command: ['sh', '-c', ':'] }, periodSeconds: 1, successThreshold: 3 };
  scene.pod('web', [stays('c', { readinessProbe })], { labels: { app: 'web' } });
  scene.add('services', { metadata: { name: 'web' }, spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } });
  await scene.open();
  onTestFinished(() => scene.close());
  const seen = new Set<string>();
  await eventually('the pod is ready', async () => {
    for (const name of ['kubelet', 'kube-proxy'] as const)
      for (const peer of await peersOf(name)) seen.add(`${name} ${peer}`);
    return conditionOf(await scene.get('web'), 'Ready')?.status === 'True';
  });
  expect([...seen].sort()).toEqual(['kube-proxy apiserver', 'kubelet apiserver', 'kubelet docker.sock']);
});

/** Leaves out clients of the daemon, its child processes, and the pods that it probes. */
async function peersOf(name: DaemonName): Promise<string[]> {
  const rows = (await ok('ss', ['-tunpxH', 'state', 'connected'])).split('\n').map((line) => line.trim().split(/\s+/));
  return rows
    .filter((row) => row.at(-1)?.includes(`pid=${pidOf(name)},`))
    .flatMap(([type, , , , local = '', remote = '', , peerInode]) => {
      // Only the server's end of a Unix socket has a name: `u_str ESTAB 0 0 /path inode * peer-inode`.
      if (type?.startsWith('u_')) return rows.find((row) => row[5] === peerInode)?.[4]?.match(/[^/*]+$/) ?? [];
      if (/:102(48|49|50|56)$/.test(local) || remote.includes('10.244.')) return [];
      return remote.endsWith(':6443') ? 'apiserver' : remote;
    });
}

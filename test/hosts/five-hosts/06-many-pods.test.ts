import { pods } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { Space } from '../../harness/hosts/space.ts';
import { tracesOf } from '../../harness/hosts/traces.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';

/** Creates and deletes many pods at the same time. */
const count = isSoak ? 100 : 30;
const patienceMs = 240_000;

let cluster: Cluster;
let space: Space;
beforeAll(async () => {
  cluster = await sharedCluster();
  space = await Space.open(cluster, 'many');
  // The first pod on a node may create things that later pods share.
  await Promise.all(cluster.workers.map(({ name }) => space.pod({ name: `first-${name}`, node: name })));
  await cluster.ready('many', '', cluster.workers.length);
});
afterAll(async () => {
  await space?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

/** Returns everything on the workers that a pod could leave behind. */
async function traces(): Promise<string[]> {
  const all = await Promise.all(cluster.workers.map(tracesOf));
  return all.flatMap(({ containers, links, neighbours, rules, mounts, volumes, files }, index) => {
    const ofPods = files.filter((file) => file.startsWith('state/kubelet/'));
    const lines = [containers, links, neighbours, rules, mounts, volumes, ofPods].flat();
    return lines.map((line) => `${cluster.workers[index]!.name}: ${line}`);
  });
}

test('many pods leave no container, interface, mount, rule or folder behind', async () => {
  const resource = cluster.client.resource(pods);
  const before = new Set(await traces());
  // Only additions count, because the nodes may still be cleaning up after an earlier test.
  const added = async () => (await traces()).filter((line) => !before.has(line));
  const at = { namespace: space.name, labelSelector: 'many' };
  await Promise.all(
    Array.from({ length: count }, (_, index) =>
      space.pod({
        name: `pod-${index}`,
        labels: { many: '' },
        spec: {
          terminationGracePeriodSeconds: 1,
          containers: [
            {
              name: 'c',
              image: peerImage,
              imagePullPolicy: 'Never',
              command: ['sleep', '3600'],
              ports: [{ containerPort: 80, hostPort: 20_000 + index, protocol: 'TCP' }],
              volumeMounts: [{ name: 'memory', mountPath: '/memory' }],
            },
          ],
          volumes: [{ name: 'memory', emptyDir: { medium: 'Memory' } }],
        },
      }),
    ),
  );
  const created = await cluster.ready('many', 'many', count, patienceMs);
  expect(new Set(created.map(({ status }) => status?.podIP)).size).toBe(count);
  expect((await added()).length).toBeGreaterThan(count);
  await Promise.all(created.map(({ metadata }) => resource.delete(metadata.name as string, at)));
  await eventually('all are gone', async () => (await resource.list(at)).items.length === 0, patienceMs);
  await eventually('nothing is left', async () => {
    expect(await added()).toEqual([]);
  });
});

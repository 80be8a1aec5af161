import { deployments, type Pod } from '@wherry/api';
import { eventually } from '../wait.ts';
import { peerSpec } from './peers.ts';
import type { Space } from './space.ts';

export const served = { app: 'served' };

/**
 * Creates pods on all workers behind a NodePort that works on every worker. They leave a lost node after a few seconds.
 * @returns the port
 */
export async function serve(space: Space, replicas: number): Promise<number> {
  const { client } = space.cluster;
  const namespace = space.name;
  const elsewhere = ['not-ready', 'unreachable'].map((key) => ({
    key: `node.kubernetes.io/${key}`,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 2,
  }));
  const spread = {
    maxSkew: 1,
    topologyKey: 'kubernetes.io/hostname',
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: served },
  };
  await client.resource(deployments).create({
    metadata: { name: 'served', namespace },
    spec: {
      replicas,
      selector: { matchLabels: served },
      template: {
        metadata: { name: '', labels: served },
        spec: { ...peerSpec(['tcp:80']), tolerations: elsewhere, topologySpreadConstraints: [spread] } as Pod['spec'],
      },
    },
  });
  const { spec } = await space.service('served', {
    type: 'NodePort',
    selector: served,
    ports: [{ port: 8080, protocol: 'TCP' }],
  });
  await space.cluster.ready(namespace, 'app=served', replicas);
  const port = spec.ports?.[0]?.nodePort as number;
  const outside = await space.cluster.agent(space.cluster.hosts.outside);
  for (const { name, address } of space.cluster.workers) {
    await eventually(`${name} answers at the NodePort`, async () =>
      (await outside.http(`http://${address}:${port}/`, 10_000)).startsWith('200 '),
    );
  }
  return port;
}

/** Returns the properties of pods that must stay equal if nothing affects them. */
export function identities(all: readonly Pod[]): unknown[] {
  return all
    .map(({ metadata, status }) => ({
      name: metadata.name,
      uid: metadata.uid,
      address: status?.podIP,
      containers: status?.containerStatuses?.map(({ containerID, restartCount }) => [containerID, restartCount]),
    }))
    .toSorted((a, b) => String(a.name).localeCompare(String(b.name)));
}

import { nodes, pods, type Node, type Pod } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerImage, peerPod } from '../../harness/hosts/peers.ts';
import { eventually } from '../../harness/wait.ts';

const mib = 1 << 20;
/** The default threshold is 100 MiB. */
const leftBytes = 60 * mib;
const waitMs = 180_000;
const small = 'host2';

/** A worker with 1 GiB of memory, and a control plane. */
describe('a node with little memory', () => {
  let hosts: Hosts;
  let cluster: Cluster;
  beforeAll(async () => {
    hosts = await startHosts(2, { memoryBytes: { [small]: 1024 * mib } });
    cluster = await makeCluster(hosts, 1);
    // The default is five minutes.
    await cluster.host(small).wherryOk(['settings', 'set', 'kubelet.eviction-pressure-transition-period=30s']);
  });
  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    await hosts?.[Symbol.asyncDispose]();
  });

  const create = (pod: Pod): Promise<Pod> => cluster.client.resource(pods).create(pod);
  const node = (until: (node: Node) => boolean): Promise<Node> =>
    eventually(
      `the node ${small} is as expected`,
      async () => {
        const found = await cluster.client.resource(nodes).get(small);
        if (until(found)) return found;
        throw new Error(JSON.stringify([found.status?.conditions, found.spec.taints]));
      },
      waitMs,
    );

  const pod = (name: string, until: (pod: Pod) => boolean | undefined): Promise<Pod> =>
    eventually(
      `the pod ${name} is as expected`,
      async () => {
        const found = await cluster.client.resource(pods).get(name, { namespace: 'default' });
        if (until(found)) return found;
        throw new Error(JSON.stringify(found.status));
      },
      waitMs,
    );

  /** Creates a pod that uses all memory of the node, except for the last bytes. */
  async function fill(name: string): Promise<void> {
    const path = `/api/v1/nodes/${small}/proxy/stats/summary`;
    const { node: usage } = await cluster.client.request<{ node: { memory: { availableBytes: number } } }>({
      method: 'GET',
      path,
    });
    const script = `const held = Buffer.alloc(${usage.memory.availableBytes - leftBytes}, 1); setInterval(() => held, 1e6)`;
    const container = { name: 'app', image: peerImage, imagePullPolicy: 'Never', command: ['node', '-e', script] };
    await create(peerPod({ name, node: small, spec: { containers: [container] } as Partial<Pod['spec']> }));
  }

  test('reports its own memory, not that of the machine', async () => {
    const { status } = await node(() => true);
    expect(status?.capacity?.['memory']).toBe('1Gi');
  });

  test('evicts the pod that fills the memory, rejects new pods meanwhile, and recovers', async () => {
    await create(peerPod({ name: 'quiet', node: small }));
    const before = await cluster.readyPod('default', 'quiet');
    await fill('filler');

    await node(({ spec, status }) => hasPressure(status) && isTainted(spec));
    const evicted = await pod('filler', ({ status }) => status?.phase === 'Failed');
    expect(evicted.status?.reason).toBe('Evicted');
    expect(evicted.status?.message).toMatch(
      /^The node was low on resource: memory\. Threshold quantity: 100Mi, available: \d+[KM]i\. Container app was using \d+[KM]i, request is 0, has larger consumption of memory\. $/,
    );

    const later = { nodeSelector: { 'kubernetes.io/hostname': small } };
    await create(peerPod({ name: 'later', spec: later }));
    await pod('later', ({ status }) =>
      status?.conditions?.some(
        ({ type, message }) => type === 'PodScheduled' && message?.includes('untolerated taint'),
      ),
    );
    await node(({ spec, status }) => !hasPressure(status) && !isTainted(spec));
    await cluster.readyPod('default', 'later');
    const after = await cluster.readyPod('default', 'quiet');
    expect(after.status?.containerStatuses?.[0]).toMatchObject({
      containerID: before.status?.containerStatuses?.[0]?.containerID,
      restartCount: 0,
    });
  });
});

function hasPressure(status: Node['status']): boolean {
  return status?.conditions?.find(({ type }) => type === 'MemoryPressure')?.status === 'True';
}

function isTainted({ taints }: Node['spec']): boolean {
  return (
    taints?.some(({ key, effect }) => key === 'node.kubernetes.io/memory-pressure' && effect === 'NoSchedule') === true
  );
}

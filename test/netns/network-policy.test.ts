import { execFileSync } from 'node:child_process';
import type { NetworkPolicy, Pod } from '@wherry/api';
import {
  toPolicyPod,
  type PolicyView,
  createModelBuilder,
  Proxier,
  type ProxyConfig,
  trimPodForPolicies,
} from '@wherry/kube-proxy';
import { Iptables } from '@wherry/node-iptables';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Connection, isConnectionAllowed } from '../../apps/kube-proxy/src/testing/policy-oracle.ts';
import { type NodePlace, NodesNetwork, type PodPlace } from './kube-proxy/nodes.ts';
import { policyCases } from './kube-proxy/policy-cases.ts';

/**
 * Nine pods in three namespaces on three nodes. Their connections are compared with the documented meaning of the
 * policies.
 */
const namespaceLabels = { x: { ns: 'x' }, y: { ns: 'y' }, z: { ns: 'z' } };

/**
 * Time limits for connections. Blocked packets are dropped, so only allowed connections need a long time limit on a
 * busy machine.
 */
const closedMs = 700;
const openMs = 15_000;

/** Each namespace has a pod on every node: x/a, y/b and z/c on the first, x/b, y/c and z/a on the second, and so on. */
function podObject(place: PodPlace, index: number): Pod {
  const namespace = 'xyz'[index % 3] as string;
  const name = 'abc'[(index + Math.floor(index / 3)) % 3] as string;
  const web = name === 'b' ? 81 : 80;
  return {
    metadata: { namespace, name, labels: { pod: name } },
    spec: {
      nodeName: place.node,
      containers: [{ name: 'c', ports: [{ name: 'web', containerPort: web, protocol: 'TCP' }] }],
    },
    status: { phase: 'Running', podIP: place.address, podIPs: [{ ip: place.address }] },
  };
}

describe('NetworkPolicies between the pods of three nodes', () => {
  const tag = `kpn${process.pid % 10_000}`;
  let network: NodesNetwork;
  let pods: readonly Pod[];
  let syncs: readonly ((full: boolean) => Promise<unknown>)[];
  let policies: readonly NetworkPolicy[] = [];
  let known: readonly Pod[];

  const view = (node: NodePlace): PolicyView => ({
    policies,
    pods: known.flatMap((pod) => toPolicyPod(trimPodForPolicies(pod)) ?? []),
    namespaceLabels: new Map(Object.entries(namespaceLabels)),
    podCidr: node.podCidr,
  });
  const apply = async (some: readonly NetworkPolicy[]): Promise<void> => {
    policies = some;
    await Promise.all(syncs.map((sync) => sync(false)));
  };
  const place = (address: string): PodPlace => network.pods.find((pod) => pod.address === address) as PodPlace;
  // For two minutes, the kernel lets through what has the ports of an earlier, allowed exchange. None is used twice.
  let udpPort = 1_024;
  const connects = async ({ source, destination, protocol, port }: Connection, timeoutMs: number): Promise<boolean> => {
    const client = source === '192.168.78.9' ? network.outside : place(source).host;
    // UDP datagrams may be lost, for example while the kernel resolves the address of a neighbour.
    const attempts = protocol === 'UDP' ? 4 : 1;
    for (let attempt = 0; attempt < attempts; attempt++) {
      try {
        if (protocol === 'TCP') await client.ask('tcp', destination, port, timeoutMs);
        else await client.ask('udp', destination, port, timeoutMs / attempts, udpPort++);
        return true;
      } catch (error) {
        if ((error as Error).message !== 'timeout') throw error;
      }
    }
    return false;
  };

  beforeAll(async () => {
    network = new NodesNetwork(tag);
    pods = network.pods.map(podObject);
    known = pods;
    syncs = await Promise.all(
      network.nodes.map(async (node) => {
        const prefix = ['ip', 'netns', 'exec', node.netns];
        const iptables = await Iptables.open({ prefix });
        const config: ProxyConfig = {
          nodeName: node.name,
          clusterCidr: '10.244.0.0/16',
          masqueradeAll: false,
          masqueradeMark: 0x4000,
          localhostNodePorts: true,
        };
        const [proxier, buildModel] = [new Proxier(iptables), createModelBuilder(config)];
        return (full: boolean) => proxier.sync(buildModel([], { policies: view(node) }), full);
      }),
    );
    await Promise.all(syncs.map((sync) => sync(true)));
    for (const { host, address } of network.pods) {
      await host.serve('tcp', 80, address);
      await host.serve('tcp', 81, address);
      await host.serve('udp', 81, address);
    }
  });
  afterAll(async () => {
    await network?.[Symbol.asyncDispose]();
  });

  test.each(policyCases)('$name', async ({ policies: some }) => {
    await apply(some);
    const sources = [...network.pods.map(({ address }) => address), '192.168.78.9'];
    const doors = [
      { protocol: 'TCP', port: 80 },
      { protocol: 'TCP', port: 81 },
      { protocol: 'UDP', port: 81 },
    ] as const;
    const connections = sources.flatMap((source) =>
      network.pods.flatMap(({ address }) =>
        doors.map((door): Connection => ({ source, destination: address, ...door })),
      ),
    );
    const expected = connections.map((connection) =>
      isConnectionAllowed({ policies: some, pods, namespaceLabels }, connection),
    );
    const seen = await Promise.all(connections.map((one, index) => connects(one, expected[index] ? openMs : closedMs)));
    const wrong = connections.filter((_, index) => seen[index] !== expected[index]);
    expect(wrong.map((one) => `${one.source} -> ${one.destination} ${one.protocol} ${one.port}`)).toEqual([]);
    expect(expected.includes(false)).toBe(some.length > 0);
  });

  test('never block connections from the node of a pod', async () => {
    await apply(policyCases.find(({ name }) => name === 'both directions are denied')?.policies ?? []);
    const { netns } = network.nodes[0] as NodePlace;
    const script = "require('net').connect(80,'10.244.1.11').on('data',(d)=>{process.stdout.write(d);process.exit()})";
    const answer = execFileSync('ip', ['netns', 'exec', netns, process.execPath, '-e', script], {
      encoding: 'utf8',
      timeout: 20_000,
    });
    expect(answer).toBe('10.244.1.11 10.244.1.1');
  });

  test('block a new pod until it is known, and then allow what the policies permit', async () => {
    const first = { source: '10.244.2.12', destination: '10.244.1.12', protocol: 'TCP', port: 80 } as const;
    const out = { ...first, source: first.destination, destination: first.source };
    // The policy is in another namespace than the pod. The pod must be blocked anyway, because its namespace is not
    // known yet.
    const elsewhere = policyCases[1]?.policies ?? [];
    known = pods.filter((pod) => pod.status?.podIP !== first.destination);
    await apply(elsewhere);
    expect(await connects(first, closedMs)).toBe(false);
    expect(await connects(out, closedMs)).toBe(false);
    known = pods;
    await apply(elsewhere);
    expect(await connects(first, openMs)).toBe(true);
    expect(await connects(out, openMs)).toBe(true);
  });

  test('leave no rules behind after they are deleted', async () => {
    await apply([]);
    for (const { netns } of network.nodes) {
      expect(
        execFileSync('ip', ['netns', 'exec', netns, 'iptables-save', '-t', 'mangle'], { encoding: 'utf8' }),
      ).not.toContain('KUBE-N');
    }
  });
});

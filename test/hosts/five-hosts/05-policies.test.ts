// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { networkPolicies, pods, type NetworkPolicy, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import { type Agent, type Peer, peerPod, type PeerPod } from '../../harness/hosts/peers.ts';
import type { Order } from '../../harness/network/peer.ts';
import { eventually } from '../../harness/wait.ts';
import { policyCases } from './policy-cases.ts';
import { isLetThrough, type Namespaces, type Party } from './policy-verdict.ts';
import { Space } from '../../harness/hosts/space.ts';

/** Nine pods in three namespaces on two nodes, and a machine outside. Each pod connects to all others. */
const prefix = 'policy-';
const spaces: Namespaces = Object.fromEntries(['x', 'y', 'z'].map((name) => [`${prefix}${name}`, { ns: name }]));
const doors = [
  { protocol: 'TCP', port: 80 },
  { protocol: 'TCP', port: 81 },
  { protocol: 'UDP', port: 81 },
] as const;
/** Time limit for connections that must be blocked. Their packets are dropped without a reply. */
const closedMs = 600;
/**
 * Time limit for connections that must be allowed. It is longer than the first retransmission, because the policies may
 * have changed just before.
 */
const openMs = 2_500;

let cluster: Cluster;
let opened: Space[] = [];
let outside: Agent;
let parties: Map<string, { party: Party; peer: Peer | undefined }>;

beforeAll(async () => {
  cluster = await sharedCluster();
  const { client, workers } = cluster;
  outside = await cluster.agent(cluster.hosts.outside);
  for (const door of doors) await serveOutside(door);
  opened = await Promise.all(Object.entries(spaces).map(([name, labels]) => Space.open(cluster, name, labels)));
  const wanted = Object.keys(spaces).flatMap((namespace, row) =>
    ['a', 'b', 'c'].map((name, column) => policyPod(namespace, name, workers[(row + column) % workers.length]!.name)),
  );
  for (const pod of wanted) await eventually('it is created', async () => client.resource(pods).create(peerPod(pod)));
  const found = (await Promise.all(Object.keys(spaces).map((namespace) => cluster.ready(namespace, 'pod', 3)))).flat();
  parties = new Map();
  for (const pod of found) parties.set(nameOf(pod), { party: partyOf(pod), peer: await cluster.peer(pod) });
  parties.set('outside', { party: { address: cluster.hosts.outside.address, ports: {} }, peer: undefined });
});
afterAll(async () => {
  await Promise.all(opened.map((space) => space[Symbol.asyncDispose]()));
  await cluster?.[Symbol.asyncDispose]();
});

async function serveOutside({ protocol, port }: (typeof doors)[number]): Promise<void> {
  await outside.one({ do: 'serve', protocol: protocol === 'TCP' ? 'tcp' : 'udp', port });
}

function policyPod(namespace: string, name: string, node: string): PeerPod {
  const web = name === 'b' ? 81 : 80;
  const pod: PeerPod = {
    name,
    namespace,
    node,
    labels: { pod: name, ...(name === 'a' && { tier: 'front' }) },
    serve: doors.map(({ protocol, port }) => `${protocol.toLowerCase()}:${port}`),
  };
  const { spec } = peerPod(pod);
  const containers = spec.containers.map((container) => ({
    ...container,
    ports: [{ name: 'web', containerPort: web, protocol: 'TCP' as const }],
  }));
  return { ...pod, spec: { containers } };
}

const nameOf = ({ metadata }: Pod): string => `${metadata.namespace?.slice(prefix.length)}/${metadata.name}`;

function partyOf({ metadata, spec, status }: Pod): Party {
  const ports = spec.containers.flatMap((container) => container.ports ?? []);
  return {
    pod: { namespace: metadata.namespace as string, labels: metadata.labels ?? {} },
    address: status?.podIP as string,
    ports: Object.fromEntries(
      ports.map(({ name, protocol, containerPort }) => [name, { protocol: protocol ?? 'TCP', port: containerPort }]),
    ),
  };
}

/**
 * Connects from every pod to every port of all others at the same time. Returns the successful connections, as "from ->
 * to protocol port".
 */
async function letThrough(expected: ReadonlySet<string>): Promise<Set<string>> {
  const rows = [...parties].flatMap(([from, { peer }]) => (peer === undefined ? [] : [{ from, peer }]));
  const results = await Promise.all(
    rows.map(async ({ from, peer }) => {
      const asked = [...parties].flatMap(([to, { party }]) => doors.map((door) => ({ to, party, ...door })));
      const orders = asked.map(({ to, party, protocol, port }): Order => {
        const timeoutMs = expected.has(line(from, to, protocol, port)) ? openMs : closedMs;
        return { do: 'ask', protocol: protocol === 'TCP' ? 'tcp' : 'udp', host: party.address, port, timeoutMs };
      });
      const outcomes = await peer.do(orders);
      return asked.flatMap(({ to, protocol, port }, index) =>
        'reply' in outcomes[index]! ? [line(from, to, protocol, port)] : [],
      );
    }),
  );
  return new Set(results.flat());
}

function line(from: string, to: string, protocol: string, port: number): string {
  return `${from} -> ${to} ${protocol} ${port}`;
}

function verdicts(policies: readonly NetworkPolicy[]): Set<string> {
  const allowed = new Set<string>();
  for (const [from, { party, peer }] of parties)
    for (const [to, other] of parties)
      for (const door of doors)
        if (peer !== undefined && isLetThrough(policies, spaces, { from: party, to: other.party, ...door }))
          allowed.add(line(from, to, door.protocol, door.port));
  return allowed;
}

async function apply(policies: readonly NetworkPolicy[]): Promise<void> {
  const { client } = cluster;
  const resource = client.resource(networkPolicies);
  for (const namespace of Object.keys(spaces)) {
    const wanted = policies.filter(({ metadata }) => metadata.namespace === namespace);
    const { items } = await resource.list({ namespace });
    for (const { metadata } of items) await resource.delete(metadata.name as string, { namespace });
    for (const policy of wanted) await resource.create(policy);
  }
}

/** Waits until exactly the expected connections succeed. */
async function settlesAs(expected: ReadonlySet<string>): Promise<void> {
  await eventually('exactly the expected connections succeed', async () => {
    const seen = await letThrough(expected);
    const wrong = [
      ...[...expected].filter((one) => !seen.has(one)).map((one) => `blocked: ${one}`),
      ...[...seen].filter((one) => !expected.has(one)).map((one) => `allowed: ${one}`),
    ];
    expect(wrong).toEqual([]);
  });
}

test('allow all connections if there are none', async () => {
  const everything = verdicts([]);
  expect(everything.size).toBe(9 * 10 * doors.length);
  await settlesAs(everything);
});

let before: ReadonlySet<string> = new Set();
test.each(policyCases)('$name', async ({ policies }) => {
  const addressOf = (who: string): string => parties.get(who)!.party.address;
  const wanted = policies(addressOf).map(({ metadata, spec }) => ({
    metadata: { ...metadata, namespace: `${prefix}${metadata.namespace}` },
    spec,
  }));
  const expected = verdicts(wanted);
  // If the expected result were the same as before, this test would not prove that the policies have an effect.
  expect(expected).not.toEqual(before);
  before = expected;
  await apply(wanted);
  await settlesAs(expected);
});

test('allow all connections again after they are deleted', async () => {
  await apply([]);
  await settlesAs(verdicts([]));
});

test('block a new pod from its first moment', async () => {
  const { client, workers } = cluster;
  const closed = { podSelector: {}, policyTypes: ['Ingress', 'Egress'] };
  const namespace = `${prefix}x`;
  await apply([{ metadata: { name: 'closed', namespace }, spec: closed }]);
  const asked = parties.get('y/b')!.party.address;
  const asker = parties.get('y/a')!.peer as Peer;
  // The pods in z show that the target can be reached as soon as their nodes know them.
  const late = [namespace, `${prefix}z`].flatMap((space) =>
    workers.map(({ name }) => ({
      namespace: space,
      name: `late-${name}`,
      node: name,
      serve: [`first:${asked}:80`, 'tcp:80'],
    })),
  );
  for (const pod of late) await client.resource(pods).create(peerPod(pod));
  for (const { namespace: space, name } of late) {
    const address = await eventually(`${name} has an address`, async () => {
      return (await client.resource(pods).get(name, { namespace: space })).status?.podIP ?? false;
    });
    if (space === namespace) await expect(asker.ask('tcp', address, 80, 2_000)).rejects.toThrow('timeout');
    await cluster.readyPod(space, name);
    const log = await cluster.first.kubectl(['logs', '-n', space, name]);
    expect(log).toMatch(space === namespace ? /^first: 0 of 15/ : /^first: [1-9]\d* of 15/);
  }
});

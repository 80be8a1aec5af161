import { pods, services, type Pod, type Service } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import type { Agent, Peer } from '../../harness/hosts/peers.ts';
import { Space } from '../../harness/hosts/space.ts';
import { eventually } from '../../harness/wait.ts';

/** Services with a server on each of the two workers, and clients in pods, on hosts and outside of the cluster. */
let cluster: Cluster;
let space: Space;
let outside: Agent;
let found: Map<string, { pod: Pod; peer: Peer }>;
const web = { app: 'web' };
const tcp = { name: 'tcp', port: 80, protocol: 'TCP' } as const;
const udp = { name: 'udp', port: 81, protocol: 'UDP' } as const;
const servers = ['server-1', 'server-2'] as const;
beforeAll(async () => {
  cluster = await sharedCluster();
  outside = await cluster.agent(cluster.hosts.outside);
  space = await Space.open(cluster, 'services');
  const [one, two] = cluster.workers.map(({ name }) => name);
  const server = { labels: web, serve: ['tcp:80', 'udp:81'] };
  found = await space.peers([
    { name: servers[0], node: one, ...server },
    { name: servers[1], node: two, ...server },
    { name: 'client-1', node: one },
    { name: 'client-2', node: two },
  ]);
});
afterAll(async () => {
  await space?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

const peer = (name: string): Peer => found.get(name)!.peer;
const addressOf = (name: string): string => found.get(name)!.pod.status?.podIP as string;
const service = (name: string, spec: Partial<Service['spec']>): Promise<Service> =>
  space.service(name, { selector: web, ports: [tcp, udp], ...spec });
const nodePort = ({ spec }: Service, name = 'tcp'): number =>
  spec.ports?.find((port) => port.name === name)?.nodePort as number;

const patienceMs = 500;
/**
 * Connects until all named servers have answered, and returns the client addresses that they saw. Fails if another
 * server answers.
 */
async function seenBy(
  names: readonly string[],
  who: Peer,
  [protocol, host, port]: ['tcp' | 'udp', string, number],
): Promise<Set<string>> {
  const clients = new Map<string, string>();
  await eventually(
    `${who.name} is answered by ${names.join(' and ')}`,
    async () => {
      const [server = '', client = ''] = (await who.ask(protocol, host, port, patienceMs)).split(' ');
      if (!names.includes(server)) throw new Error(`${server} answers`);
      clients.set(server, client);
      return clients.size === names.length;
    },
    20_000,
  );
  return new Set(clients.values());
}

/** Waits until no server answers any more. */
async function silent(who: Peer, host: string, port: number): Promise<void> {
  await eventually(
    `${who.name} is not answered`,
    async () => {
      const outcomes = await who.do(
        Array.from({ length: 4 }, () => ({ do: 'ask', protocol: 'tcp', host, port, timeoutMs: patienceMs }) as const),
      );
      return outcomes.every((outcome) => 'error' in outcome);
    },
    20_000,
  );
}

describe('a Service with an address in the cluster', () => {
  test('is reachable from pods on every node, which keep their addresses, and from every host', async () => {
    const { spec } = await service('inside', {});
    const address = spec.clusterIP as string;
    for (const [protocol, port] of [
      ['tcp', 80],
      ['udp', 81],
    ] as const) {
      for (const client of ['client-1', 'client-2'])
        expect(await seenBy(servers, peer(client), [protocol, address, port])).toEqual(new Set([addressOf(client)]));
      for (const host of cluster.hosts.all) await seenBy(servers, await cluster.agent(host), [protocol, address, port]);
    }
  });

  test('connects a pod with itself', async () => {
    const { spec } = await service('itself', {});
    await seenBy(servers, peer('server-1'), ['tcp', spec.clusterIP as string, 80]);
  });

  test('uses only endpoints on the same node with internalTrafficPolicy Local', async () => {
    const { spec } = await service('near', { internalTrafficPolicy: 'Local' });
    const address = spec.clusterIP as string;
    await seenBy(['server-1'], peer('client-1'), ['tcp', address, 80]);
    await seenBy(['server-2'], peer('client-2'), ['tcp', address, 80]);
    await silent(await cluster.agent(cluster.first), address, 80);
  });

  test('sends a UDP client to another endpoint when its endpoint is deleted', async () => {
    const [, worker] = cluster.workers;
    await space.peers([{ name: 'goes', node: worker!.name, labels: { app: 'flow' }, serve: ['udp:81'] }]);
    const { spec } = await space.service('flow', { selector: { app: 'flow' }, ports: [udp] });
    const ask = (): Promise<string> =>
      peer('client-1').one({
        do: 'ask',
        protocol: 'udp',
        host: spec.clusterIP as string,
        port: 81,
        sourcePort: 40_000,
        timeoutMs: patienceMs,
      });
    await eventually('the first pod answers', async () => (await ask()).startsWith('goes '));
    await space.peers([{ name: 'comes', node: worker!.name, labels: { app: 'flow' }, serve: ['udp:81'] }]);
    await cluster.client.resource(pods).delete('goes', { namespace: space.name });
    await eventually('the other pod answers the same flow', async () => (await ask()).startsWith('comes '));
  });
});

describe('a NodePort', () => {
  test('answers on every node, with or without a local endpoint', async () => {
    const made = await service('everywhere', { type: 'NodePort' });
    for (const host of cluster.hosts.all) {
      await seenBy(servers, outside, ['tcp', host.address, nodePort(made)]);
      await seenBy(servers, outside, ['udp', host.address, nodePort(made, 'udp')]);
      await seenBy(servers, peer('client-1'), ['tcp', host.address, nodePort(made)]);
      await seenBy(servers, await cluster.agent(host), ['tcp', host.address, nodePort(made)]);
    }
  });

  test('keeps the address of the client with externalTrafficPolicy Local, and has a health check for load balancers', async () => {
    const made = await service('kept', { type: 'LoadBalancer', externalTrafficPolicy: 'Local' });
    const port = nodePort(made);
    const { healthCheckNodePort } = made.spec;
    for (const [index, worker] of cluster.workers.entries()) {
      expect(await seenBy([servers[index]!], outside, ['tcp', worker.address, port])).toEqual(
        new Set([cluster.hosts.outside.address]),
      );
    }
    for (const host of cluster.controlPlanes) await silent(outside, host.address, port);
    const health = async (host: Host): Promise<string> =>
      (await outside.http(`http://${host.address}:${healthCheckNodePort}/healthz`)).slice(0, 3);
    for (const host of cluster.workers) await eventually('200', async () => (await health(host)) === '200');
    for (const host of cluster.controlPlanes) await eventually('503', async () => (await health(host)) === '503');
  });
});

describe('an address that a router sends to the nodes', () => {
  /** Adds a route to the address, as the router of a network would have it. */
  const route = (address: string, via: Host): Promise<string> =>
    cluster.hosts.outside.ok(['ip', 'route', 'replace', `${address}/32`, 'via', via.address]);

  test('works on every node if it is one of the externalIPs', async () => {
    const address = '203.0.113.7';
    await service('external', { externalIPs: [address] });
    for (const host of [cluster.first, cluster.workers[0]!]) {
      await route(address, host);
      await seenBy(servers, outside, ['tcp', address, 80]);
    }
    await seenBy(servers, peer('client-1'), ['tcp', address, 80]);
  });

  test('works for the clients in loadBalancerSourceRanges if it is in the status of a load balancer', async () => {
    const address = '203.0.113.8';
    const resource = cluster.client.resource(services);
    const how = { namespace: space.name, type: 'merge' } as const;
    await service('balanced', {
      type: 'LoadBalancer',
      // The add-on load-balancer would replace the status.
      loadBalancerClass: 'example.com/router',
      loadBalancerSourceRanges: [`${cluster.hosts.outside.address}/32`],
    });
    await resource.patch(
      'balanced',
      { status: { loadBalancer: { ingress: [{ ip: address }] } } },
      { ...how, subresource: 'status' },
    );
    for (const host of [cluster.first, cluster.workers[1]!]) {
      await route(address, host);
      await seenBy(servers, outside, ['tcp', address, 80]);
    }
    await resource.patch('balanced', { spec: { loadBalancerSourceRanges: ['192.0.2.0/24'] } }, how);
    await silent(outside, address, 80);
  });
});

describe('the DNS name of a Service', () => {
  const resolve = async (type: 'A' | 'SRV' | 'CNAME', name: string): Promise<unknown[]> =>
    JSON.parse(await peer('client-1').one({ do: 'resolve', type, name })) as unknown[];

  test('returns the addresses of all pods if the Service is headless', async () => {
    await service('headless', { clusterIP: 'None' });
    const name = 'headless.services.svc.cluster.local';
    const addresses = new Set(servers.map(addressOf));
    await eventually('both', async () => {
      expect(new Set(await resolve('A', name))).toEqual(addresses);
    });
    const records = (await resolve('SRV', `_tcp._tcp.${name}`)) as { name: string; port: number }[];
    expect(records.map(({ port }) => port)).toEqual([80, 80]);
    const targets = await Promise.all(records.map((record) => resolve('A', record.name)));
    expect(new Set(targets.flat())).toEqual(addresses);
  });

  test('with the hostname of a pod in front returns the address of this pod', async () => {
    const named = { name: 'named', node: cluster.workers[0]!.name, labels: { app: 'named' } };
    await space.service('family', { clusterIP: 'None', selector: named.labels, ports: [tcp] });
    const member = await space.peers([{ ...named, spec: { hostname: 'anna', subdomain: 'family' } }]);
    const address = member.get('named')!.pod.status?.podIP;
    await eventually('anna', async () => {
      expect(await resolve('A', 'anna.family.services.svc.cluster.local')).toEqual([address]);
    });
  });

  test('leads to another name if the Service is an ExternalName', async () => {
    await space.service('elsewhere', { type: 'ExternalName', externalName: 'headless.services.svc.cluster.local' });
    await eventually('it leads there', async () => {
      expect(await resolve('CNAME', 'elsewhere.services.svc.cluster.local')).toEqual([
        'headless.services.svc.cluster.local',
      ]);
    });
    expect(servers.map(addressOf)).toContain(await peer('client-2').one({ do: 'lookup', name: 'elsewhere' }));
  });
});

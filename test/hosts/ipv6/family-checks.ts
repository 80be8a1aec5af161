import { configMaps, nodes, type Pod, services } from '@wherry/api';
import { familyOf, joinHostPort } from '@wherry/basics';
import { expect } from 'vitest';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { controlPort, type Peer, peerSpec } from '../../harness/hosts/peers.ts';
import { Space } from '../../harness/hosts/space.ts';
import { eventually } from '../../harness/wait.ts';

const excluded = 'node.kubernetes.io/exclude-from-external-load-balancers';
const ports = [
  { name: 'tcp', port: 80, protocol: 'TCP' },
  { name: 'udp', port: 81, protocol: 'UDP' },
];

/** One pod on each of three hosts, and the checks that dual stack and IPv6 only share. Each check covers all families. */
export class FamilyChecks {
  readonly #cluster: Cluster;
  readonly #space: Space;
  readonly #members: readonly { pod: Pod; peer: Peer }[];
  readonly #clusterIps: readonly string[];

  private constructor(space: Space, members: { pod: Pod; peer: Peer }[], clusterIps: readonly string[]) {
    this.#cluster = space.cluster;
    this.#space = space;
    this.#members = members;
    this.#clusterIps = clusterIps;
  }

  /** The pods are named after their hosts. The Service `web` leads to that of host1. */
  static async deploy(cluster: Cluster): Promise<FamilyChecks> {
    const space = await Space.open(cluster, 'families');
    const env = [{ name: 'LISTEN', value: '::' }];
    const spec = { containers: peerSpec(['tcp:80', 'udp:81']).containers.map((container) => ({ ...container, env })) };
    const members = await space.peers(cluster.hosts.all.map(({ name }) => ({ name, node: name, spec })));
    const web = await space.service('web', { ipFamilyPolicy: 'PreferDualStack', selector: { app: 'host1' }, ports });
    return new FamilyChecks(space, [...members.values()], web.spec.clusterIPs ?? []);
  }

  async checkAddresses(): Promise<void> {
    const { all, fabric } = this.#cluster.hosts;
    for (const host of all) {
      const { spec } = await this.#cluster.client.resource(nodes).get(host.name);
      expect(await this.nodeAddresses(host)).toEqual(fabric.families.map((family) => host.addressOf(family)));
      expect(spec.podCIDRs?.map(familyOf)).toEqual(fabric.families);
    }
    for (const { pod } of this.#members) expect(addressesOf(pod).map(familyOf)).toEqual(fabric.families);
    expect(this.#clusterIps.map(familyOf)).toEqual(fabric.families);
  }

  async nodeAddresses({ name }: Host): Promise<string[]> {
    const { status } = await this.#cluster.client.resource(nodes).get(name);
    return (status?.addresses ?? []).filter(({ type }) => type === 'InternalIP').map(({ address }) => address);
  }

  /** Each pod reaches the others, which see its own address, and the Service. */
  async checkTraffic(): Promise<void> {
    for (const from of this.#members) {
      for (const to of this.#members.filter((other) => other !== from))
        for (const [index, address] of addressesOf(to.pod).entries())
          expect(await answerOf(from.peer, 'tcp', address)).toBe(`${to.peer.name} ${addressesOf(from.pod)[index]}`);
      for (const address of this.#clusterIps)
        for (const protocol of ['tcp', 'udp'] as const)
          expect(await answerOf(from.peer, protocol, address)).toMatch(/^host1 /);
    }
  }

  async checkDns(): Promise<void> {
    const name = `web.${this.#space.name}.svc.cluster.local`;
    for (const { peer } of this.#members)
      for (const address of this.#clusterIps) {
        const resolve = (type: 'A' | 'AAAA' | 'PTR', query: string): Promise<unknown> =>
          eventually(
            `${peer.name} resolves ${query}`,
            async () => JSON.parse(await peer.one({ do: 'resolve', type, name: query })) ?? false,
          );
        expect(await resolve(familyOf(address) === 4 ? 'A' : 'AAAA', name)).toEqual([address]);
        expect(await resolve('PTR', address)).toEqual([name]);
      }
  }

  async checkLogsAndExec(): Promise<void> {
    const { first, hosts } = this.#cluster;
    for (const { name } of hosts.all) {
      expect(await first.kubectl(['logs', '-n', this.#space.name, name])).toBe('serving\n');
      const command = ['cat', '/proc/sys/kernel/hostname'];
      expect(await first.kubectl(['exec', '-n', this.#space.name, name, '--', ...command])).toBe(`${name}\n`);
    }
  }

  /** Only host3 may announce the addresses at first. Then host2 may too, and host3 is disconnected for a while. */
  async checkMovingLoadBalancer(): Promise<void> {
    const { client, hosts } = this.#cluster;
    const second = this.#cluster.host('host2');
    const third = this.#cluster.host('host3');
    const exclude = (name: string, value: string | null): Promise<unknown> =>
      client.resource(nodes).patch(name, { metadata: { labels: { [excluded]: value } } }, { type: 'merge' });
    for (const name of ['host1', 'host2']) await exclude(name, '');
    const addresses = await this.#createLoadBalancer();
    const outside = await this.#cluster.agent(hosts.outside);
    const expectAt = async (holder: Host): Promise<void> => {
      for (const address of addresses) {
        await eventually(`${holder.name} has ${address}`, async () =>
          (await holder.ok(['ip', 'address', 'show', 'to', address])).includes(address),
        );
        const url = `http://${joinHostPort(address, controlPort)}/`;
        expect(await eventually(`${url} answers`, () => outside.http(url, 2_000))).toMatch(/^200 host1 /);
      }
    };
    await expectAt(third);
    await exclude(second.name, null);
    await third.cutOff();
    try {
      await expectAt(second);
    } finally {
      await third.restore();
    }
  }

  async #createLoadBalancer(): Promise<string[]> {
    const { client, hosts } = this.#cluster;
    const { fabric } = hosts;
    const pool = fabric.families.map((family) => `${fabric.address(240, family)}-${fabric.address(241, family)}`);
    await client
      .resource(configMaps)
      .create({ metadata: { name: 'load-balancer', namespace: 'kube-system' }, data: { addresses: pool.join(',') } });
    await this.#space.service('public', {
      type: 'LoadBalancer',
      ipFamilyPolicy: 'PreferDualStack',
      selector: { app: 'host1' },
      ports: [{ port: controlPort, protocol: 'TCP' }],
    });
    const read = async (): Promise<string[] | false> => {
      const { status } = await client.resource(services).get('public', { namespace: this.#space.name });
      const found = (status?.loadBalancer?.ingress ?? []).map(({ ip = '' }) => ip);
      return found.length === fabric.families.length && found.every((ip) => /[.:]24[01]$/.test(ip)) && found;
    };
    return await eventually('the Service has an address of the pool for each family', read);
  }
}

/** Runs `doctor`, which must find no failure, and returns the names of the checks that have passed. */
export async function passedChecks(host: Host): Promise<string[]> {
  const output = await eventually(`doctor passes on ${host.name}`, () => host.wherryOk(['doctor']));
  return [...output.matchAll(/^(\S.*?) +ok /gm)].map(([, check = '']) => check);
}

function addressesOf({ status }: Pod): string[] {
  return (status?.podIPs ?? []).map(({ ip }) => ip);
}

function answerOf(from: Peer, protocol: 'tcp' | 'udp', address: string): Promise<string> {
  const port = protocol === 'tcp' ? 80 : 81;
  return eventually(`${from.name} reaches ${address} by ${protocol}`, () => from.ask(protocol, address, port, 2_000));
}

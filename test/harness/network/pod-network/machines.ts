import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { familyOf, joinHostPort } from '@wherry/basics';
import { nodes } from '@wherry/api';
import type { ClientConfig } from '@wherry/client';
import { startTestApiserver, type TestApiserver } from '../../control-plane/cluster-fixture.ts';
import { until } from '../../wait.ts';
import { TestNode, type TestPod } from './node.ts';

const execute = promisify(execFile);

/**
 * Machines on two networks, and an apiserver in this process that all of them can reach. Machine N is
 * 192.168.<segment>.N with pods in 10.244.N.0/24. The far segment has the next number, and is behind a router. This
 * process has the address .254. In IPv6, machine N is fd00:<segment>::N with pods in fd00:244:N::/64.
 */
export class Machines implements AsyncDisposable {
  readonly api: TestApiserver;
  readonly nodes: TestNode[] = [];
  readonly #tag: string;
  readonly #near: string;
  readonly #far: string;
  readonly #dir: string;
  readonly #names: string[] = [];

  private constructor(tag: string, segment: number, dir: string, api: TestApiserver) {
    this.#tag = tag;
    this.#near = `192.168.${segment}`;
    this.#far = `192.168.${segment + 1}`;
    this.#dir = dir;
    this.api = api;
  }

  static async open(tag: string, segment = 79): Promise<Machines> {
    const dir = await mkdtemp(join(tmpdir(), 'pod-network-'));
    const api = await startTestApiserver({ bindAddress: '::' });
    const machines = new Machines(tag, segment, dir, api);
    try {
      await machines.#fabric();
    } catch (error) {
      await machines[Symbol.asyncDispose]();
      throw error;
    }
    return machines;
  }

  /** Returns the configuration for a client on one of the machines. */
  async config(user = 'admin', groups = ['system:masters']): Promise<ClientConfig> {
    const config = await this.api.configFor(user, groups);
    const hasIpv4 = this.nodes.every(({ addresses }) => addresses.map(familyOf).includes(4));
    const server = joinHostPort(hasIpv4 ? `${this.#near}.254` : toIpv6(`${this.#near}.254`), this.api.server.port);
    return { ...config, servers: [`https://${server}`], tlsServerName: 'localhost' };
  }

  /** Adds a machine and its Node object. */
  async add(number: number, segment: 'near' | 'far' = 'near', families: readonly (4 | 6)[] = [4]): Promise<TestNode> {
    const name = `node${number}`;
    const netns = await this.#netns(name);
    const net = segment === 'near' ? this.#near : this.#far;
    const bridge = segment === 'near' ? 'br0' : 'br1';
    const fabric = this.#name('fabric');
    await ip(`link add eth0 netns ${netns} type veth peer name veth${number} netns ${fabric}`);
    await ip(`-n ${fabric} link set veth${number} master ${bridge} up`);
    await ip(`-n ${netns} link set eth0 up`);
    const addresses = families.map((family) => (family === 4 ? `${net}.${number}` : toIpv6(`${net}.${number}`)));
    for (const address of addresses) {
      const isIpv4 = familyOf(address) === 4;
      await ip(`-n ${netns} addr add ${address}/${isIpv4 ? '24' : '64 nodad'} dev eth0`);
      await ip(`-n ${netns} route add default via ${isIpv4 ? `${net}.253` : toIpv6(`${net}.253`)}`);
    }
    const podCidrs = families.map((family) => (family === 4 ? `10.244.${number}.0/24` : `fd00:244:${number}::/64`));
    const node = await TestNode.open(name, netns, addresses, podCidrs, join(this.#dir, name));
    this.nodes.push(node);
    await this.register(node);
    return node;
  }

  async register({ name, podCidr, podCidrs, addresses }: TestNode): Promise<void> {
    const api = this.api.client.resource(nodes);
    await api.create({ metadata: { name }, spec: { podCIDR: podCidr, podCIDRs: [...podCidrs] } });
    const status = { addresses: addresses.map((address) => ({ type: 'InternalIP', address })) };
    await api.patch(name, { status }, { type: 'merge', subresource: 'status' });
  }

  async unregister({ name }: TestNode): Promise<void> {
    await this.api.client.resource(nodes).delete(name);
  }

  /** Resolves when one pod can reach the other in each family, and the other sees its address. */
  async connected(from: TestPod, to: TestPod): Promise<void> {
    for (const [index, address] of to.addresses.entries())
      await until(
        () => from.place.tcp(address, { timeoutMs: 1_000 }),
        (seen) => seen === `${from.addresses[index]} 10`,
      );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.nodes) await node[Symbol.asyncDispose]();
    for (const name of this.#names) await ip(`netns del ${name}`);
    await this.api.close();
    await rm(this.#dir, { recursive: true, force: true });
  }

  async #fabric(): Promise<void> {
    const fabric = await this.#netns('fabric');
    for (const [bridge, address] of [
      ['br0', `${this.#near}.253`],
      ['br1', `${this.#far}.253`],
    ] as const) {
      await ip(`-n ${fabric} link add ${bridge} type bridge`);
      await ip(`-n ${fabric} addr add ${address}/24 dev ${bridge}`);
      await ip(`-n ${fabric} addr add ${toIpv6(address)}/64 dev ${bridge} nodad`);
      await ip(`-n ${fabric} link set ${bridge} up`);
    }
    await execute('nsenter', [
      `--net=/run/netns/${fabric}`,
      'sysctl',
      '-qw',
      'net.ipv4.ip_forward=1',
      'net.ipv6.conf.all.forwarding=1',
    ]);
    const outer = `${this.#tag.slice(0, 14)}r`;
    await ip(`link add ${outer} type veth peer name root netns ${fabric}`);
    await ip(`-n ${fabric} link set root master br0 up`);
    await ip(`addr add ${this.#near}.254/24 dev ${outer}`);
    await ip(`addr add ${toIpv6(`${this.#near}.254`)}/64 dev ${outer} nodad`);
    await ip(`link set ${outer} up`);
    await ip(`route add ${this.#far}.0/24 via ${this.#near}.253 dev ${outer}`);
    await ip(`route add ${toIpv6(`${this.#far}.0`)}/64 via ${toIpv6(`${this.#near}.253`)} dev ${outer}`);
  }

  async #netns(role: string): Promise<string> {
    const name = this.#name(role);
    await ip(`netns add ${name}`);
    this.#names.push(name);
    await ip(`-n ${name} link set lo up`);
    return name;
  }

  #name(role: string): string {
    return `${this.#tag}-${role}`;
  }
}

/** Converts 192.168.79.1 to fd00:79::1. */
function toIpv6(address: string): string {
  return address.replace(/^192\.168\.(\d+)\./, 'fd00:$1::');
}

export async function ip(command: string): Promise<string> {
  return (await execute('ip', command.split(' '))).stdout;
}

import { join } from 'node:path';
import { type Node, nodes } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { joinHostPort } from '@wherry/basics';
import type { ClientConfig, ResourceClient } from '@wherry/client';
import type { NetworkCondition } from '../../../apps/kubelet/src/network/bridge/between-nodes/network-condition.ts';
import { startTestApiserver, type TestApiserver } from '../control-plane/cluster-fixture.ts';
import type { Daemon } from '../daemon.ts';
import { ok } from '../run.ts';
import { eventually, until } from '../wait.ts';
import { Fabric, type Family } from './fabric.ts';
import { Machine } from './machine.ts';
import type { NodeOrder, NodeProcessOptions } from './node-process.ts';
import { newPath, post } from './peer-client.ts';

/** `address` is the first of the addresses. */
export type TestPod = Machine & { readonly address: string; readonly addresses: readonly string[] };

/**
 * Nodes on a Fabric, and an apiserver in this process. The pods of node N are in 10.244.N.0/24 and fd00:244:N::/64. All
 * nodes and pods have `counting` servers on port 80.
 */
export class PodNetwork implements AsyncDisposable {
  api!: TestApiserver;
  readonly parts: AsyncDisposableStack = new AsyncDisposableStack();
  readonly fabric: Fabric;

  constructor(families: readonly Family[] = [4], run = 79) {
    this.fabric = this.parts.adopt(new Fabric(run, families), (fabric) => fabric.destroy());
  }

  async start(): Promise<void> {
    await this.fabric.create();
    this.api = this.parts.adopt(await startTestApiserver({ bindAddress: '::' }), (api) => api.close());
  }

  get nodes(): ResourceClient<Node> {
    return this.api.client.resource(nodes);
  }

  /** Returns the configuration for a client on one of the nodes. */
  async config(user = 'admin', groups = ['system:masters']): Promise<ClientConfig> {
    const servers = [`https://${joinHostPort(this.fabric.address(254), this.api.server.port)}`];
    return { ...(await this.api.configFor(user, groups)), servers, tlsServerName: 'localhost' };
  }

  /** Adds a machine and its Node object. One node can be `far`: on the network with the next number, behind a router. */
  async add(number: number, segment: 'near' | 'far' | 'nat' = 'near'): Promise<TestNode> {
    const { families, run } = this.fabric;
    await this.fabric.add(number);
    const host = await this.openMachine(`node${number}`, this.fabric.enter(number));
    const lan = segment === 'near' ? this.fabric : new Fabric(run + 1);
    if (segment === 'far') await this.#moveBehindRouter(host, number, lan);
    const addresses =
      segment === 'nat'
        ? await this.fabric.moveBehindNat(number)
        : families.map((family) => lan.address(number, family));
    const podCidrs = families.map((family) => (family === 4 ? `10.244.${number}.0/24` : `fd00:244:${number}::/64`));
    const node = this.parts.adopt(new TestNode(this, host, addresses, podCidrs), (added) => added.kill());
    await node.register();
    return node;
  }

  async openMachine(name: string, enter?: string[]): Promise<Machine> {
    const machine = this.parts.use(await Machine.open(name, enter));
    for (const protocol of ['tcp', 'udp'] as const)
      await machine.one({ do: 'serve', protocol, port: 80, kind: 'counting' });
    return machine;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.parts.disposeAsync();
  }

  /** The switch is the router. */
  async #moveBehindRouter(host: Machine, number: number, far: Fabric): Promise<void> {
    const near = this.fabric;
    await near.disconnect(number);
    for (const family of near.families) {
      const address = far.address(number, family);
      const gateway = far.gateway(family);
      const prefix = family === 4 ? '24' : '64 nodad';
      await ok('env', [...near.enterSwitch, ...`ip address add dev v${number} ${gateway}/${prefix}`.split(' ')]);
      await ok('ip', ['route', 'add', address, 'via', near.gateway(family)]);
      host.ip(
        `address delete dev eth0 ${near.address(number, family)}/${prefix}`,
        `address add dev eth0 ${address}/${prefix}`,
        `route replace default via ${gateway}`,
      );
    }
  }
}

/** A machine that runs the network code of a kubelet. */
export class TestNode {
  readonly host: Machine;
  readonly podCidrs: readonly string[];
  addresses: readonly string[];
  readonly #network: PodNetwork;
  readonly dir: string = newPath('network', 'd');
  #socket = '';
  #daemon: Daemon | undefined;

  constructor(network: PodNetwork, host: Machine, addresses: readonly string[], podCidrs: readonly string[]) {
    this.#network = network;
    this.host = host;
    this.addresses = addresses;
    this.podCidrs = podCidrs;
  }

  get address(): string {
    return this.addresses[0]!;
  }

  /** The log of the network code since its last start. */
  get log(): string {
    return this.#daemon!.log();
  }

  async register(): Promise<void> {
    await this.#network.nodes.create({
      metadata: { name: this.host.name },
      spec: { podCIDR: this.podCidrs[0], podCIDRs: [...this.podCidrs] },
      status: { addresses: this.addresses.map((address) => ({ type: 'InternalIP', address })) },
    });
  }

  async joinWireguard(moreLabels: Record<string, string> = {}): Promise<void> {
    const labels = { [wireguard.memberLabel]: 'true', ...moreLabels };
    await this.#network.nodes.patch(this.host.name, { metadata: { labels } }, { type: 'merge' });
    // This ends wireguard-go, which would keep the namespace.
    this.#network.parts.defer(async () => {
      await this.kill();
      if (this.host.ip('link show').includes(wireguard.device)) this.host.ip(`link delete ${wireguard.device}`);
    });
  }

  /** Starts or restarts the network code. Resolves when the bridge and the device exist. */
  async start(more: Partial<NodeProcessOptions> = {}): Promise<void> {
    await this.kill();
    const { host, addresses, podCidrs } = this;
    this.#socket = newPath('network', 'sock');
    const own = { nodeName: host.name, addresses, podCidrs, dir: this.dir, socket: this.#socket };
    const options = { ...own, config: await this.#network.config(), backend: 'vxlan', rules: 'iptables', ...more };
    const program = join(import.meta.dirname, 'node-process.ts');
    // The socket of wireguard-go has the same path on all machines.
    const ownRun = `mkdir -p ${this.dir}/run /run/wireguard && mount --bind ${this.dir}/run /run/wireguard && exec "$@"`;
    const prefix = options.backend === 'wireguard' ? ['unshare', '--mount', 'sh', '-c', ownRun, 'sh'] : [];
    const daemon = host.startDaemon('network', [...prefix, process.execPath, program, JSON.stringify(options)]);
    this.#daemon = daemon;
    await eventually('the network code starts', () => !daemon.isRunning || this.log.includes('accepting orders'));
    if (!daemon.isRunning) throw new Error(this.log);
  }

  /** Kills the network code. Devices and routes stay. */
  async kill(): Promise<void> {
    await this.#daemon?.kill();
  }

  async pod(uid: string): Promise<TestPod> {
    const machine = await this.#network.openMachine(`pod-${uid}`);
    // Docker does this in a sandbox without a network.
    machine.sysctl('ipv6.conf.all.disable_ipv6=1');
    const addresses = (await this.order({ op: 'setUp', uid, pid: machine.pid })) as string[];
    return Object.assign(machine, { address: addresses[0]!, addresses });
  }

  async condition(): Promise<NetworkCondition | null> {
    return (await this.order({ op: 'condition' })) as NetworkCondition | null;
  }

  order(order: NodeOrder): Promise<unknown> {
    return post(this.#socket, order);
  }

  /** Returns the routes of the network code, without trailing spaces. */
  routes(): string[] {
    return this.host.ip('route show proto 201').match(/\S.*\S/g) ?? [];
  }
}

/** Resolves when one pod can reach the other in each family, and the other sees its address. */
export async function reaches(from: TestPod, to: Pick<TestPod, 'addresses'>): Promise<void> {
  for (const [index, address] of to.addresses.entries())
    await until(
      () => from.tcp(address, { timeoutMs: 1_000 }),
      (seen) => seen === `${from.addresses[index]} 10`,
    );
}

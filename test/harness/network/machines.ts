import { type AddressPlan, addressPlans, lanNumber, podCidr } from './addresses.ts';
import { Fabric } from './fabric.ts';
import { Machine } from './machine.ts';

export const nodeNames = ['node1', 'node2'] as const;
/** The first digit is the number of the pod's node. */
export const podNames = ['pod11', 'pod12', 'pod13', 'pod21', 'pod22', 'pod23'] as const;
export type NodeName = (typeof nodeNames)[number];
export type PodName = (typeof podNames)[number];
export type MachineName = NodeName | PodName | 'outside';

/** Addresses work at once, rejections have no rate limit, and no redirect changes the way of later packets. */
const steadySettings = [
  'ipv4.icmp_ratemask=0',
  'ipv6.icmp.ratelimit=0',
  'ipv4.conf.all.send_redirects=0',
  ...['default', 'eth0'].flatMap((link) => [
    `ipv4.conf.${link}.send_redirects=0`,
    `ipv6.conf.${link}.accept_dad=0`,
    `ipv6.conf.${link}.accept_redirects=0`,
  ]),
];

export function nodeOf(pod: PodName): NodeName {
  return `node${pod[3]}` as NodeName;
}

export function numberOf(name: MachineName): number {
  return name === 'outside' ? 9 : Number(name.replace(/\D/g, ''));
}

/** Returns the address of a machine on its interface eth0. */
export function addressOf(name: MachineName, plan: AddressPlan): string {
  return name.startsWith('pod') ? plan.pod(Number(name[3]), numberOf(name)) : plan.lan(numberOf(name));
}

/**
 * Pods, their nodes and a machine outside, without a kubelet. Each node has its pods on a bridge, and a route to the pods
 * of the other node. The machine outside sends traffic for Services to the first node. The default is:
 *
 * pod11 10.244.1.11, pod12 10.244.1.12 -- 10.244.1.1 node1 198.19.78.1 -- 198.19.78.9 outside
 */
export class Machines implements AsyncDisposable {
  readonly fabric: Fabric;
  readonly nodes: readonly NodeName[];
  readonly #pods: readonly PodName[];
  readonly #plans: readonly AddressPlan[];
  readonly #machines = new Map<MachineName, Machine>();
  readonly #names = new Map<string, MachineName>();

  constructor(plans: readonly AddressPlan[] = [addressPlans[4]], pods: readonly PodName[] = ['pod11', 'pod12']) {
    const families = plans.map(({ family }) => family);
    this.fabric = new Fabric(lanNumber, families);
    this.nodes = [...new Set(pods.map(nodeOf))];
    this.#pods = pods;
    this.#plans = plans;
  }

  async start(): Promise<void> {
    await this.fabric.create();
    await Promise.all(['outside' as const, ...this.nodes].map((name) => this.#addHost(name)));
    await Promise.all(this.#pods.map((name) => this.#addPod(name)));
    for (const plan of this.#plans) {
      for (const name of this.#machines.keys()) this.#names.set(addressOf(name, plan), name);
      for (const name of this.nodes) this.#names.set(plan.pod(numberOf(name), 1), name);
    }
  }

  readonly get = (name: MachineName): Machine => this.#machines.get(name)!;

  get all(): readonly Machine[] {
    return [...this.#machines.values()];
  }

  /** Returns the name of the machine with this address, or the address if it is unknown. */
  nameAt(address: string): string {
    return this.#names.get(address) ?? address;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map((machine) => machine[Symbol.asyncDispose]()));
    await this.fabric.destroy();
  }

  async #addHost(name: NodeName | 'outside'): Promise<void> {
    const number = numberOf(name);
    await this.fabric.add(number);
    const host = await Machine.open(name, this.fabric.enter(number));
    this.#machines.set(name, host);
    host.sysctl(...steadySettings);
    if (name !== 'outside') host.ip(`link add cbr0 address 02:00:00:00:00:0${number} up type bridge`);
    for (const plan of this.#plans) {
      for (const node of this.nodes)
        if (node !== name) host.ip(`route add ${podCidr(plan, numberOf(node))} via ${addressOf(node, plan)}`);
      if (name === 'outside') {
        host.ip(...[plan.serviceCidr, plan.routedCidr].map((cidr) => `route add ${cidr} via ${plan.lan(1)}`));
      } else {
        host.ip(`address add ${plan.pod(number, 1)}/${plan.prefix} dev cbr0`);
        // The machine outside drops stray packets, which the switch would reject.
        host.ip(`route replace ${plan.everything} via ${addressOf('outside', plan)}`);
      }
    }
  }

  async #addPod(name: PodName): Promise<void> {
    const pod = await Machine.open(name);
    this.#machines.set(name, pod);
    this.get(nodeOf(name)).ip(
      `link add ${name} master cbr0 up type veth peer name eth0 netns ${pod.pid}`,
      `link set ${name} type bridge_slave hairpin on`,
    );
    pod.sysctl(...steadySettings);
    const addresses = this.#plans.flatMap((plan) => [
      `address add ${addressOf(name, plan)}/${plan.prefix} dev eth0`,
      `route add ${plan.everything} via ${plan.pod(numberOf(nodeOf(name)), 1)}`,
    ]);
    pod.ip('link set lo up', 'link set eth0 up', ...addresses);
  }
}

import { execFileSync } from 'node:child_process';
import { Host } from '../../harness/network/kube-proxy/network.ts';
import { type AddressPlan, podCidr } from './addresses.ts';

export const nodeNames = ['node1', 'node2'] as const;
/** The first digit is the number of the pod's node. */
export const podNames = ['pod11', 'pod12', 'pod13', 'pod21', 'pod22', 'pod23'] as const;
export type NodeName = (typeof nodeNames)[number];
export type PodName = (typeof podNames)[number];
export type MachineName = NodeName | PodName | 'outside';

const machineNames: readonly MachineName[] = ['outside', ...nodeNames, ...podNames];
const outsideNumber = 9;

export function nodeOf(pod: PodName): NodeName {
  return `node${pod[3]}` as NodeName;
}

/** Returns the address of a machine on its interface eth0. */
export function addressOf(name: MachineName, plan: AddressPlan): string {
  if (name === 'outside') return plan.lan(outsideNumber);
  return name.startsWith('node') ? plan.lan(numberOf(name)) : plan.pod(Number(name[3]), numberOf(name));
}

export function numberOf(name: MachineName): number {
  return Number(name.replace(/\D/g, ''));
}

/**
 * Two nodes and a machine outside on one network. Each node has three pods on a bridge, and a route to the pods of the
 * other node. The machine outside sends traffic for Services to the first node.
 */
export class Machines implements AsyncDisposable {
  readonly #hosts: ReadonlyMap<MachineName, Host>;
  readonly #names = new Map<string, MachineName>();

  constructor(tag: string, plans: readonly AddressPlan[]) {
    const netns = (name: MachineName): string => `${tag}-${name}`;
    execFileSync('ip', ['-batch', '-'], { input: machineNames.map((name) => `netns add ${netns(name)}\n`).join('') });
    this.#hosts = new Map(machineNames.map((name) => [name, new Host(netns(name))]));
    for (const name of machineNames) {
      const settings = plans.flatMap(({ family }) => sysctls(family, name.startsWith('node')));
      this.get(name).run(
        'sh',
        '-ec',
        settings.map(([path, value]) => `echo ${value} > /proc/sys/net/${path}`).join(';'),
      );
    }
    for (const name of machineNames) {
      const commands = [...linkCommands(name, netns), ...plans.flatMap((plan) => addressCommands(name, plan))];
      execFileSync('ip', ['-n', netns(name), '-batch', '-'], { input: `${commands.join('\n')}\n` });
    }
    for (const plan of plans) {
      for (const name of machineNames) this.#names.set(addressOf(name, plan), name);
      for (const name of nodeNames) this.#names.set(plan.pod(numberOf(name), 1), name);
    }
  }

  get(name: MachineName): Host {
    return this.#hosts.get(name) as Host;
  }

  get all(): readonly Host[] {
    return [...this.#hosts.values()];
  }

  /** Returns the name of the machine with this address, or the address if it is unknown. */
  nameAt(address: string): string {
    return this.#names.get(address) ?? address;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const host of this.all) await host[Symbol.asyncDispose]();
  }
}

/** Addresses work at once, rejections have no rate limit, and no redirect changes the way of later packets. */
function sysctls(family: 4 | 6, isNode: boolean): [path: string, value: number][] {
  const all: [string, number][] =
    family === 4
      ? [
          ['ipv4/icmp_ratemask', 0],
          ['ipv4/conf/all/send_redirects', 0],
          ['ipv4/conf/default/send_redirects', 0],
        ]
      : [
          ['ipv6/icmp/ratelimit', 0],
          ['ipv6/conf/default/accept_dad', 0],
          ['ipv6/conf/default/accept_redirects', 0],
        ];
  if (!isNode) return all;
  // A kubelet sets these on a real node.
  return family === 4
    ? [...all, ['ipv4/ip_forward', 1], ['bridge/bridge-nf-call-iptables', 1]]
    : [...all, ['ipv6/conf/all/forwarding', 1], ['bridge/bridge-nf-call-ip6tables', 1]];
}

/** The interface eth0 of the machine outside is the switch of the local network. */
function linkCommands(name: MachineName, netns: (name: MachineName) => string): string[] {
  const up = ['link set lo up', 'link set eth0 up'];
  if (name.startsWith('pod')) return up;
  const bridge = name === 'outside' ? 'eth0' : 'cbr0';
  const attached = name === 'outside' ? nodeNames : podNames.filter((pod) => nodeOf(pod) === name);
  return [
    `link add ${bridge} address 02:00:00:00:00:0${numberOf(name)} type bridge`,
    `link set ${bridge} up`,
    ...attached.flatMap((other) => [
      `link add ${other} type veth peer name eth0 netns ${netns(other)}`,
      `link set ${other} master ${bridge} up`,
      ...(name === 'outside' ? [] : [`link set ${other} type bridge_slave hairpin on`]),
    ]),
    ...up,
  ];
}

function addressCommands(name: MachineName, plan: AddressPlan): string[] {
  const own = `address add ${addressOf(name, plan)}/${plan.prefix} dev eth0`;
  if (name.startsWith('pod')) return [own, `route add ${plan.everything} via ${plan.pod(Number(name[3]), 1)}`];
  const toPods = nodeNames
    .filter((node) => node !== name)
    .map((node) => `route add ${podCidr(plan, numberOf(node))} via ${addressOf(node, plan)}`);
  if (name === 'outside')
    return [
      own,
      ...toPods,
      ...[plan.serviceCidr, plan.routedCidr].map((cidr) => `route add ${cidr} via ${plan.lan(1)}`),
    ];
  return [
    own,
    ...toPods,
    `address add ${plan.pod(numberOf(name), 1)}/${plan.prefix} dev cbr0`,
    `route add ${plan.everything} via ${plan.lan(outsideNumber)}`,
  ];
}

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Cidr, runProgram } from '@wherry/basics';
import type { Iptables } from '@wherry/node-iptables';
import type { Logger } from '../../logger.ts';
import type { HostPort } from '../../pod/settings/host-ports.ts';
import { type PodNetwork, type RunningSandbox, type SandboxKey, sandboxKeyText } from '../network.ts';
import { AddressAllocator } from './address-allocator.ts';
import { writeCniConfiguration } from './cni-configuration.ts';
import { runIpBatch } from './ip-commands.ts';
import { mustParsePodRange, gatewayOf, macFromIp } from './pod-range.ts';
import { bridgeName, podNetworkRules, syncRules, type NodeNetworkBackend, type PortMapping } from './rules.ts';
import { enableForwarding, setSysctl } from './sysctl.ts';

export interface BridgeOptions {
  /** Directory for the records of the pods' addresses. */
  readonly dir: string;
  readonly podCidr: string;
  readonly clusterCidr: string;
  /** Returns the MTU for new network interfaces. Existing interfaces keep theirs. */
  readonly mtu: () => number;
  /** How pods on other nodes are reached. */
  readonly nodeNetwork: NodeNetworkBackend;
  /** Defined if the runtime connects the sandboxes. The network then writes a CNI configuration for the bridge. */
  readonly runtimeCni?: { configFolder(): string; problem(): string | undefined } | undefined;
  readonly iptables: Iptables;
  readonly log: Logger;
}

/**
 * Connects the pods of this node to a bridge with veth pairs. The bridge has the first address of the node's pod CIDR
 * range.
 */
export class BridgeNetwork implements PodNetwork {
  readonly #options: BridgeOptions;
  readonly #cidr: Cidr;
  readonly #addresses: AddressAllocator;
  /** Host ports by sandbox. */
  readonly #ports = new Map<string, { readonly sandbox: SandboxKey; readonly mappings: readonly PortMapping[] }>();
  #syncing: Promise<void> = Promise.resolve();
  /** Sandboxes with a network interface. After a reboot, sandboxes have recorded addresses but no interfaces. */
  readonly #connected = new Set<string>();

  /** Whether the rules are those of an earlier kubelet, which also forward the host ports of pods not yet known. */
  #hasInheritedRules = false;

  private constructor(options: BridgeOptions, addresses: AddressAllocator) {
    this.#options = options;
    this.#cidr = mustParsePodRange(options.podCidr);
    this.#addresses = addresses;
    for (const key of addresses.holders())
      if (linkExists(hostInterfaceName(key))) this.#connected.add(sandboxKeyText(key));
  }

  /** Reads the recorded addresses, and creates missing parts of the network. */
  static async open(options: BridgeOptions): Promise<BridgeNetwork> {
    const network = new BridgeNetwork(options, await AddressAllocator.open(join(options.dir, 'addresses')));
    await network.ensure();
    return network;
  }

  /** Opens the network for static pods, before the other pods are known. It changes nothing if the bridge exists. */
  static async resume(options: BridgeOptions): Promise<BridgeNetwork> {
    if (!linkExists(bridgeName)) return BridgeNetwork.open(options);
    const network = new BridgeNetwork(options, await AddressAllocator.open(join(options.dir, 'addresses')));
    network.#hasInheritedRules = true;
    return network;
  }

  get podCidr(): string {
    return this.#options.podCidr;
  }

  get problem(): string | undefined {
    return this.#options.runtimeCni?.problem();
  }

  /** Removes the bridge's address, because the node has got another range. */
  async abandonRange(): Promise<void> {
    if (linkExists(bridgeName)) await runIpBatch([`addr flush dev ${bridgeName} scope global`]);
  }

  /** Creates the bridge, and sets its sysctls and iptables rules, if anything is missing. */
  async ensure(): Promise<void> {
    const { mtu, log, runtimeCni, podCidr, dir } = this.#options;
    const gateway = gatewayOf(this.#cidr);
    // The bridge gets a fixed MAC address. Otherwise it would use the address of one of its interfaces, and change it
    // when that pod ends.
    const lines = linkExists(bridgeName) ? [] : [`link add ${bridgeName} address ${macFromIp(gateway)} type bridge`];
    const address = `addr replace ${gateway}/${this.#cidr.prefix} dev ${bridgeName}`;
    await runIpBatch([...lines, address, `link set ${bridgeName} mtu ${mtu()} up`]);
    await enableForwarding(log);
    // route_localnet makes host ports available on 127.0.0.1.
    await setSysctl(`net/ipv4/conf/${bridgeName}/route_localnet`, '1', log);
    if (runtimeCni) await writeCniConfiguration(runtimeCni.configFolder(), { podCidr, mtu: mtu(), dir });
    this.#hasInheritedRules = false;
    await this.#syncRules();
  }

  /** Writes the iptables rules. Only one sync runs at a time, because each reads the current rules first. */
  #syncRules(): Promise<void> {
    if (this.#hasInheritedRules) return Promise.resolve();
    const { iptables, podCidr, clusterCidr, nodeNetwork } = this.#options;
    const ports = () => [...this.#ports.values()].flatMap(({ mappings }) => mappings);
    const sync = (): Promise<void> => syncRules(iptables, podNetworkRules(podCidr, clusterCidr, nodeNetwork, ports()));
    this.#syncing = this.#syncing.then(sync, sync);
    return this.#syncing;
  }

  async expose(sandbox: SandboxKey, address: string, ports: readonly HostPort[]): Promise<void> {
    const key = sandboxKeyText(sandbox);
    if (ports.length === 0 || this.#ports.has(key)) return;
    this.#ports.set(key, { sandbox, mappings: ports.map((port) => ({ ...port, address })) });
    await this.#syncRules();
  }

  async reserve(sandbox: SandboxKey): Promise<string | undefined> {
    return this.#options.runtimeCni ? undefined : this.#addresses.reserve(sandbox, this.#cidr);
  }

  async setUp(sandbox: SandboxKey, { pid }: Pick<RunningSandbox, 'pid'>): Promise<void> {
    const address = await this.reserve(sandbox);
    if (address !== undefined) await this.#connect(sandbox, address, pid);
    this.#hasInheritedRules = false;
  }

  async #connect(sandbox: SandboxKey, address: string, pid: number): Promise<void> {
    const link = hostInterfaceName(sandbox);
    const mtu = this.#options.mtu();
    // The MAC address is derived from the IP address, so neighbour caches stay correct when the IP address is reused.
    const mac = macFromIp(address);
    await runIpBatch([
      ...(linkExists(link) ? [`link del ${link}`] : []),
      `link add ${link} mtu ${mtu} type veth peer name eth0 address ${mac} mtu ${mtu} netns ${pid}`,
      `link set ${link} master ${bridgeName} up`,
      `link set ${link} type bridge_slave hairpin on`,
    ]);
    const inside = [
      'link set lo up',
      `addr add ${address}/${this.#cidr.prefix} dev eth0`,
      'link set eth0 up',
      `route add default via ${gatewayOf(this.#cidr)}`,
    ];
    await runIpBatch(inside, pid);
    this.#connected.add(sandboxKeyText(sandbox));
  }

  async tearDown(sandbox: SandboxKey): Promise<void> {
    const link = hostInterfaceName(sandbox);
    this.#connected.delete(sandboxKeyText(sandbox));
    // The kernel deletes the interface together with the pod's network namespace, possibly at the same time.
    if (linkExists(link)) {
      await runProgram('ip', ['link', 'del', link]).catch((error: unknown) => {
        if (linkExists(link)) throw error;
      });
    }
    if (this.#ports.delete(sandboxKeyText(sandbox))) await this.#syncRules();
    await this.#addresses.release(sandbox);
  }

  address(podUid: string, attempt: number): string | undefined {
    return this.#connected.has(sandboxKeyText({ podUid, attempt })) ? this.#addresses.find(podUid, attempt) : undefined;
  }

  holders(): SandboxKey[] {
    return [...this.#addresses.holders(), ...[...this.#ports.values()].map(({ sandbox }) => sandbox)];
  }
}

/** Returns the name of a sandbox's network interface on the host, which can have at most 15 characters. */
export function hostInterfaceName(sandbox: SandboxKey): string {
  return `wh${createHash('sha256').update(sandboxKeyText(sandbox)).digest('hex').slice(0, 12)}`;
}

/** Reports whether a network interface exists. It reads /proc, because /sys may belong to another network namespace. */
function linkExists(name: string): boolean {
  return readFileSync('/proc/net/dev', 'utf8')
    .split('\n')
    .some((line) => line.trimStart().startsWith(`${name}:`));
}

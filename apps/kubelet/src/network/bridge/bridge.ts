import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { type Cidr, cidrContains, familyOf, mustParseIp, runProgram } from '@wherry/basics';
import type { PluginResult } from '@wherry/cni';
import type { Logger } from '../../logger.ts';
import type { HostPort } from '../../pod/settings/host-ports.ts';
import { type ExistingSandbox, readSandboxAddresses } from '../existing-sandboxes.ts';
import { type PodNetwork, type RunningSandbox, type SandboxKey, sandboxKeyText } from '../network.ts';
import { AddressAllocator } from './address-allocator.ts';
import type { ChainedPlugins } from './chained-plugins.ts';
import { builtInNetwork, restoreHostLocal, writeCniConfiguration } from './cni-configuration.ts';
import { addressArguments, runIpBatch, runIpBatchInside } from './ip-commands.ts';
import { isLinkConfigured, linkExists } from './link-state.ts';
import type { NodeNetworkBackend } from './network-settings.ts';
import { podNetworkNames } from './pod-network-names.ts';
import { gatewayOf, macFromIp, mustParsePodRange, type PodRange } from './pod-range.ts';
import { podNetworkRules, type PortMapping, type RuleWriter } from './rules/pod-rules.ts';
import { enableForwarding, ipv6Sysctls, setSysctl } from './sysctl.ts';

const bridgeName = podNetworkNames.bridge;

/**
 * Docker switches IPv6 off in a sandbox without a network. With ndisc_notify, a pod announces its MAC address, which
 * for a reused IPv6 address can differ from the one in its neighbours' caches.
 */
const sandboxIpv6Sysctls = [
  ['net/ipv6/conf/lo/disable_ipv6', '0'],
  ['net/ipv6/conf/eth0/ndisc_notify', '1'],
  ...ipv6Sysctls('eth0'),
] as const;

export interface BridgeOptions {
  /** Directory for the records of the pods' addresses. */
  readonly dir: string;
  /** One for each family. */
  readonly ranges: readonly PodRange[];
  /** Returns the MTU for new network interfaces. Existing interfaces keep theirs. */
  readonly mtu: () => number;
  /** How pods on other nodes are reached. */
  readonly nodeNetwork: NodeNetworkBackend;
  /** Defined if the runtime connects the sandboxes. The network then writes a CNI configuration for the bridge. */
  readonly runtimeCni?: { configFolder(): string; problem(): string | undefined } | undefined;
  /** Defined if the kubelet connects the sandboxes. */
  readonly chain?: ChainedPlugins | undefined;
  readonly rules: RuleWriter;
  readonly log: Logger;
  existingSandboxes(): Promise<readonly ExistingSandbox[]>;
}

/**
 * Connects the pods of this node to a bridge with veth pairs. The bridge has the first address of each of the node's pod
 * CIDR ranges.
 */
export class BridgeNetwork implements PodNetwork {
  readonly #options: BridgeOptions;
  /** IPv4 comes first, because MAC addresses are derived from the first address. */
  readonly #cidrs: readonly Cidr[];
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
    this.#cidrs = this.podCidrs.map(mustParsePodRange).toSorted((a, b) => a.family - b.family);
    this.#addresses = addresses;
    for (const key of addresses.holders())
      if (isOnBridge(key) && !options.chain?.isIncomplete(key)) this.#connected.add(sandboxKeyText(key));
  }

  /** Reads the recorded addresses, and creates missing parts of the network. */
  static async open(options: BridgeOptions): Promise<BridgeNetwork> {
    const network = new BridgeNetwork(options, await openAddresses(options));
    await network.ensure();
    return network;
  }

  /** Opens the network for static pods, before the other pods are known. It changes nothing if the bridge exists. */
  static async resume(options: BridgeOptions): Promise<BridgeNetwork> {
    if (!linkExists(bridgeName)) return BridgeNetwork.open(options);
    const network = new BridgeNetwork(options, await openAddresses(options));
    network.#hasInheritedRules = true;
    return network;
  }

  get podCidrs(): string[] {
    return this.#options.ranges.map(({ podCidr }) => podCidr);
  }

  get problem(): string | undefined {
    return this.#options.runtimeCni?.problem();
  }

  /** Removes the bridge's address, because the node has got another range. */
  async abandonRange(): Promise<void> {
    if (linkExists(bridgeName)) await runIpBatch([`addr flush dev ${bridgeName} scope global`]);
  }

  /** Creates the bridge, and sets its sysctls and rules, if anything is missing. */
  async ensure(): Promise<void> {
    const { mtu, log, runtimeCni, chain, dir } = this.#options;
    const families = this.#cidrs.map(({ family }) => family);
    // The bridge gets a fixed MAC address. Otherwise it would use the address of one of its interfaces, and change it
    // when that pod ends.
    const mac = macFromIp(gatewayOf(this.#cidrs[0]!));
    if (!linkExists(bridgeName)) await runIpBatch([`link add ${bridgeName} address ${mac} type bridge`]);
    if (families.includes(6)) for (const sysctl of ipv6Sysctls(bridgeName)) await setSysctl(...sysctl, log);
    const gateways = this.#cidrs.map((cidr) => `${gatewayOf(cidr)}/${cidr.prefix}`);
    if (!isLinkConfigured(bridgeName, gateways, mtu())) {
      await runIpBatch([
        ...this.#cidrs.map((cidr) => `addr replace ${addressArguments(gatewayOf(cidr), cidr.prefix, bridgeName)}`),
        `link set ${bridgeName} mtu ${mtu()} up`,
      ]);
    }
    await enableForwarding(families, log);
    // route_localnet makes host ports available on 127.0.0.1.
    if (families.includes(4)) await setSysctl(`net/ipv4/conf/${bridgeName}/route_localnet`, '1', log);
    const folder = (runtimeCni ?? chain)?.configFolder();
    if (folder !== undefined) await writeCniConfiguration(folder, { podCidrs: this.podCidrs, mtu: mtu(), dir }, log);
    this.#hasInheritedRules = false;
    await this.#syncRules('write');
    await this.#syncRules('adaptHost');
  }

  /** Passes the rules to their writer. Only one sync runs at a time. */
  #syncRules(step: keyof RuleWriter): Promise<void> {
    if (this.#hasInheritedRules) return Promise.resolve();
    const { rules, ranges, nodeNetwork } = this.#options;
    const sync = (): Promise<void> => {
      const ports = [...this.#ports.values()].flatMap(({ mappings }) => mappings);
      return rules[step](ranges.map((range) => podNetworkRules(range, nodeNetwork, ports)));
    };
    this.#syncing = this.#syncing.then(sync, sync);
    return this.#syncing;
  }

  async expose(sandbox: SandboxKey, addresses: readonly string[], ports: readonly HostPort[]): Promise<void> {
    const key = sandboxKeyText(sandbox);
    if (ports.length === 0 || this.#ports.has(key)) return;
    const mappings = addresses.flatMap((address) => ports.map((port) => ({ ...port, address })));
    this.#ports.set(key, { sandbox, mappings });
    await this.#syncRules('write');
  }

  async reserve(sandbox: SandboxKey): Promise<readonly string[] | undefined> {
    return this.#options.runtimeCni ? undefined : this.#addresses.reserve(sandbox, this.#cidrs);
  }

  async setUp(sandbox: SandboxKey, running: RunningSandbox): Promise<void> {
    const addresses = await this.reserve(sandbox);
    if (addresses !== undefined) {
      const connect = (): Promise<PluginResult> => this.#connect(sandbox, addresses, running.pid);
      await (this.#options.chain?.add(sandbox, running, connect) ?? connect());
      this.#connected.add(sandboxKeyText(sandbox));
    }
    this.#hasInheritedRules = false;
  }

  /** Returns the result that the plugin `bridge` would return. */
  async #connect(sandbox: SandboxKey, addresses: readonly string[], pid: number) {
    const link = hostInterfaceName(sandbox);
    const mtu = this.#options.mtu();
    const addressIn = ({ family }: Cidr): string => addresses.find((address) => familyOf(address) === family)!;
    // The MAC address is derived from the IP address, so neighbour caches stay correct when the IP address is reused.
    const mac = macFromIp(addressIn(this.#cidrs[0]!));
    await runIpBatch([
      ...(linkExists(link) ? [`link del ${link}`] : []),
      `link add ${link} mtu ${mtu} type veth peer name eth0 address ${mac} mtu ${mtu} netns ${pid}`,
      `link set ${link} master ${bridgeName} up`,
      `link set ${link} type bridge_slave hairpin on`,
    ]);
    await runIpBatchInside(pid, this.#cidrs.some(({ family }) => family === 6) ? sandboxIpv6Sysctls : [], [
      'link set lo up',
      ...this.#cidrs.map((cidr) => `addr add ${addressArguments(addressIn(cidr), cidr.prefix, 'eth0')}`),
      'link set eth0 up',
      ...this.#cidrs.map((cidr) => `route add default via ${gatewayOf(cidr)}`),
    ]);
    return {
      cniVersion: builtInNetwork.cniVersion,
      interfaces: [{ name: bridgeName }, { name: link }, { name: 'eth0', mac, sandbox: `/proc/${pid}/ns/net` }],
      ips: this.#cidrs.map((cidr) => ({
        version: String(cidr.family),
        interface: 2,
        address: `${addressIn(cidr)}/${cidr.prefix}`,
        gateway: gatewayOf(cidr),
      })),
    };
  }

  async tearDown(sandbox: SandboxKey): Promise<void> {
    const link = hostInterfaceName(sandbox);
    this.#connected.delete(sandboxKeyText(sandbox));
    await this.#options.chain?.delete(sandbox);
    // The kernel deletes the interface together with the pod's network namespace, possibly at the same time.
    if (linkExists(link)) {
      await runProgram('ip', ['link', 'del', link]).catch((error: unknown) => {
        if (linkExists(link)) throw error;
      });
    }
    if (this.#ports.delete(sandboxKeyText(sandbox))) await this.#syncRules('write');
    await this.#addresses.release(sandbox);
  }

  addresses(sandbox: SandboxKey): readonly string[] {
    return this.#connected.has(sandboxKeyText(sandbox)) ? this.#addresses.find(sandbox) : [];
  }

  holders(): SandboxKey[] {
    return [...this.#addresses.holders(), ...[...this.#ports.values()].map(({ sandbox }) => sandbox)];
  }
}

/** Reads the records of addresses, and rebuilds those that running sandboxes lack, so that no other pod gets them. */
async function openAddresses(options: BridgeOptions): Promise<AddressAllocator> {
  const { dir, ranges, runtimeCni, log } = options;
  const addresses = await AddressAllocator.open(join(dir, 'addresses'), log);
  const sandboxes = await options.existingSandboxes();
  if (runtimeCni) await restoreHostLocal(dir, sandboxes, log);
  for (const sandbox of sandboxes) {
    if (addresses.find(sandbox.key).length >= ranges.length || !isOnBridge(sandbox.key)) continue;
    // A pod with NET_ADMIN can give itself any address, which must not reach its status.
    const isOfNode = (address: string) =>
      ranges.some(({ podCidr }) => cidrContains(mustParsePodRange(podCidr), mustParseIp(address)));
    for (const address of (await readSandboxAddresses(sandbox)).filter(isOfNode)) {
      if (await addresses.restore(sandbox.key, address))
        log.warn({ path: join(dir, 'addresses', address) }, 'address record rebuilt');
    }
  }
  return addresses;
}

/** Reports whether the kubelet has connected a sandbox to the bridge. */
export function isOnBridge(sandbox: SandboxKey): boolean {
  return linkExists(hostInterfaceName(sandbox));
}

/** Returns the name of a sandbox's network interface on the host, which can have at most 15 characters. */
export function hostInterfaceName(sandbox: SandboxKey): string {
  return `wh${createHash('sha256').update(sandboxKeyText(sandbox)).digest('hex').slice(0, 12)}`;
}

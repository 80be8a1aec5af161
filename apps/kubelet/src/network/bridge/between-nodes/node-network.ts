import { existsSync } from 'node:fs';
import type { Node } from '@wherry/api';
import { familyOf, pause } from '@wherry/basics';
import type { Logger } from '../../../logger.ts';
import { alignedDelayMs } from '../../../timers.ts';
import { runIpBatch } from '../ip-commands.ts';
import { podNetworkNames, vxlanOverhead, wireguardOverhead } from '../pod-network-names.ts';
import { minMtu, type NodeNetworkBackend } from '../network-settings.ts';
import type { PodRange } from '../pod-range.ts';
import { ipv6Sysctls, setSysctl } from '../sysctl.ts';
import { findUnderlay, type ObservedLink } from './kernel-state.ts';
import { applyNetworkChanges, readLinks, readRoutes, readKernelState } from './kernel.ts';
import { annotationChange, createNetworkAnnotations } from './network-annotations.ts';
import { computeNetworkChanges, type NetworkChanges } from './network-changes.ts';
import { computeNetworkCondition, type NetworkCondition } from './network-condition.ts';
import { planPodRoutes, tunnelAddressOf, vtepMacOf, type NetworkPlan, type NetworkProblem } from './network-plan.ts';
import { NetworkStateWatcher, readNetworkState } from './network-state-watcher.ts';
import { toPeer } from './peer.ts';
import { ensureRoutingRule } from './routing-rule.ts';
import { vxlanDeviceCommands } from './vxlan-device.ts';
import type { WireguardTunnel } from './wireguard-tunnel.ts';

export interface NodeNetworkOptions {
  readonly nodeName: string;
  /** The InternalIPs of this node. Except with the backend `none`, there is one for the family of each range. */
  readonly addresses: readonly string[];
  readonly backend: NodeNetworkBackend;
  /** One for each family. */
  readonly ranges: readonly PodRange[];
  /** MTU of the pods' interfaces and of the tunnel. 0 uses the largest MTU that the node's network device allows. */
  readonly mtu: number;
  /** Directory for the private key of WireGuard. */
  readonly dir: string;
  readonly log: Logger;
  /** Returns all nodes, or undefined until they are listed. */
  nodes(): readonly Node[] | undefined;
  /** Writes annotations of this node's Node object; null removes an annotation. */
  annotate(change: Readonly<Record<string, string | null>>): Promise<void>;
  /** Called when the condition NetworkUnavailable has changed. */
  changed(): void;
  /** Called once for each problem with the network between nodes. */
  problem(problem: NetworkProblem): void;
}

/** The pod network in one family. As in flannel, each family has its own routes and its own tunnel. */
interface FamilyNetwork extends PodRange {
  readonly family: 4 | 6;
  /** The node's address in this family, or else its primary one. */
  readonly address: string;
}

type Underlay = ReturnType<typeof findUnderlay>;

/** Interval between checks of the kernel's routes and devices, which other programs may change. */
const checkIntervalMs = 10_000;
/** Delay after the first failure. It doubles with each further failure, up to `checkIntervalMs`. */
const retryMs = 500;
/** MTU if the node's network device is not known. */
const defaultMtu = 1500;
const emptyPlan: NetworkPlan = { routes: [], neighbours: [], forwarding: [], problems: [] };

/**
 * Connects the pods of this node to the pods of other nodes. Each sync reads the Node objects and the kernel's network
 * state, and writes the differences.
 */
export class NodeNetwork {
  readonly #options: NodeNetworkOptions;
  readonly #families: readonly FamilyNetwork[];
  #wireguard: WireguardTunnel | undefined;
  #mtu = defaultMtu;
  #condition: NetworkCondition | undefined;
  #reportedProblems: ReadonlySet<string> = new Set();
  #failures = 0;
  /** Addresses of the node that a device has had. The address of a NAT is never among them. */
  readonly #seenAddresses = new Set<string>();
  /** The last error message about the routes of each family, which is logged only once. */
  readonly #lastRouteErrors = new Map<4 | 6, string | undefined>();
  readonly #kernelChanges: NetworkStateWatcher;
  #wake: () => void = () => undefined;
  #woken = false;

  private constructor(options: NodeNetworkOptions) {
    this.#options = options;
    this.#families = options.ranges.map((range) => {
      const family = familyOf(range.podCidr);
      const address = options.addresses.find((one) => familyOf(one) === family) ?? options.addresses[0]!;
      return { ...range, family, address };
    });
    const hasIpv6 = this.#families.some(({ family }) => family === 6);
    this.#kernelChanges = new NetworkStateWatcher(() => readNetworkState(hasIpv6));
  }

  /** Runs the first sync. If it fails, run() tries again. */
  static async open(options: NodeNetworkOptions): Promise<NodeNetwork> {
    const network = new NodeNetwork(options);
    if (options.backend === 'wireguard') {
      const { WireguardTunnel: Tunnel } = await import('./wireguard-tunnel.ts');
      network.#wireguard = new Tunnel(options);
    }
    await network.sync();
    return network;
  }

  /** MTU for the network interfaces of new pods. */
  get mtu(): number {
    return this.#mtu;
  }

  /**
   * The condition NetworkUnavailable. It is undefined until the first sync has determined it. With the backend `none`,
   * it is always undefined, because another program writes the condition.
   */
  get condition(): NetworkCondition | undefined {
    return this.#condition;
  }

  /** Starts the next sync at once, because a node was added, changed or deleted. */
  wake(): void {
    this.#woken = true;
    this.#wake();
  }

  /** Called if the kubelet has no permission to list nodes. Existing routes stay, because they may still be correct. */
  listingForbidden(error: unknown): void {
    this.#options.log.warn({ err: error }, 'nodes not read');
    if (this.#options.nodes() !== undefined) return;
    const message = `this node may not list nodes (${text(error)}): bind the ClusterRole wherry:pod-network to the group system:nodes`;
    this.#setCondition({ status: 'True', reason: 'NodesNotReadable', message });
  }

  async run(signal: AbortSignal): Promise<void> {
    await Promise.all([this.#keepSynced(signal), this.#wireguard?.watch(() => this.wake(), signal)]);
  }

  async #keepSynced(signal: AbortSignal): Promise<void> {
    let done = false;
    while (!signal.aborted) {
      const isDue = this.#woken || !done;
      this.#woken = false;
      // Changes that the last sync made are detected too, so that another sync verifies them.
      if ((await this.#kernelChanges.found()) || isDue) done = await this.sync();
      const pauseMs = done ? checkIntervalMs : Math.min(checkIntervalMs, retryMs * 2 ** this.#failures);
      if (!this.#woken) await this.#pause(pauseMs, signal);
    }
  }

  /** Runs one sync. Returns false if something failed. */
  async sync(): Promise<boolean> {
    const done = (await this.#tryUpdateRoutes()) && (await this.#tryAnnounce());
    this.#failures = done ? 0 : this.#failures + 1;
    return done;
  }

  async #tryUpdateRoutes(): Promise<boolean> {
    try {
      await this.#ensure();
      return true;
    } catch (error) {
      this.#options.log.warn({ err: error }, 'pod network not updated');
      // The first failure does not change the condition, because it may be temporary.
      if (this.#failures > 0) this.#setCondition({ status: 'True', reason: 'PodNetworkFailed', message: text(error) });
      return false;
    }
  }

  async #tryAnnounce(): Promise<boolean> {
    try {
      await this.#announce();
      return true;
    } catch (error) {
      this.#options.log.warn({ err: error }, 'pod network annotations not written');
      return false;
    }
  }

  async #ensure(): Promise<void> {
    const { backend, nodes } = this.#options;
    const links = await readLinks();
    const underlays: Underlay[] = [];
    for (const own of this.#families) underlays.push(await this.#findUnderlay(own, links));
    this.#updateMtu(underlays);
    if (backend === 'vxlan')
      for (const [index, own] of this.#families.entries()) await this.#ensureDevice(own, underlays[index], links);
    await this.#wireguard?.ensureDevice(this.#mtu, links);
    const listed = nodes();
    if (backend === 'none') for (const { family } of this.#families) await this.#write(family, emptyPlan);
    else if (listed !== undefined) await this.#connect(listed, links);
    // The tunnels of an earlier configuration are deleted last, after their routes were replaced.
    const needed: string[] =
      backend === 'vxlan' ? this.#families.map(({ family }) => podNetworkNames.vxlanDevices[family]) : [];
    if (backend === 'wireguard') needed.push(podNetworkNames.wireguardDevice);
    for (const { ifname } of links.filter(isTunnel))
      if (!needed.includes(ifname)) await runIpBatch([`link del ${ifname}`]);
    for (const { clusterCidr } of this.#families) await ensureRoutingRule(clusterCidr, this.#options.log);
  }

  /**
   * If the node's address disappears, as with a restart of a VPN, the default route must not replace its device. VXLAN
   * would send the packets of pods there without encryption, and new pods would get the wrong MTU.
   */
  async #findUnderlay({ address }: FamilyNetwork, links: readonly ObservedLink[]): Promise<Underlay> {
    const underlay = findUnderlay(links, await readRoutes(familyOf(address)), address);
    if (underlay?.local === address) this.#seenAddresses.add(address);
    else if (this.#options.backend === 'vxlan' && this.#seenAddresses.has(address))
      throw new Error(`the address ${address} of this node is gone: start its interface or VPN, or run wherry move`);
    return underlay;
  }

  async #connect(nodes: readonly Node[], links: readonly ObservedLink[]): Promise<void> {
    const { nodeName: name, backend } = this.#options;
    if (backend === 'none') return;
    const addresses = links.flatMap((link) => link.addr_info ?? []).map(({ local }) => local);
    if (this.#wireguard !== undefined) {
      const families = this.#families.map((range) => ({ ...range, name, backend, addresses }));
      const plan = await this.#wireguard.connect(families, nodes);
      this.#reportProblems(plan.problems);
      return this.#setCondition(plan.condition);
    }
    const problems: NetworkProblem[] = [];
    const conditions: NetworkCondition[] = [];
    for (const { family, podCidr, clusterCidr } of this.#families) {
      const peers = nodes.map((node) => toPeer(node, family));
      const plan = planPodRoutes({ name, backend, podCidr, clusterCidr, addresses }, peers, await readRoutes(family));
      const written = await this.#write(family, plan);
      problems.push(...plan.problems, ...written.problems);
      conditions.push(computeNetworkCondition(backend, plan, written.missing));
    }
    this.#reportProblems(problems);
    this.#setCondition(conditions.find(({ status }) => status === 'True') ?? conditions[0]!);
  }

  /** Writes the routes. If the kernel rejects some of them, the others are still written. */
  async #write(family: 4 | 6, plan: NetworkPlan): Promise<Pick<NetworkChanges, 'problems' | 'missing'>> {
    const { log, backend } = this.#options;
    const compare = async () => computeNetworkChanges(plan, await readKernelState(family, backend === 'vxlan'));
    const change = await compare();
    if (change.ip.length + change.bridge.length > 0) {
      log.info({ commands: [...change.bridge, ...change.ip].slice(0, 50) }, 'pod routes changed');
    }
    const error = await applyNetworkChanges(change);
    if (error !== undefined && error.message !== this.#lastRouteErrors.get(family))
      log.warn({ err: error }, 'kernel rejected the pod routes');
    this.#lastRouteErrors.set(family, error?.message);
    return error === undefined ? { problems: change.problems, missing: [] } : compare();
  }

  async #ensureDevice(
    { family, podCidr, address }: FamilyNetwork,
    underlay: Underlay,
    links: readonly ObservedLink[],
  ): Promise<void> {
    const { log } = this.#options;
    if (underlay === undefined) {
      throw new Error(
        `no network device of this host has the address ${address}, and there is no default route: set --node-ip`,
      );
    }
    const device = {
      underlay: underlay.link.ifname,
      local: underlay.local,
      mac: vtepMacOf(podCidr),
      mtu: this.#mtu,
      address: tunnelAddressOf(podCidr),
    };
    const { create, configure } = vxlanDeviceCommands(device, links);
    if (configure.length > 0) log.info({ commands: [...create, ...configure] }, 'vxlan device changed');
    if (create.length > 0) {
      await runIpBatch(create).catch((error: unknown) => {
        throw new Error(withRemedy(text(error)));
      });
    }
    for (const sysctl of tunnelSysctls(family)) await setSysctl(...sysctl, log);
    if (configure.length > 0) await runIpBatch(configure);
  }

  /** A pod has one interface for both families, so the smaller MTU applies. */
  #updateMtu(underlays: readonly Underlay[]): void {
    const { mtu, backend, log } = this.#options;
    const limits = this.#families.map(({ family }, index) => {
      const link = underlays[index]?.link;
      const carried = link === undefined || link.flags.includes('LOOPBACK') ? defaultMtu : link.mtu;
      if (backend === 'wireguard') return carried - wireguardOverhead;
      return carried - (backend === 'vxlan' ? vxlanOverhead[family] : 0);
    });
    const maxMtu = Math.min(...limits);
    const hasIpv6 = this.#families.some(({ family }) => family === 6);
    const lowestMtu = hasIpv6 ? minMtu[6] : 0;
    const wanted = mtu === 0 ? Math.max(maxMtu, lowestMtu) : mtu;
    if (wanted === this.#mtu) return;
    const remedy = mtu === 0 ? "raise the MTU of the node's device" : 'lower --network-mtu, or remove the flag';
    if (wanted > maxMtu) log.warn({ mtu: wanted, maxMtu, remedy }, 'network MTU is too large');
    else log.info({ mtu: wanted }, 'network MTU changed');
    this.#mtu = wanted;
  }

  async #announce(): Promise<void> {
    const { nodes, nodeName, backend, annotate } = this.#options;
    const own = nodes()?.find(({ metadata }) => metadata.name === nodeName);
    if (own === undefined) return;
    // The nodes can be listed between the two steps of a sync. The key in the annotations must stay then.
    if (this.#wireguard !== undefined && this.#wireguard.annotations === undefined) return;
    const present = own.metadata.annotations ?? {};
    const entries = this.#families.flatMap(({ address, podCidr }) =>
      backend === 'none' ? [] : Object.entries(createNetworkAnnotations(backend, address, vtepMacOf(podCidr), present)),
    );
    const wanted = backend === 'none' ? undefined : { ...Object.fromEntries(entries), ...this.#wireguard?.annotations };
    const change = annotationChange(wanted, present, podNetworkNames.annotations);
    if (change !== undefined) await annotate(change);
  }

  /** Logs and reports each problem once, as long as it persists. */
  #reportProblems(problems: readonly NetworkProblem[]): void {
    const { problem, log } = this.#options;
    // Both families can have the same problem.
    for (const one of new Map(problems.map((found) => [found.message, found])).values()) {
      if (this.#reportedProblems.has(one.message)) continue;
      const fields = { node: one.node, kind: one.kind };
      if (one.kind === 'waiting') log.info(fields, one.message);
      else {
        log.warn(fields, one.message);
        problem(one);
      }
    }
    this.#reportedProblems = new Set(problems.map(({ message }) => message));
  }

  #setCondition(condition: NetworkCondition): void {
    const before = this.#condition;
    this.#condition = condition;
    if (before?.status === condition.status && before.message === condition.message) return;
    this.#options.log.info({ ...condition }, 'pod network condition changed');
    this.#options.changed();
  }

  async #pause(ms: number, signal: AbortSignal): Promise<void> {
    const waker = new AbortController();
    this.#wake = () => waker.abort();
    await pause(alignedDelayMs(ms), AbortSignal.any([signal, waker.signal]));
  }
}

function isTunnel({ ifname, linkinfo }: ObservedLink): boolean {
  if (ifname === podNetworkNames.wireguardDevice) return true;
  return Object.values<string>(podNetworkNames.vxlanDevices).includes(ifname) && linkinfo?.info_kind === 'vxlan';
}

function tunnelSysctls(family: 4 | 6): [name: string, value: string][] {
  const device = podNetworkNames.vxlanDevices[family];
  if (family === 6) return ipv6Sysctls(device);
  // rp_filter 2 is loose reverse path filtering. Strict filtering would drop replies to packets that this host sent
  // through another device.
  const sysctls: [string, string][] = [[`net/ipv4/conf/${device}/rp_filter`, '2']];
  const disableIpv6 = `net/ipv6/conf/${device}/disable_ipv6`;
  return existsSync(`/proc/sys/${disableIpv6}`) ? [...sysctls, [disableIpv6, '1']] : sysctls;
}

function withRemedy(message: string): string {
  if (/unknown device type|not supported/i.test(message)) {
    return `${message}: this kernel does not support VXLAN devices; run modprobe vxlan, or use --pod-network-backend=host-gw`;
  }
  if (/file exists/i.test(message)) {
    return `${message}: another VXLAN device has the same VNI and port (ip -d link show type vxlan); delete it`;
  }
  return message;
}

function text(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

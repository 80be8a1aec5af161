import { existsSync } from 'node:fs';
import type { Node } from '@wherry/api';
import type { Logger } from '../../../logger.ts';
import { pause } from '../../../timers.ts';
import { runIpBatch } from '../ip-commands.ts';
import { podNetworkNames, vxlanOverhead } from '../pod-network-names.ts';
import type { NodeNetworkBackend } from '../rules.ts';
import { setSysctl } from '../sysctl.ts';
import { findUnderlay, type ObservedLink } from './kernel-state.ts';
import { applyNetworkChanges, readLinks, readRoutes, readKernelState } from './kernel.ts';
import { annotationChange, createNetworkAnnotations } from './network-annotations.ts';
import { computeNetworkChanges, type NetworkChanges } from './network-changes.ts';
import { computeNetworkCondition, type NetworkCondition } from './network-condition.ts';
import { planPodRoutes, tunnelAddressOf, vtepMacOf, type NetworkPlan, type NetworkProblem } from './network-plan.ts';
import { NetworkStateWatcher } from './network-state-watcher.ts';
import { toPeer } from './peer.ts';
import { vxlanDeviceCommands } from './vxlan-device.ts';

export interface NodeNetworkOptions {
  readonly nodeName: string;
  /** InternalIP of this node. */
  readonly address: string;
  readonly backend: NodeNetworkBackend;
  readonly podCidr: string;
  readonly clusterCidr: string;
  /** MTU of the pods' interfaces and of the tunnel. 0 uses the largest MTU that the node's network device allows. */
  readonly mtu: number;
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

/** Interval between checks of the kernel's routes and devices, which other programs may change. */
const checkIntervalMs = 10_000;
/** Delay after the first failure. It doubles with each further failure, up to `checkIntervalMs`. */
const retryMs = 500;
/** MTU if the node's network device is not known. */
const defaultMtu = 1500;

/**
 * Connects the pods of this node to the pods of other nodes. Each sync reads the Node objects and the kernel's network
 * state, and writes the differences.
 */
export class NodeNetwork {
  readonly #options: NodeNetworkOptions;
  #mtu = defaultMtu;
  #condition: NetworkCondition | undefined;
  #reportedProblems: ReadonlySet<string> = new Set();
  #failures = 0;
  /** The last error message about routes, which is logged only once. */
  #lastRouteError: string | undefined;
  readonly #kernelChanges = new NetworkStateWatcher();
  #wake: () => void = () => undefined;
  #woken = false;

  private constructor(options: NodeNetworkOptions) {
    this.#options = options;
  }

  /** Runs the first sync. If it fails, run() tries again. */
  static async open(options: NodeNetworkOptions): Promise<NodeNetwork> {
    const network = new NodeNetwork(options);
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
    const [links, routes] = await Promise.all([readLinks(), readRoutes()]);
    const underlay = findUnderlay(links, routes, this.#options.address);
    this.#updateMtu(underlay?.link);
    if (backend === 'vxlan') await this.#ensureDevice(underlay, links);
    const reportedProblems = nodes();
    if (backend === 'none') await this.#write({ routes: [], neighbours: [], forwarding: [], problems: [] });
    else if (reportedProblems !== undefined) await this.#connect(reportedProblems, links);
    // The VXLAN device of an earlier configuration is deleted last, after its routes were replaced.
    if (backend !== 'vxlan' && links.some(isTunnel)) await runIpBatch([`link del ${podNetworkNames.vxlanDevice}`]);
  }

  async #connect(nodes: readonly Node[], links: readonly ObservedLink[]): Promise<void> {
    const { nodeName: name, backend, podCidr, clusterCidr } = this.#options;
    if (backend === 'none') return;
    const addresses = links.flatMap((link) => link.addr_info ?? []).map(({ local }) => local);
    const self = { name, backend, podCidr, clusterCidr, addresses };
    const plan = planPodRoutes(self, nodes.map(toPeer), await readRoutes());
    const { problems, missing } = await this.#write(plan);
    this.#reportProblems([...plan.problems, ...problems]);
    this.#setCondition(computeNetworkCondition(backend, plan, missing));
  }

  /** Writes the routes. If the kernel rejects some of them, the others are still written. */
  async #write(plan: NetworkPlan): Promise<Pick<NetworkChanges, 'problems' | 'missing'>> {
    const { log, backend } = this.#options;
    const change = computeNetworkChanges(plan, await readKernelState(backend === 'vxlan'));
    if (change.ip.length + change.bridge.length > 0) {
      log.info({ commands: [...change.bridge, ...change.ip].slice(0, 50) }, 'pod routes changed');
    }
    const lastRouteError = await applyNetworkChanges(change);
    if (lastRouteError?.message !== this.#lastRouteError && lastRouteError !== undefined)
      log.warn({ err: lastRouteError }, 'kernel rejected the pod routes');
    this.#lastRouteError = lastRouteError?.message;
    if (lastRouteError === undefined) return { problems: change.problems, missing: [] };
    const { missing, problems } = computeNetworkChanges(plan, await readKernelState(backend === 'vxlan'));
    return { missing, problems };
  }

  async #ensureDevice(
    underlay: { readonly link: ObservedLink; readonly local: string } | undefined,
    links: readonly ObservedLink[],
  ): Promise<void> {
    const { podCidr, log, address } = this.#options;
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
    const lines = vxlanDeviceCommands(device, links);
    if (lines.length > 0) log.info({ commands: lines }, 'vxlan device changed');
    if (lines.length > 0) {
      await runIpBatch(lines).catch((error: unknown) => {
        throw new Error(withRemedy(text(error)));
      });
    }
    const settings = `net/ipv4/conf/${podNetworkNames.vxlanDevice}`;
    // rp_filter 2 is loose reverse path filtering. Strict filtering would drop replies to packets that this host sent
    // through another device.
    await setSysctl(`${settings}/rp_filter`, '2', log);
    const disableIpv6 = `net/ipv6/conf/${podNetworkNames.vxlanDevice}/disable_ipv6`;
    if (existsSync(`/proc/sys/${disableIpv6}`)) await setSysctl(disableIpv6, '1', log);
  }

  #updateMtu(underlay: ObservedLink | undefined): void {
    const { mtu, backend, log } = this.#options;
    const carried = underlay === undefined || underlay.flags.includes('LOOPBACK') ? defaultMtu : underlay.mtu;
    const maxMtu = carried - (backend === 'vxlan' ? vxlanOverhead : 0);
    const wanted = mtu === 0 ? maxMtu : mtu;
    if (wanted === this.#mtu) return;
    if (wanted > maxMtu)
      log.warn({ mtu: wanted, maxMtu, remedy: 'lower --network-mtu, or remove the flag' }, 'network MTU is too large');
    else log.info({ mtu: wanted }, 'network MTU changed');
    this.#mtu = wanted;
  }

  async #announce(): Promise<void> {
    const { nodes, nodeName, backend, address, podCidr, annotate } = this.#options;
    const own = nodes()?.find(({ metadata }) => metadata.name === nodeName);
    if (own === undefined) return;
    const present = own.metadata.annotations ?? {};
    const wanted =
      backend === 'none' ? undefined : createNetworkAnnotations(backend, address, vtepMacOf(podCidr), present);
    const change = annotationChange(wanted, present, podNetworkNames.annotations);
    if (change !== undefined) await annotate(change);
  }

  /** Logs and reports each problem once, as long as it persists. */
  #reportProblems(problems: readonly NetworkProblem[]): void {
    const { problem, log } = this.#options;
    for (const one of problems) {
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
    await pause(ms, AbortSignal.any([signal, waker.signal]));
  }
}

function isTunnel({ ifname, linkinfo }: ObservedLink): boolean {
  return ifname === podNetworkNames.vxlanDevice && linkinfo?.info_kind === 'vxlan';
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

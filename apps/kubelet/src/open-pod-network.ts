import type { Node } from '@wherry/api';
import type { EventRecorder, Informer, RestClient } from '@wherry/client';
import { Iptables } from '@wherry/node-iptables';
import { nodeReference } from './events.ts';
import type { Logger } from './logger.ts';
import { followNodes } from './network/bridge/between-nodes/follow-nodes.ts';
import { BridgeNetwork, type BridgeOptions } from './network/bridge/bridge.ts';
import type { NetworkSettings } from './network/bridge/network-settings.ts';
import { readRecordedRange, recordRange, type RecordedRange } from './network/bridge/recorded-range.ts';
import type { NodeObserver, LocalNode } from './node/node-observer.ts';
import type { KubeletOptions } from './options.ts';

export interface PodNetworkOptions {
  readonly options: KubeletOptions;
  readonly settings: NetworkSettings;
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly local: LocalNode;
  /**
   * Collects the data for the node's status. Its fields `network` and `nodeNetwork` are set as soon as these parts of
   * the pod network are ready.
   */
  readonly observer: NodeObserver;
  readonly log: Logger;
  /** Called when the node's status must be computed again. */
  changed(): void;
}

export interface OpenPodNetwork {
  readonly bridge: BridgeNetwork;
  /** Updates the routes to the pods of other nodes, until the signal is aborted. */
  followNodes(signal: AbortSignal): Promise<void>;
}

/** Opens the pod network of this node: with the recorded range if static pods need it early, and then completely. */
export class PodNetworkOpener {
  readonly #input: PodNetworkOptions;
  readonly #dir: string;
  /** The last attempt to open the bridge. Only one bridge may assign addresses, so attempts follow each other. */
  #bridge: Promise<BridgeNetwork | undefined> | undefined;

  constructor(input: PodNetworkOptions) {
    this.#input = input;
    this.#dir = `${input.options.rootDir}/network`;
  }

  /** Opens the bridge with the range that the node had last. After a failure, static pods wait for the apiserver. */
  async openRecorded(): Promise<void> {
    this.#bridge ??= this.#resume().catch((error: unknown) => {
      this.#input.log.warn({ err: error }, 'pod network not opened without the apiserver');
      return undefined;
    });
    await this.#bridge;
  }

  /**
   * Waits until the node has a pod CIDR range. Then creates the routes to the pods of other nodes, and the bridge for
   * the pods of this node.
   */
  async open(ownNode: Informer<Node>, signal: AbortSignal): Promise<OpenPodNetwork> {
    const { options, settings, client, recorder, local, observer, log, changed } = this.#input;
    const { backend, clusterCidr, mtu } = settings;
    const podCidr = options.podCidr || (await waitForPodCidr(ownNode, signal));
    const others = await followNodes({
      client,
      ownNode,
      nodeName: local.name,
      address: local.address,
      backend,
      podCidr,
      clusterCidr,
      mtu,
      log,
      changed,
      problem: ({ message }) => recorder.event(nodeReference(local.name), 'Warning', 'PodNetworkProblem', message),
    });
    observer.nodeNetwork = others.network;
    const range = { podCidr, mtu: others.network.mtu };
    const opening = this.#complete(this.#bridge, range);
    this.#bridge = opening;
    const bridge = await opening;
    changed();
    log.info({ podCidr }, 'pod network ready');
    await recordRange(this.#dir, range).catch((error: unknown) => log.warn({ err: error }, 'pod range not recorded'));
    return { bridge, followNodes: (until) => others.run(until) };
  }

  async #resume(): Promise<BridgeNetwork | undefined> {
    const range = await readRecordedRange(this.#dir);
    return range && this.#use(await BridgeNetwork.resume(await this.#bridgeOptions(range)));
  }

  async #complete(
    resuming: Promise<BridgeNetwork | undefined> | undefined,
    range: RecordedRange,
  ): Promise<BridgeNetwork> {
    const resumed = await resuming;
    if (resumed?.podCidr === range.podCidr) {
      await resumed.ensure();
      return resumed;
    }
    await resumed?.abandonRange();
    return this.#use(await BridgeNetwork.open(await this.#bridgeOptions(range)));
  }

  #use(bridge: BridgeNetwork): BridgeNetwork {
    this.#input.observer.network = bridge;
    return bridge;
  }

  async #bridgeOptions({ podCidr, mtu }: RecordedRange): Promise<BridgeOptions> {
    const { settings, observer, log } = this.#input;
    return {
      iptables: await Iptables.open(),
      dir: this.#dir,
      podCidr,
      clusterCidr: settings.clusterCidr,
      mtu: () => observer.nodeNetwork?.mtu ?? mtu,
      nodeNetwork: settings.backend,
      log,
    };
  }
}

/** Waits until the controller-manager has assigned a podCIDR to the node. */
async function waitForPodCidr(informer: Informer<Node>, signal: AbortSignal): Promise<string> {
  const found = Promise.withResolvers<string>();
  const resolveIfAssigned = (node: Node): void => {
    if (node.spec.podCIDR) found.resolve(node.spec.podCIDR);
  };
  informer.addHandler({ onAdd: resolveIfAssigned, onUpdate: (_, node) => resolveIfAssigned(node) });
  signal.addEventListener('abort', () => found.reject(signal.reason as Error), { once: true });
  return found.promise;
}

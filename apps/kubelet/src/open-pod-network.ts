import type { Node } from '@wherry/api';
import type { EventRecorder, Informer, RestClient } from '@wherry/client';
import { Iptables } from '@wherry/node-iptables';
import { nodeReference } from './events.ts';
import type { Logger } from './logger.ts';
import { followNodes } from './network/bridge/between-nodes/follow-nodes.ts';
import { BridgeNetwork } from './network/bridge/bridge.ts';
import type { NetworkSettings } from './network/bridge/network-settings.ts';
import type { NodeObserver, LocalNode } from './node/node-observer.ts';
import type { KubeletOptions } from './options.ts';

export interface PodNetworkOptions {
  readonly options: KubeletOptions;
  readonly settings: NetworkSettings;
  readonly client: RestClient;
  readonly recorder: EventRecorder;
  readonly local: LocalNode;
  readonly ownNode: Informer<Node>;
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

/**
 * Waits until the node has a pod CIDR range. Then creates the routes to the pods of other nodes, and the bridge for the
 * pods of this node.
 */
export async function openPodNetwork(input: PodNetworkOptions, signal: AbortSignal): Promise<OpenPodNetwork> {
  const { options, settings, client, recorder, local, ownNode, observer, log, changed } = input;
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
  const bridge = await BridgeNetwork.open({
    iptables: await Iptables.open(),
    dir: `${options.rootDir}/network`,
    podCidr,
    clusterCidr,
    mtu: () => others.network.mtu,
    nodeNetwork: backend,
    log,
  });
  observer.network = bridge;
  changed();
  log.info({ podCidr }, 'pod network ready');
  return { bridge, followNodes: (until) => others.run(until) };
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

import type { Node, Pod } from '@wherry/api';
import type { EventRecorder, Informer, RestClient } from '@wherry/client';
import type { ChainOptions } from '../network/bridge/chained-plugins.ts';
import type { Logger } from '../logger.ts';
import type { NetworkSettings } from '../network/bridge/network-settings.ts';
import type { NodeObserver, LocalNode } from '../node/node-observer.ts';
import type { KubeletOptions } from '../options.ts';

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
  pods(): readonly Pod[];
  /** Called when the node's status must be computed again. */
  changed(): void;
}

/** Puts the parts of a pod network together: the built-in one, or that of an add-on. */
export interface NetworkOpener {
  /** Runs the parts that need no apiserver, until the signal is aborted. */
  run(signal: AbortSignal): Promise<void>;
  /** Opens the network for static pods, as far as this is possible without an apiserver. */
  openRecorded(): Promise<void>;
  /** Opens the network completely. Returns a function that keeps it up to date until the signal is aborted. */
  open(ownNode: Informer<Node>, signal: AbortSignal): Promise<() => Promise<unknown>>;
}

export function cniConfigFolder({ local, options }: PodNetworkOptions): string {
  return local.runtime.cni?.configFolder() ?? options.cniConfDir;
}

/** Returns the ranges of this node's pods: those in --pod-cidr, or else those of the Node object. */
export function podCidrsOf(settings: NetworkSettings, node: Node | undefined): readonly string[] {
  if (settings.podCidrs.length > 0) return settings.podCidrs;
  const { podCIDR, podCIDRs = [] } = node?.spec ?? {};
  return podCIDRs.length === 0 && podCIDR ? [podCIDR] : podCIDRs;
}

/** Waits until the controller-manager has assigned ranges to the node, unless --pod-cidr is set. */
export async function waitForPodCidrs(
  settings: NetworkSettings,
  informer: Informer<Node>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (settings.podCidrs.length > 0) return settings.podCidrs;
  const found = Promise.withResolvers<readonly string[]>();
  const resolveIfAssigned = (node: Node): void => {
    const podCidrs = podCidrsOf(settings, node);
    if (podCidrs.length > 0) found.resolve(podCidrs);
  };
  informer.addHandler({ onAdd: resolveIfAssigned, onUpdate: (_, node) => resolveIfAssigned(node) });
  signal.addEventListener('abort', () => found.reject(signal.reason as Error), { once: true });
  return found.promise;
}

/** Returns the settings with which the kubelet itself calls CNI plugins. */
export function pluginOptions({ options, log }: PodNetworkOptions): ChainOptions {
  const { rootDir, cniConfDir: configFolder, cniBinDir: pluginFolders, runtimeRequestTimeout: timeoutMs } = options;
  return { rootDir, configFolder, pluginFolders, timeoutMs, log };
}

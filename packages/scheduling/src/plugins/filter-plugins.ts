import type { Plugin } from '../framework/plugin.ts';
import { nodeDeclaredFeatures } from './node-declared-features.ts';
import { nodeName } from './node-name.ts';
import { nodePorts } from './node-ports.ts';
import { nodeResourcesFit, type FitOptions } from './node-resources-fit.ts';
import { nodeUnschedulable } from './node-unschedulable.ts';
import { nodeVolumeLimits } from './node-volume-limits.ts';
import { taintToleration } from './taint-toleration.ts';
import { interPodAffinity, type InterPodAffinityOptions } from './topology/inter-pod-affinity.ts';
import { nodeAffinity, type NodeAffinityOptions } from './topology/node-affinity.ts';
import { podTopologySpread, type PodTopologySpreadOptions } from './topology/pod-topology-spread.ts';
import { volumeBinding, type AssumedVolumes, type VolumeBindingOptions, type VolumeStorage } from './volume-binding.ts';
import { volumeRestrictions } from './volume-restrictions.ts';
import { volumeZone } from './volume-zone.ts';

/** The options of the plugins that filter nodes, by plugin name. */
export interface FilterOptions {
  readonly NodeAffinity: NodeAffinityOptions;
  readonly NodeResourcesFit: FitOptions;
  readonly VolumeBinding: VolumeBindingOptions;
  readonly PodTopologySpread: PodTopologySpreadOptions;
  readonly InterPodAffinity: InterPodAffinityOptions;
}

/** The default weights of the plugins that score a node by the preferences of a pod, whatever the load of the node is. */
export const preferenceWeights = {
  TaintToleration: 3,
  NodeAffinity: 2,
  PodTopologySpread: 2,
  InterPodAffinity: 2,
};

/** Returns all built-in plugins that filter nodes, in the order in which they run. */
export function filterPlugins(storage: VolumeStorage, assumed: AssumedVolumes, options: FilterOptions): Plugin[] {
  return [
    nodeUnschedulable,
    nodeName,
    taintToleration,
    nodeAffinity(options.NodeAffinity),
    nodePorts,
    nodeResourcesFit(options.NodeResourcesFit),
    volumeRestrictions(storage),
    nodeVolumeLimits(storage),
    volumeBinding(storage, assumed, options.VolumeBinding),
    volumeZone(storage),
    podTopologySpread(options.PodTopologySpread),
    interPodAffinity(options.InterPodAffinity),
    nodeDeclaredFeatures,
  ];
}

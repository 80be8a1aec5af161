export { eventLabel, isSamePodSpec, nodeChanges, type ClusterEvent } from './framework/cluster-event.ts';
export { CycleState } from './framework/cycle-state.ts';
export {
  maxNodeScore,
  type NodeRejection,
  type Plugin,
  type PodRejection,
  type PostFilterResult,
  type PreemptionCandidate,
  type SchedulingAttempt,
  type SchedulingDiagnosis,
} from './framework/plugin.ts';
export { listedStorage, type StorageObjects } from './listed-storage.ts';
export { NodeFilters, type Placement } from './node-filters.ts';
export { filterPlugins, preferenceWeights, type FilterOptions } from './plugins/filter-plugins.ts';
export type { FitOptions } from './plugins/node-resources-fit.ts';
export { resourceUseWithPod } from './plugins/resource-score.ts';
export { createNodeScorer, type ScoringStrategy, type ShapePoint } from './plugins/scoring-strategy.ts';
export { AssumedVolumes, type VolumeAssignments, type VolumeStorage } from './plugins/volume-binding.ts';
export { ClusterState, type ClusterView } from './state/cluster-state.ts';
export { HostPorts } from './state/host-ports.ts';
export { NodeInfo, type NodeResources } from './state/node-info.ts';
export { createPodInfo, hostPortsOf, type PodInfo } from './state/pod-info.ts';
export type { WorkloadController } from './state/workload-selectors.ts';

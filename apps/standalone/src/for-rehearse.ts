// The parts of the cluster that apps/rehearse uses.
export type { ClusterOptions } from './cluster/options.ts';
export { type Cluster, startClusterWith } from './cluster/start-cluster.ts';
export { withoutKeys } from './cluster/without-keys.ts';
export type { ClusterCredentials } from './credentials.ts';
export { applyFieldManager } from './kit/apply.ts';
export { newNodeObject, nodeAddressesOf } from './nodes/node-object.ts';
export { SimulatedNodes } from './nodes/simulated-nodes.ts';
export type { BehaviourOf } from './runtime/behaviour.ts';
export { presets } from './runtime/presets.ts';
export { SimulatedClock } from './time/cluster-clock.ts';

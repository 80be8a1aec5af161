export { kubeconfigOf } from './cluster/kubeconfig.ts';
export { laptopCapacity } from './cluster/run-nodes.ts';
export { startClusterWith, type Cluster } from './cluster/start-cluster.ts';
export { withoutKeys } from './cluster/without-keys.ts';
export { Interactive } from './interactive/interactive.ts';
export { Processor } from './programs/processor.ts';
export { SimulatedClock } from './time/cluster-clock.ts';

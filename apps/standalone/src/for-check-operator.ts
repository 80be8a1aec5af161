// The parts of the cluster that apps/check-operator uses.
export { checkOptions } from './cluster/check-options.ts';
export type { KubeconfigUser } from './cluster/kubeconfig.ts';
export type { ClusterOptions } from './cluster/options.ts';
export { startClusterWith } from './cluster/start-cluster.ts';
export { createCredentials } from './credentials.ts';
export type { InjectedFault } from './faults/active-fault.ts';
export { conflict, lateEvents, lostEvents, oldList, serverError } from './faults/fault.ts';
export { ClusterFaults } from './faults/faults.ts';
export { matchesClient } from './faults/target.ts';
export { applyManifests, findResource } from './kit/apply.ts';
export { type Manifest, type ManifestObject, type ManifestSource, readManifests } from './kit/read-manifests.ts';
export { webhooksOf } from './kit/redirect-webhooks.ts';
export { type Duration, toMilliseconds } from './time/duration.ts';

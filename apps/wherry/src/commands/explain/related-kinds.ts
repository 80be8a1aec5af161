import {
  daemonSets,
  deployments,
  endpointSlices,
  jobs,
  pods,
  replicaSets,
  services,
  statefulSets,
  type Resource,
} from '@wherry/api';
import { ownedKinds, type OwnedKind } from '@wherry/client/trace';

const resources: Readonly<Record<OwnedKind, Resource>> = {
  Deployment: deployments,
  ReplicaSet: replicaSets,
  StatefulSet: statefulSets,
  DaemonSet: daemonSets,
  Job: jobs,
  Pod: pods,
  Service: services,
  EndpointSlice: endpointSlices,
} as Record<OwnedKind, Resource>;

/** Returns the resources whose objects can be owned, directly or indirectly, by an object of this kind. */
export function ownedResourcesOf(resource: Pick<Resource, 'group' | 'kind' | 'namespaced'>): Resource[] {
  return ownedKinds(resource).map((kind) => resources[kind]);
}

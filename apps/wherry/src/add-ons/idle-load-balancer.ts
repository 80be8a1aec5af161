import { type Deployment, type Node, nodes, services } from '@wherry/api';
import { isOnlyFromManifest, loadBalancerDeployment, needsLoadBalancerPod } from '@wherry/api/load-balancer-add-on';
import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import type { RestClient } from '@wherry/client';
import { controlPlaneLabel } from '../config/host.ts';
import { versionAnnotation } from '../daemons/managers/versions.ts';
import { getIfExists } from './update-add-on.ts';

/**
 * Whether the add-on `load-balancer` can be applied without replicas. If work arrives, also between this call and the
 * apply, the controller-manager starts the pod.
 */
export async function canLoadBalancerBeIdle(client: RestClient): Promise<boolean> {
  const [live, serviceList, nodeList] = await Promise.all([
    getIfExists(client, { apiVersion: 'apps/v1', kind: 'Deployment', metadata: loadBalancerDeployment }),
    client.resource(services).list(),
    client.resource(nodes).list(),
  ]);
  const deployment = live as Deployment | undefined;
  if (deployment !== undefined && !isOnlyFromManifest(deployment, '.spec.replicas')) return false;
  if (needsLoadBalancerPod({ deployment, services: serviceList.items, nodes: nodeList.items })) return false;
  // An older controller-manager could become the leader, and would not start the pod.
  const version = describeBuild(await buildInfo());
  return controlPlanesAmong(nodeList.items).every(
    ({ metadata }) => metadata.annotations?.[versionAnnotation] === version,
  );
}

/** The clusters of `wherry up` and of Compose have no node with the label, so all their nodes count. */
function controlPlanesAmong(all: readonly Node[]): readonly Node[] {
  const labelled = all.filter(({ metadata }) => metadata.labels?.[controlPlaneLabel] !== undefined);
  return labelled.length > 0 ? labelled : all;
}

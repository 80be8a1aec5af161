import { ingressClasses, services } from '@wherry/api';
import { simulatedIngress } from '@wherry/api/simulated-ingress';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';

/**
 * Returns the add-ons whose work the cluster of `wherry play` does without pods.
 * @returns undefined for any other kind of cluster
 */
export async function findSimulatedAddOns(client: RestClient): Promise<readonly string[] | undefined> {
  // The simulation serves the metrics from its own process. It has this Service even without nodes.
  const metrics = await client
    .resource(services)
    .get('metrics-server', { namespace: 'kube-system' })
    .catch(unlessMissing);
  if (metrics?.spec.externalName !== '127.0.0.1') return undefined;
  const ingressClass = await client.resource(ingressClasses).get(simulatedIngress.className).catch(unlessMissing);
  return ['dns', 'storage', 'metrics', 'load-balancer', ...(ingressClass === undefined ? [] : ['ingress'])];
}

function unlessMissing(error: unknown): undefined {
  if (!isStatusReason(error, 'NotFound')) throw error;
}

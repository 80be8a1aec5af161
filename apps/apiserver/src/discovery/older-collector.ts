import {
  clusterTrustBundles,
  deviceTaintRules,
  podCertificateRequests,
  storageVersionMigrations,
  type Resource,
} from '@wherry/api';
import type { RequestContext } from '../request/context.ts';

/** The resources that the apiservers of 0.3.0 lack. */
const newerResources: readonly Resource[] = [
  clusterTrustBundles,
  deviceTaintRules,
  podCertificateRequests,
  storageVersionMigrations,
];

/**
 * Keeps the garbage collector of 0.3.0 and older away from newer kinds. After a failover to an old apiserver, it would
 * take the 404 for a deleted owner, and delete the dependents. It skips resources that cannot be watched.
 */
export function verbsForClient(
  verbs: readonly string[],
  resource: Resource,
  context: RequestContext,
): readonly string[] {
  const hidesWatch = isOlderCollector(context) && newerResources.includes(resource);
  return hidesWatch ? verbs.filter((verb) => verb !== 'watch') : verbs;
}

/** Upstream's controller-manager has a version in its User-Agent, and those of Wherry after 0.3.0 send `allKinds`. */
export function isOlderCollector({ headers, query }: RequestContext): boolean {
  return headers['user-agent'] === 'kube-controller-manager' && !query.has('allKinds');
}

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
 *
 * Upstream's controller-manager has a version in its User-Agent, and later ones of Wherry send `allKinds`.
 */
export function verbsForClient(
  verbs: readonly string[],
  resource: Resource,
  { headers, query }: RequestContext,
): readonly string[] {
  const isOlder = headers['user-agent'] === 'kube-controller-manager' && !query.has('allKinds');
  return isOlder && newerResources.includes(resource) ? verbs.filter((verb) => verb !== 'watch') : verbs;
}

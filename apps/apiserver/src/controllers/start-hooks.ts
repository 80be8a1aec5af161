import { checkLog, type Health, type HealthCheck, type Logger } from '@wherry/daemon';

/** Upstream's hooks whose work is done here when the caches are filled, before the port opens. */
const cacheHooks = [
  'start-apiserver-admission-initializer',
  'generic-apiserver-start-informers',
  'priority-and-fairness-config-consumer',
  'priority-and-fairness-filter',
  'storage-object-count-tracker-hook',
  'storage-readiness',
  'start-apiextensions-informers',
  'start-apiextensions-controllers',
  'crd-informer-synced',
  'start-service-ip-repair-controllers',
  'start-kube-aggregator-informers',
  'apiservice-status-local-available-controller',
  'apiservice-status-remote-available-controller',
  'apiservice-registration-controller',
  'apiservice-discovery-controller',
  'apiservice-openapi-controller',
  'apiservice-openapiv3-controller',
];

/** Upstream's hooks whose work is done here when the system objects exist. */
const objectHooks = [
  'start-system-namespaces-controller',
  'start-cluster-authentication-info-controller',
  'scheduling/bootstrap-system-priority-classes',
  'priority-and-fairness-config-producer',
  'bootstrap-controller',
  'start-kubernetes-service-cidr-controller',
  'kube-apiserver-autoregistration',
];

/** Adds the names of upstream's health checks, which probes and tools request or exclude. Wherry's start has fewer steps. */
export function addUpstreamChecks(health: Health, log: Logger, hasCaches: HealthCheck, hasObjects: HealthCheck): void {
  health.addCheck('log', () => checkLog(log));
  // For liveness, it is enough that the store was read. A restart would not restore the leader of the store.
  health.addCheck('etcd', hasCaches, { health: false, ready: false });
  health.addCheck('informer-sync', hasCaches, { health: false, live: false });
  for (const name of cacheHooks) health.addCheck(`poststarthook/${name}`, hasCaches);
  for (const name of objectHooks) health.addCheck(`poststarthook/${name}`, hasObjects);
  health.addCheck('autoregister-completion', hasObjects);
}

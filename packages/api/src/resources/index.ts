import {
  certificateSigningRequests,
  clusterRoleBindings,
  clusterRoles,
  clusterTrustBundles,
  localSubjectAccessReviews,
  podCertificateRequests,
  roleBindings,
  roles,
  selfSubjectAccessReviews,
  selfSubjectReviews,
  selfSubjectRulesReviews,
  subjectAccessReviews,
  tokenReviews,
} from './access.ts';
import {
  apiServices,
  customResourceDefinitions,
  eventsV1,
  flowSchemas,
  leases,
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  mutatingWebhookConfigurations,
  priorityLevelConfigurations,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
  validatingWebhookConfigurations,
} from './apiserver.ts';
import {
  bindings,
  componentStatuses,
  configMaps,
  endpoints,
  events,
  limitRanges,
  namespaces,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  podTemplates,
  replicationControllers,
  resourceQuotas,
  secrets,
  serviceAccounts,
  services,
} from './core.ts';
import { deviceClasses, deviceTaintRules, resourceClaims, resourceClaimTemplates, resourceSlices } from './devices.ts';
import { endpointSlices, ingressClasses, ingresses, ipAddresses, networkPolicies, serviceCidrs } from './networking.ts';
import type { Resource } from '../resource.ts';
import {
  csiDrivers,
  csiNodes,
  csiStorageCapacities,
  storageClasses,
  storageVersionMigrations,
  volumeAttachments,
  volumeAttributesClasses,
} from './storage.ts';
import {
  controllerRevisions,
  cronJobs,
  daemonSets,
  deployments,
  horizontalPodAutoscalers,
  horizontalPodAutoscalersV1,
  jobs,
  podDisruptionBudgets,
  priorityClasses,
  replicaSets,
  runtimeClasses,
  statefulSets,
} from './workloads.ts';

export * from './access.ts';
export * from './apiserver.ts';
export * from './core.ts';
export * from './devices.ts';
export * from './networking.ts';
export * from './storage.ts';
export * from './workloads.ts';

/** All built-in resources of the API. */
export const resources: readonly Resource[] = [
  pods,
  nodes,
  namespaces,
  services,
  endpoints,
  configMaps,
  secrets,
  serviceAccounts,
  events,
  podTemplates,
  replicationControllers,
  limitRanges,
  resourceQuotas,
  persistentVolumes,
  persistentVolumeClaims,
  componentStatuses,
  bindings,
  endpointSlices,
  eventsV1,
  leases,
  replicaSets,
  deployments,
  daemonSets,
  statefulSets,
  controllerRevisions,
  jobs,
  cronJobs,
  horizontalPodAutoscalers,
  horizontalPodAutoscalersV1,
  podDisruptionBudgets,
  ingresses,
  ingressClasses,
  networkPolicies,
  ipAddresses,
  serviceCidrs,
  roles,
  clusterRoles,
  roleBindings,
  clusterRoleBindings,
  tokenReviews,
  selfSubjectReviews,
  subjectAccessReviews,
  selfSubjectAccessReviews,
  localSubjectAccessReviews,
  selfSubjectRulesReviews,
  certificateSigningRequests,
  clusterTrustBundles,
  podCertificateRequests,
  runtimeClasses,
  priorityClasses,
  storageClasses,
  volumeAttachments,
  csiDrivers,
  csiNodes,
  csiStorageCapacities,
  volumeAttributesClasses,
  deviceClasses,
  deviceTaintRules,
  resourceClaims,
  resourceClaimTemplates,
  resourceSlices,
  mutatingWebhookConfigurations,
  validatingWebhookConfigurations,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
  mutatingAdmissionPolicies,
  mutatingAdmissionPolicyBindings,
  flowSchemas,
  priorityLevelConfigurations,
  customResourceDefinitions,
  apiServices,
  storageVersionMigrations,
];

export function findResource(group: string, version: string, plural: string): Resource | undefined {
  return resources.find((r) => r.group === group && r.version === version && r.plural === plural);
}

export function findResourceByKind(group: string, version: string, kind: string): Resource | undefined {
  return resources.find((r) => r.group === group && r.version === version && r.kind === kind);
}

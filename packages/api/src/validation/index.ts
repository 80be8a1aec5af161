import {
  firstFieldErrors,
  isDns1123Label,
  isDns1123Subdomain,
  maxFieldErrors,
  type FieldError,
  type KubeObject,
} from '@wherry/apimachinery';
import type { Resource } from '../resource.ts';
import {
  validateMutatingAdmissionPolicy,
  validateMutatingAdmissionPolicyBinding,
  validateValidatingAdmissionPolicy,
  validateValidatingAdmissionPolicyBinding,
  validateValidatingAdmissionPolicyStatus,
} from './apiserver/admission-policy.ts';
import { validateApiService, validateApiServiceStatus } from './apiserver/api-service.ts';
import {
  validateCertificateSigningRequest,
  validateCsrStatusUpdate,
  validateCsrUpdate,
} from './apiserver/certificates.ts';
import { validateClusterTrustBundle, validateClusterTrustBundleUpdate } from './apiserver/cluster-trust-bundle.ts';
import {
  validateFlowControlStatus,
  validateFlowSchema,
  validatePriorityLevelConfiguration,
} from './apiserver/flowcontrol.ts';
import { validateLease } from './apiserver/lease.ts';
import {
  validatePodCertificateRequest,
  validatePodCertificateRequestStatus,
  validatePodCertificateRequestUpdate,
} from './apiserver/pod-certificate-request.ts';
import {
  validateClusterRole,
  validateClusterRoleBinding,
  validateClusterRoleBindingUpdate,
  validateRole,
  validateRoleBinding,
  validateRoleBindingUpdate,
} from './apiserver/rbac.ts';
import { validateWebhookConfiguration } from './apiserver/webhook.ts';
import { validateConfigMap, validateConfigMapUpdate, validateSecret, validateSecretUpdate } from './core/config.ts';
import { validateCoreEvent, validateEventsV1Event, validateEventsV1EventUpdate } from './core/event.ts';
import { validateNamespace, validateNamespaceStatus } from './core/namespace.ts';
import { validateNode, validateNodeStatus, validateNodeUpdate } from './core/node.ts';
import {
  validateLimitRange,
  validateResourceQuota,
  validateResourceQuotaStatus,
  validateResourceQuotaUpdate,
} from './core/quota.ts';
import { validateDeviceTaintRule, validateDeviceTaintRuleStatus } from './devices/device-taint-rule.ts';
import { validateResourceClaimStatus } from './devices/resource-claim-status.ts';
import {
  validateDeviceClass,
  validateResourceClaim,
  validateResourceClaimTemplate,
  validateResourceClaimUpdate,
} from './devices/resource-claim.ts';
import { validateResourceSlice, validateResourceSliceUpdate } from './devices/resource-slice.ts';
import { isCanonicalIp } from './ip.ts';
import { validateGenerateName, validateMetadata, validateMetadataUpdate, type Validator } from './metadata.ts';
import { validateEndpoints, validateEndpointSlice, validateEndpointSliceUpdate } from './networking/endpoints.ts';
import {
  validateIngress,
  validateIngressClass,
  validateIngressClassUpdate,
  validateIngressStatus,
  validateIngressUpdate,
} from './networking/ingress.ts';
import { validateNetworkPolicy } from './networking/network-policy.ts';
import {
  validateIpAddress,
  validateIpAddressUpdate,
  validateServiceCidr,
  validateServiceCidrUpdate,
} from './networking/service-cidr.ts';
import { validateService, validateServiceStatus, validateServiceUpdate } from './networking/service.ts';
import { validatePodStatusUpdate } from './pod/pod-status.ts';
import { validatePodCreate, validatePodUpdate } from './pod/pod.ts';
import { isPathSegmentName, type FieldErrors } from './rules.ts';
import { validateCsiDriver, validateCsiDriverUpdate, validateCsiNode, validateCsiNodeUpdate } from './storage/csi.ts';
import {
  validatePersistentVolumeClaim,
  validatePersistentVolumeClaimStatus,
  validatePersistentVolumeClaimUpdate,
} from './storage/persistent-volume-claim.ts';
import { validatePersistentVolume, validatePersistentVolumeUpdate } from './storage/persistent-volume.ts';
import {
  validateCsiStorageCapacity,
  validateCsiStorageCapacityUpdate,
  validateStorageClass,
  validateStorageClassUpdate,
  validateVolumeAttributesClass,
  validateVolumeAttributesClassUpdate,
} from './storage/storage-class.ts';
import { validateVolumeAttachment, validateVolumeAttachmentUpdate } from './storage/volume-attachment.ts';
import { validateMigration, validateMigrationStatus, validateMigrationUpdate } from './apiserver/storage-migration.ts';
import { errorsAddedByUpdate, errorsNotInherited, errorsOfNewerRules } from './stored-errors.ts';
import {
  validateHorizontalPodAutoscaler,
  validateHorizontalPodAutoscalerStatus,
  validateHorizontalPodAutoscalerStatusV1,
  validateHorizontalPodAutoscalerV1,
} from './workloads/autoscaler.ts';
import {
  validatePriorityClass,
  validatePriorityClassUpdate,
  validateRuntimeClass,
  validateRuntimeClassUpdate,
} from './workloads/classes.ts';
import { validateCronJob, validateCronJobUpdate } from './workloads/cron-job.ts';
import { validateDaemonSet, validateDaemonSetStatus, validateDaemonSetUpdate } from './workloads/daemon-set.ts';
import {
  validateDeployment,
  validateDeploymentStatus,
  validateDeploymentUpdate,
  validateReplicaCounts,
  validateReplicaSet,
  validateReplicaSetUpdate,
} from './workloads/deployment.ts';
import { validatePodDisruptionBudget, validatePodDisruptionBudgetStatus } from './workloads/disruption-budget.ts';
import { validateJobStatus } from './workloads/job-status.ts';
import { validateJob, validateJobUpdate } from './workloads/job.ts';
import { validatePodTemplate, validateReplicationController } from './workloads/replication-controller.ts';
import {
  validateControllerRevision,
  validateControllerRevisionUpdate,
  validateStatefulSet,
  validateStatefulSetStatus,
  validateStatefulSetUpdate,
} from './workloads/stateful-set.ts';

const validatorsByKind: Readonly<Record<string, Validator>> = {
  '/ConfigMap': { create: validateConfigMap, update: validateConfigMapUpdate },
  '/Endpoints': { create: validateEndpoints },
  '/Event': { name: isPathSegmentName, create: validateCoreEvent },
  '/LimitRange': { create: validateLimitRange },
  '/Namespace': { name: isDns1123Label, create: validateNamespace, status: validateNamespaceStatus },
  '/Node': { create: validateNode, update: validateNodeUpdate, status: validateNodeStatus },
  '/PersistentVolume': { create: validatePersistentVolume, update: validatePersistentVolumeUpdate },
  '/PersistentVolumeClaim': {
    create: validatePersistentVolumeClaim,
    update: validatePersistentVolumeClaimUpdate,
    status: validatePersistentVolumeClaimStatus,
  },
  '/Pod': { create: validatePodCreate, update: validatePodUpdate, status: validatePodStatusUpdate },
  '/PodTemplate': { create: validatePodTemplate },
  '/ReplicationController': { create: validateReplicationController, status: validateReplicaCounts },
  '/ResourceQuota': {
    create: validateResourceQuota,
    update: validateResourceQuotaUpdate,
    status: validateResourceQuotaStatus,
  },
  '/Secret': { create: validateSecret, update: validateSecretUpdate },
  '/Service': {
    name: isDns1123Label,
    create: validateService,
    update: validateServiceUpdate,
    status: validateServiceStatus,
  },
  'admissionregistration.k8s.io/MutatingAdmissionPolicy': { create: validateMutatingAdmissionPolicy },
  'admissionregistration.k8s.io/MutatingAdmissionPolicyBinding': { create: validateMutatingAdmissionPolicyBinding },
  'admissionregistration.k8s.io/MutatingWebhookConfiguration': { create: validateWebhookConfiguration },
  'admissionregistration.k8s.io/ValidatingAdmissionPolicy': {
    create: validateValidatingAdmissionPolicy,
    status: validateValidatingAdmissionPolicyStatus,
  },
  'admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding': { create: validateValidatingAdmissionPolicyBinding },
  'admissionregistration.k8s.io/ValidatingWebhookConfiguration': { create: validateWebhookConfiguration },
  'apiregistration.k8s.io/APIService': {
    name: isPathSegmentName,
    create: validateApiService,
    status: validateApiServiceStatus,
  },
  'apps/ControllerRevision': { create: validateControllerRevision, update: validateControllerRevisionUpdate },
  'apps/DaemonSet': { create: validateDaemonSet, update: validateDaemonSetUpdate, status: validateDaemonSetStatus },
  'apps/Deployment': { create: validateDeployment, update: validateDeploymentUpdate, status: validateDeploymentStatus },
  'apps/ReplicaSet': { create: validateReplicaSet, update: validateReplicaSetUpdate, status: validateReplicaCounts },
  'apps/StatefulSet': {
    name: isDns1123Label,
    create: validateStatefulSet,
    update: validateStatefulSetUpdate,
    status: validateStatefulSetStatus,
  },
  'autoscaling/HorizontalPodAutoscaler': {
    create: validateHorizontalPodAutoscaler,
    status: validateHorizontalPodAutoscalerStatus,
  },
  'autoscaling/v1/HorizontalPodAutoscaler': {
    create: validateHorizontalPodAutoscalerV1,
    status: validateHorizontalPodAutoscalerStatusV1,
  },
  'batch/CronJob': { create: validateCronJob, update: validateCronJobUpdate },
  'batch/Job': { create: validateJob, update: validateJobUpdate, status: validateJobStatus },
  'certificates.k8s.io/CertificateSigningRequest': {
    name: isPathSegmentName,
    create: validateCertificateSigningRequest,
    update: validateCsrUpdate,
    status: validateCsrStatusUpdate,
  },
  'certificates.k8s.io/ClusterTrustBundle': {
    name: isPathSegmentName,
    create: validateClusterTrustBundle,
    update: validateClusterTrustBundleUpdate,
  },
  'certificates.k8s.io/PodCertificateRequest': {
    create: validatePodCertificateRequest,
    update: validatePodCertificateRequestUpdate,
    status: validatePodCertificateRequestStatus,
  },
  'coordination.k8s.io/Lease': { create: validateLease },
  'discovery.k8s.io/EndpointSlice': { create: validateEndpointSlice, update: validateEndpointSliceUpdate },
  'events.k8s.io/Event': { create: validateEventsV1Event, update: validateEventsV1EventUpdate },
  'flowcontrol.apiserver.k8s.io/FlowSchema': { create: validateFlowSchema, status: validateFlowControlStatus },
  'flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration': {
    create: validatePriorityLevelConfiguration,
    status: validateFlowControlStatus,
  },
  'networking.k8s.io/IPAddress': { name: isCanonicalIp, create: validateIpAddress, update: validateIpAddressUpdate },
  'networking.k8s.io/Ingress': {
    create: validateIngress,
    update: validateIngressUpdate,
    status: validateIngressStatus,
  },
  'networking.k8s.io/IngressClass': { create: validateIngressClass, update: validateIngressClassUpdate },
  'networking.k8s.io/NetworkPolicy': { create: validateNetworkPolicy },
  'networking.k8s.io/ServiceCIDR': { create: validateServiceCidr, update: validateServiceCidrUpdate },
  'node.k8s.io/RuntimeClass': { create: validateRuntimeClass, update: validateRuntimeClassUpdate },
  // Upstream has no special rule for the names of PodDisruptionBudgets.
  'policy/PodDisruptionBudget': {
    name: isPathSegmentName,
    create: validatePodDisruptionBudget,
    status: validatePodDisruptionBudgetStatus,
  },
  'rbac.authorization.k8s.io/ClusterRole': { name: isPathSegmentName, create: validateClusterRole },
  'rbac.authorization.k8s.io/ClusterRoleBinding': {
    name: isPathSegmentName,
    create: validateClusterRoleBinding,
    update: validateClusterRoleBindingUpdate,
  },
  'rbac.authorization.k8s.io/Role': { name: isPathSegmentName, create: validateRole },
  'rbac.authorization.k8s.io/RoleBinding': {
    name: isPathSegmentName,
    create: validateRoleBinding,
    update: validateRoleBindingUpdate,
  },
  'resource.k8s.io/DeviceClass': { create: validateDeviceClass },
  'resource.k8s.io/DeviceTaintRule': { create: validateDeviceTaintRule, status: validateDeviceTaintRuleStatus },
  'resource.k8s.io/ResourceClaim': {
    create: validateResourceClaim,
    update: validateResourceClaimUpdate,
    status: validateResourceClaimStatus,
  },
  'resource.k8s.io/ResourceClaimTemplate': {
    create: validateResourceClaimTemplate,
    update: validateResourceClaimUpdate,
  },
  'resource.k8s.io/ResourceSlice': { create: validateResourceSlice, update: validateResourceSliceUpdate },
  'scheduling.k8s.io/PriorityClass': { create: validatePriorityClass, update: validatePriorityClassUpdate },
  'storage.k8s.io/CSIDriver': { create: validateCsiDriver, update: validateCsiDriverUpdate },
  'storage.k8s.io/CSINode': { create: validateCsiNode, update: validateCsiNodeUpdate },
  'storage.k8s.io/CSIStorageCapacity': {
    create: validateCsiStorageCapacity,
    update: validateCsiStorageCapacityUpdate,
  },
  'storage.k8s.io/StorageClass': { create: validateStorageClass, update: validateStorageClassUpdate },
  'storage.k8s.io/VolumeAttachment': {
    create: validateVolumeAttachment,
    update: validateVolumeAttachmentUpdate,
    status: validateVolumeAttachmentUpdate,
  },
  'storage.k8s.io/VolumeAttributesClass': {
    create: validateVolumeAttributesClass,
    update: validateVolumeAttributesClassUpdate,
  },
  'storagemigration.k8s.io/StorageVersionMigration': {
    create: validateMigration,
    update: validateMigrationUpdate,
    status: validateMigrationStatus,
  },
};

export function findValidator({
  group,
  version,
  kind,
}: Pick<Resource, 'group' | 'kind'> & Partial<Pick<Resource, 'version'>>): Validator {
  return validatorsByKind[`${group}/${version}/${kind}`] ?? validatorsByKind[`${group}/${kind}`] ?? {};
}

export { validateApproval } from './apiserver/certificates.ts';
export { validateAnnotations, validateImmutable, validateLabels } from './metadata.ts';
export { validateDomainPrefixedPath } from './rules.ts';
export { addedErrors } from './stored-errors.ts';
export {
  validateBinding,
  validateBoundPod,
  validatePodEphemeralContainersUpdate,
  validatePodResize,
} from './pod/subresources.ts';

type ValidatedResource = Pick<Resource, 'group' | 'kind' | 'namespaced' | 'rules' | 'custom'> &
  Partial<Pick<Resource, 'version'>>;

/** A stored object with the template from which a controller has made a new object. */
export interface TemplateSource {
  readonly resource: ValidatedResource;
  readonly object: KubeObject;
}

/**
 * Validates a new object after defaulting. The messages equal upstream's.
 * @param findSources is called if there are errors. Those that the new object inherits from a source are left out.
 */
export function validateCreate(
  resource: ValidatedResource,
  object: KubeObject,
  findSources: () => readonly TemplateSource[] = () => [],
): FieldError[] {
  return firstFieldErrors(
    errorsNotInherited(errorsOfNewObject(resource, object), () => inheritableErrors(findSources())),
  );
}

/** Validates an update of an object, including changes to immutable fields. Errors that `old` has too are left out. */
export function validateUpdate(resource: ValidatedResource, object: KubeObject, old: KubeObject): FieldError[] {
  const { rules } = resource;
  if (rules)
    return withoutErrorsOfOld(
      rules.validateUpdate(object, old),
      () => rules.validateUpdate(old, old),
      resource,
      object,
      old,
    );
  const { create, update = create } = findValidator(resource);
  return validateChange(resource, object, old, (next) => update?.(next as never, old as never) ?? []);
}

/** Validates an update through the subresource status. Errors that `old` has too are left out. */
export function validateStatusUpdate(resource: ValidatedResource, object: KubeObject, old: KubeObject): FieldError[] {
  const { rules } = resource;
  const { status } = findValidator(resource);
  if (rules === undefined)
    return validateChange(resource, object, old, (next) => status?.(next as never, old as never) ?? []);
  // The schema of a custom resource skips unchanged values, so only the rules for new objects show the errors of `old`.
  const errorsOfOld = () => (resource.custom ? rules.validateCreate(old) : rules.validateStatusUpdate(old, old));
  return withoutErrorsOfOld(rules.validateStatusUpdate(object, old), errorsOfOld, resource, object, old);
}

/** Validates an update of the metadata alone. Errors that `old` has too are left out. */
export function validateMetadataChange(resource: ValidatedResource, object: KubeObject, old: KubeObject): FieldError[] {
  return validateChange(resource, object, old, () => []);
}

/** The rules of a resource stop after the first errors. New errors could follow them, so then none is left out. */
function withoutErrorsOfOld(
  errors: readonly FieldError[],
  errorsOfOld: () => FieldErrors,
  resource: ValidatedResource,
  object: KubeObject,
  old: KubeObject,
): FieldError[] {
  const isComplete = errors.length <= maxFieldErrors;
  return validateChange(resource, object, old, (next) => {
    if (next === object) return errors;
    return isComplete ? errorsOfOld() : [];
  });
}

function validateChange(
  resource: ValidatedResource,
  object: KubeObject,
  old: KubeObject,
  validateContent: (next: KubeObject) => FieldErrors,
): FieldError[] {
  const validate = function* (next: KubeObject): FieldErrors {
    yield* validateMetadataUpdate(next.metadata, old.metadata, resource.rules !== undefined);
    yield* validateGenerateName(next.metadata, findValidator(resource).name ?? isDns1123Subdomain);
    yield* validateContent(next);
  };
  return firstFieldErrors(errorsAddedByUpdate(validate, object, old));
}

function* errorsOfNewObject(resource: ValidatedResource, object: KubeObject): FieldErrors {
  const validator = findValidator(resource);
  const isCustom = resource.rules !== undefined;
  yield* validateMetadata(object.metadata, resource.namespaced, validator.name ?? isDns1123Subdomain, isCustom);
  yield* resource.rules?.validateCreate(object) ?? validator.create?.(object as never) ?? [];
}

function* inheritableErrors(sources: readonly TemplateSource[]): FieldErrors {
  for (const { resource, object } of sources) {
    const errors = errorsOfNewObject(resource, object);
    yield* ['StatefulSet', 'ControllerRevision'].includes(resource.kind) ? errorsOfNewerRules(errors) : errors;
  }
}
export { unsupportedFields } from './warnings/unsupported.ts';
export { warningsAbout } from './warnings/warnings.ts';

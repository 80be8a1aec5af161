import { setOwn, type KubeObject } from '@wherry/apimachinery';
import type { Resource } from '../resource.ts';
import type { Secret } from '../types/core/config.ts';
import type { Namespace } from '../types/core/namespace.ts';
import type { Node } from '../types/core/node.ts';
import type { Endpoints } from '../types/core/service.ts';
import type { EndpointSlice } from '../types/discovery.ts';
import {
  defaultApiService,
  defaultFlowSchema,
  defaultMutatingWebhookConfiguration,
  defaultPodCertificateRequest,
  defaultPolicy,
  defaultPolicyBinding,
  defaultPriorityLevel,
  defaultRoleBinding,
  defaultValidatingWebhookConfiguration,
} from './apiserver.ts';
import { defaultResourceClaim, defaultResourceClaimTemplate } from './devices.ts';
import { defaultIngressClass, defaultNetworkPolicy, defaultService } from './networking.ts';
import { defaultPod } from './pod.ts';
import { defaultLimitRange, defaultResourceList, defaultResourceQuota } from './resource-list.ts';
import {
  defaultCsiDriver,
  defaultPersistentVolume,
  defaultPersistentVolumeClaim,
  defaultStorageClass,
} from './storage.ts';
import {
  defaultAutoscaler,
  defaultAutoscalerV1,
  defaultCronJob,
  defaultDaemonSet,
  defaultDeployment,
  defaultJob,
  defaultPodTemplate,
  defaultPriorityClass,
  defaultReplicaSet,
  defaultReplicationController,
  defaultStatefulSet,
} from './workloads.ts';

export { disabledGateOf } from '../types/disabled-fields.ts';
export { dropDisabledFields } from './drop-disabled-fields.ts';
export { withDefaultPodLevelResources } from './pod-level-resources.ts';

type DefaultedResource = Pick<Resource, 'group' | 'kind' | 'rules'> & Partial<Pick<Resource, 'version'>>;

/** Sets the same defaults as upstream in the given object. A second call changes nothing. */
export function applyDefaults(resource: DefaultedResource, object: KubeObject): void {
  const { group, version, kind } = resource;
  if (resource.rules) resource.rules.applyDefaults(object);
  else (defaultsByKind[`${group}/${version}/${kind}`] ?? defaultsByKind[`${group}/${kind}`])?.(object as never);
}

/** Defaulting functions by `group/Kind` or `group/version/Kind`. Kinds without defaults are absent. */
const defaultsByKind: Readonly<Record<string, (object: never) => void>> = {
  '/Endpoints': defaultEndpoints,
  '/LimitRange': defaultLimitRange,
  '/Namespace': defaultNamespace,
  '/Node': defaultNode,
  '/PersistentVolume': defaultPersistentVolume,
  '/PersistentVolumeClaim': defaultPersistentVolumeClaim,
  '/Pod': defaultPod,
  '/PodTemplate': defaultPodTemplate,
  '/ReplicationController': defaultReplicationController,
  '/ResourceQuota': defaultResourceQuota,
  '/Secret': defaultSecret,
  '/Service': defaultService,
  'admissionregistration.k8s.io/MutatingAdmissionPolicy': defaultPolicy,
  'admissionregistration.k8s.io/MutatingAdmissionPolicyBinding': defaultPolicyBinding,
  'admissionregistration.k8s.io/MutatingWebhookConfiguration': defaultMutatingWebhookConfiguration,
  'admissionregistration.k8s.io/ValidatingAdmissionPolicy': defaultPolicy,
  'admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding': defaultPolicyBinding,
  'admissionregistration.k8s.io/ValidatingWebhookConfiguration': defaultValidatingWebhookConfiguration,
  'apiregistration.k8s.io/APIService': defaultApiService,
  'apps/DaemonSet': defaultDaemonSet,
  'apps/Deployment': defaultDeployment,
  'apps/ReplicaSet': defaultReplicaSet,
  'apps/StatefulSet': defaultStatefulSet,
  'autoscaling/HorizontalPodAutoscaler': defaultAutoscaler,
  'autoscaling/v1/HorizontalPodAutoscaler': defaultAutoscalerV1,
  'batch/CronJob': defaultCronJob,
  'batch/Job': defaultJob,
  'certificates.k8s.io/PodCertificateRequest': defaultPodCertificateRequest,
  'discovery.k8s.io/EndpointSlice': defaultEndpointSlice,
  'flowcontrol.apiserver.k8s.io/FlowSchema': defaultFlowSchema,
  'flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration': defaultPriorityLevel,
  'networking.k8s.io/IngressClass': defaultIngressClass,
  'networking.k8s.io/NetworkPolicy': defaultNetworkPolicy,
  'rbac.authorization.k8s.io/ClusterRoleBinding': defaultRoleBinding,
  'rbac.authorization.k8s.io/RoleBinding': defaultRoleBinding,
  'resource.k8s.io/ResourceClaim': defaultResourceClaim,
  'resource.k8s.io/ResourceClaimTemplate': defaultResourceClaimTemplate,
  'scheduling.k8s.io/PriorityClass': defaultPriorityClass,
  'storage.k8s.io/CSIDriver': defaultCsiDriver,
  'storage.k8s.io/StorageClass': defaultStorageClass,
};

/**
 * Sets the label kubernetes.io/metadata.name, which namespace selectors use. The finalizer `kubernetes` is not set
 * here, because the apiserver adds it only to new namespaces.
 */
function defaultNamespace(namespace: Namespace): void {
  const { metadata } = namespace;
  if (metadata.name !== '' && metadata.name !== undefined) {
    metadata.labels = { ...metadata.labels, 'kubernetes.io/metadata.name': metadata.name };
  }
}

function defaultNode(node: Node): void {
  const { spec, status } = node;
  // The older field podCIDR always equals the first entry of podCIDRs.
  if (spec.podCIDR && spec.podCIDRs?.[0] !== spec.podCIDR) spec.podCIDRs = [spec.podCIDR];
  else if (spec.podCIDRs) spec.podCIDR = spec.podCIDRs[0];
  if (status === undefined) return;
  defaultResourceList(status.capacity);
  defaultResourceList(status.allocatable);
  if (status.allocatable === undefined && status.capacity !== undefined) status.allocatable = { ...status.capacity };
}

/** Moves the values of the write-only field stringData into `data`, where they replace values with the same key. */
function defaultSecret(secret: Secret): void {
  secret.type ||= 'Opaque';
  if (secret.stringData === undefined) return;
  const data = { ...secret.data };
  for (const [key, text] of Object.entries(secret.stringData)) setOwn(data, key, base64(text));
  secret.data = data;
  delete secret.stringData;
}

function base64(text: string): string {
  let binary = '';
  for (const byte of new TextEncoder().encode(text)) binary += String.fromCharCode(byte);
  return btoa(binary);
}

function defaultEndpoints(endpoints: Endpoints): void {
  for (const subset of endpoints.subsets ?? []) for (const port of subset.ports ?? []) port.protocol ||= 'TCP';
}

function defaultEndpointSlice(slice: EndpointSlice): void {
  for (const port of slice.ports ?? []) {
    port.name ??= '';
    port.protocol ??= 'TCP';
  }
}

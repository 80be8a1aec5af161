import {
  componentStatusColumns,
  configMapColumns,
  limitRangeColumns,
  namespaceColumns,
  nodeColumns,
  resourceQuotaColumns,
  secretColumns,
  serviceAccountColumns,
} from '../columns/core.ts';
import { eventColumns } from '../columns/event.ts';
import { endpointsColumns, serviceColumns } from '../columns/networking.ts';
import { podColumns } from '../columns/pod.ts';
import { persistentVolumeClaimColumns, persistentVolumeColumns } from '../columns/storage.ts';
import { podTemplateColumns, replicationControllerColumns } from '../columns/workloads.ts';
import { ComponentStatus } from '../types/core/component-status.ts';
import { ConfigMap, Secret } from '../types/core/config.ts';
import { Event } from '../types/core/event.ts';
import { Namespace } from '../types/core/namespace.ts';
import { Node } from '../types/core/node.ts';
import { PersistentVolumeClaim } from '../types/core/persistent-volume-claim.ts';
import { PersistentVolume } from '../types/core/persistent-volume.ts';
import { Binding, Pod, PodTemplate } from '../types/core/pod.ts';
import { LimitRange, ResourceQuota } from '../types/core/quota.ts';
import { ReplicationController } from '../types/core/replication-controller.ts';
import { ServiceAccount } from '../types/core/service-account.ts';
import { Endpoints, Service } from '../types/core/service.ts';
import { clusterScopedSelectableFields, defineResource, namespacedSelectableFields } from './defaults.ts';
import type { Resource } from '../resource.ts';

export const pods: Resource<Pod> = defineResource<Pod>({
  group: '',
  kind: 'Pod',
  plural: 'pods',
  shortNames: ['po'],
  categories: ['all'],
  schema: Pod,
  subresources: [
    'status',
    'binding',
    'log',
    'exec',
    'attach',
    'portforward',
    'proxy',
    'eviction',
    'ephemeralcontainers',
    'resize',
  ],
  columns: podColumns,
  selectableFields: {
    ...namespacedSelectableFields,
    'spec.nodeName': (pod) => pod.spec.nodeName ?? '',
    'spec.restartPolicy': (pod) => pod.spec.restartPolicy ?? '',
    'spec.schedulerName': (pod) => pod.spec.schedulerName ?? '',
    'spec.serviceAccountName': (pod) => pod.spec.serviceAccountName ?? '',
    'spec.hostNetwork': (pod) => String(pod.spec.hostNetwork ?? false),
    'status.phase': (pod) => pod.status?.phase ?? '',
    'status.podIP': (pod) => pod.status?.podIP ?? '',
    'status.podIPs': (pod) => pod.status?.podIP ?? '',
    'status.nominatedNodeName': (pod) => pod.status?.nominatedNodeName ?? '',
  },
});

export const nodes: Resource<Node> = defineResource<Node>({
  group: '',
  kind: 'Node',
  plural: 'nodes',
  shortNames: ['no'],
  namespaced: false,
  schema: Node,
  subresources: ['status', 'proxy'],
  columns: nodeColumns,
  selectableFields: {
    ...clusterScopedSelectableFields,
    'spec.unschedulable': (node) => String(node.spec.unschedulable ?? false),
  },
});

export const namespaces: Resource<Namespace> = defineResource<Namespace>({
  group: '',
  kind: 'Namespace',
  plural: 'namespaces',
  shortNames: ['ns'],
  namespaced: false,
  schema: Namespace,
  subresources: ['status', 'finalize'],
  columns: namespaceColumns,
  selectableFields: { ...clusterScopedSelectableFields, 'status.phase': (namespace) => namespace.status?.phase ?? '' },
  noCollectionDelete: true,
});

export const services: Resource<Service> = defineResource<Service>({
  group: '',
  kind: 'Service',
  plural: 'services',
  shortNames: ['svc'],
  categories: ['all'],
  schema: Service,
  subresources: ['status', 'proxy'],
  columns: serviceColumns,
  selectableFields: {
    ...namespacedSelectableFields,
    'spec.clusterIP': (service) => service.spec.clusterIP ?? '',
    'spec.type': (service) => service.spec.type ?? '',
  },
});

export const endpoints: Resource<Endpoints> = defineResource<Endpoints>({
  group: '',
  kind: 'Endpoints',
  plural: 'endpoints',
  shortNames: ['ep'],
  schema: Endpoints,
  columns: endpointsColumns,
  deprecation: 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
});

export const configMaps: Resource<ConfigMap> = defineResource<ConfigMap>({
  group: '',
  kind: 'ConfigMap',
  plural: 'configmaps',
  shortNames: ['cm'],
  schema: ConfigMap,
  columns: configMapColumns,
});

export const secrets: Resource<Secret> = defineResource<Secret>({
  group: '',
  kind: 'Secret',
  plural: 'secrets',
  schema: Secret,
  columns: secretColumns,
  selectableFields: { ...namespacedSelectableFields, type: (secret) => secret.type ?? '' },
});

export const serviceAccounts: Resource<ServiceAccount> = defineResource<ServiceAccount>({
  group: '',
  kind: 'ServiceAccount',
  plural: 'serviceaccounts',
  shortNames: ['sa'],
  schema: ServiceAccount,
  subresources: ['token'],
  columns: serviceAccountColumns,
});

export const events: Resource<Event> = defineResource<Event>({
  group: '',
  kind: 'Event',
  plural: 'events',
  shortNames: ['ev'],
  schema: Event,
  columns: eventColumns,
  storage: 'events',
  selectableFields: {
    ...namespacedSelectableFields,
    'involvedObject.kind': (event) => event.involvedObject.kind ?? '',
    'involvedObject.namespace': (event) => event.involvedObject.namespace ?? '',
    'involvedObject.name': (event) => event.involvedObject.name ?? '',
    'involvedObject.uid': (event) => event.involvedObject.uid ?? '',
    'involvedObject.apiVersion': (event) => event.involvedObject.apiVersion ?? '',
    'involvedObject.resourceVersion': (event) => event.involvedObject.resourceVersion ?? '',
    'involvedObject.fieldPath': (event) => event.involvedObject.fieldPath ?? '',
    reason: (event) => event.reason ?? '',
    reportingComponent: (event) => event.reportingComponent ?? '',
    source: (event) => event.source?.component ?? event.reportingComponent ?? '',
    type: (event) => event.type ?? '',
  },
});

export const podTemplates: Resource<PodTemplate> = defineResource<PodTemplate>({
  group: '',
  kind: 'PodTemplate',
  plural: 'podtemplates',
  schema: PodTemplate,
  columns: podTemplateColumns,
});

export const replicationControllers: Resource<ReplicationController> = defineResource<ReplicationController>({
  group: '',
  kind: 'ReplicationController',
  plural: 'replicationcontrollers',
  shortNames: ['rc'],
  categories: ['all'],
  schema: ReplicationController,
  subresources: ['status', 'scale'],
  columns: replicationControllerColumns,
  selectableFields: {
    ...namespacedSelectableFields,
    'status.replicas': (controller) => String(controller.status?.replicas ?? 0),
  },
});

export const limitRanges: Resource<LimitRange> = defineResource<LimitRange>({
  group: '',
  kind: 'LimitRange',
  plural: 'limitranges',
  shortNames: ['limits'],
  schema: LimitRange,
  columns: limitRangeColumns,
});

export const resourceQuotas: Resource<ResourceQuota> = defineResource<ResourceQuota>({
  group: '',
  kind: 'ResourceQuota',
  plural: 'resourcequotas',
  shortNames: ['quota'],
  schema: ResourceQuota,
  subresources: ['status'],
  columns: resourceQuotaColumns,
});

export const persistentVolumes: Resource<PersistentVolume> = defineResource<PersistentVolume>({
  group: '',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
  shortNames: ['pv'],
  namespaced: false,
  schema: PersistentVolume,
  subresources: ['status'],
  columns: persistentVolumeColumns,
});

export const persistentVolumeClaims: Resource<PersistentVolumeClaim> = defineResource<PersistentVolumeClaim>({
  group: '',
  kind: 'PersistentVolumeClaim',
  plural: 'persistentvolumeclaims',
  shortNames: ['pvc'],
  schema: PersistentVolumeClaim,
  subresources: ['status'],
  columns: persistentVolumeClaimColumns,
});

export const componentStatuses: Resource<ComponentStatus> = defineResource<ComponentStatus>({
  group: '',
  kind: 'ComponentStatus',
  plural: 'componentstatuses',
  shortNames: ['cs'],
  namespaced: false,
  schema: ComponentStatus,
  deprecation: 'v1 ComponentStatus is deprecated in v1.19+',
  verbs: ['get', 'list'],
  stored: false,
  columns: componentStatusColumns,
});

export const bindings: Resource<Binding> = defineResource<Binding>({
  group: '',
  kind: 'Binding',
  plural: 'bindings',
  schema: Binding,
  verbs: ['create'],
  stored: false,
});

export interface ListedKind {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly isNamespaced: boolean;
}

const admission = 'admissionregistration.k8s.io/v1';

/** The kinds that decide where pods run and whether they start. A browser loads this list, so it has no schemas. */
export const listedKinds: readonly ListedKind[] = [
  ...inNamespaces('v1', 'Pod', 'ReplicationController', 'Service', 'PersistentVolumeClaim', 'Event'),
  ...inNamespaces('apps/v1', 'ReplicaSet', 'Deployment', 'StatefulSet', 'DaemonSet', 'ControllerRevision'),
  ...inNamespaces('batch/v1', 'Job', 'CronJob'),
  ...inNamespaces('v1', 'ConfigMap', 'Secret', 'ServiceAccount', 'ResourceQuota', 'LimitRange'),
  ...inNamespaces('policy/v1', 'PodDisruptionBudget'),
  ...inNamespaces('autoscaling/v2', 'HorizontalPodAutoscaler'),
  ...inNamespaces('discovery.k8s.io/v1', 'EndpointSlice'),
  ...inNamespaces('networking.k8s.io/v1', 'Ingress'),
  ...inCluster('v1', 'Node', 'Namespace', 'PersistentVolume'),
  ...inCluster('storage.k8s.io/v1', 'StorageClass', 'CSINode'),
  ...inCluster('scheduling.k8s.io/v1', 'PriorityClass'),
  ...inCluster('node.k8s.io/v1', 'RuntimeClass'),
  ...inCluster('networking.k8s.io/v1', 'IngressClass', 'ServiceCIDR'),
  ...inCluster(admission, 'MutatingWebhookConfiguration', 'ValidatingWebhookConfiguration'),
  ...inCluster(admission, 'MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'),
  ...inCluster(admission, 'ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding'),
];

export const definitions: ListedKind = listed('apiextensions.k8s.io/v1', 'CustomResourceDefinition', false);

function inNamespaces(apiVersion: string, ...kinds: string[]): ListedKind[] {
  return kinds.map((kind) => listed(apiVersion, kind, true));
}

function inCluster(apiVersion: string, ...kinds: string[]): ListedKind[] {
  return kinds.map((kind) => listed(apiVersion, kind, false));
}

function listed(apiVersion: string, kind: string, isNamespaced: boolean): ListedKind {
  const plural = `${kind.toLowerCase().replace(/s$/, 'se').replace(/y$/, 'ie')}s`;
  return { apiVersion, kind, plural, isNamespaced };
}

import {
  alwaysWritten,
  boolean,
  Condition,
  int32,
  int64,
  intOrString,
  LabelSelector,
  list,
  map,
  object,
  objectFields,
  ObjectMeta,
  optional,
  pointer,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { UnhealthyPodEvictionPolicyType } from './enums.ts';

export const PodDisruptionBudgetSpec = object('io.k8s.api.policy.v1.PodDisruptionBudgetSpec', {
  maxUnavailable: pointer(
    3,
    intOrString,
    'Maximum number of selected pods that may be unavailable after an eviction, as a number or a percentage.',
  ),
  minAvailable: pointer(
    1,
    intOrString,
    'Minimum number of selected pods that must be available after an eviction, as a number or a percentage.',
  ),
  selector: optional(2, { ...LabelSelector, patchStrategy: 'replace' }, 'Selects the pods that the budget applies to.'),
  unhealthyPodEvictionPolicy: pointer(
    4,
    UnhealthyPodEvictionPolicyType,
    'When pods that are not ready can be evicted: IfHealthyBudget (the default) or AlwaysAllow.',
  ),
});
export type PodDisruptionBudgetSpec = Static<typeof PodDisruptionBudgetSpec>;

export const PodDisruptionBudgetStatus = object('io.k8s.api.policy.v1.PodDisruptionBudgetStatus', {
  conditions: optional(
    7,
    list(Condition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the budget, such as DisruptionAllowed.',
  ),
  currentHealthy: alwaysWritten(4, int32, 'Current number of healthy pods.'),
  desiredHealthy: alwaysWritten(5, int32, 'Minimum number of healthy pods.'),
  disruptedPods: optional(2, map(time), 'Pods whose eviction was allowed, but that have not been deleted yet.'),
  disruptionsAllowed: alwaysWritten(3, int32, 'Number of pods that can currently be evicted.'),
  expectedPods: alwaysWritten(6, int32, 'Total number of pods that the budget applies to.'),
  observedGeneration: optional(1, int64, 'Generation of the spec that this status is based on.'),
});
export type PodDisruptionBudgetStatus = Static<typeof PodDisruptionBudgetStatus>;

export const PodDisruptionBudget = object(
  'io.k8s.api.policy.v1.PodDisruptionBudget',
  {
    ...objectFields,
    spec: stored(2, PodDisruptionBudgetSpec, 'Desired state of the object.'),
    status: optional(3, PodDisruptionBudgetStatus, 'Most recently observed state of the object.'),
  },
  {
    doc: 'Limits how many pods of an application can be evicted at the same time, for example when nodes are drained.',
  },
);
export type PodDisruptionBudget = Static<typeof PodDisruptionBudget>;

export const Preconditions = object('io.k8s.apimachinery.pkg.apis.meta.v1.Preconditions', {
  resourceVersion: pointer(2, string, 'The deletion fails if the object has another resourceVersion.'),
  uid: pointer(1, string, 'The deletion fails if the object has another UID.'),
});
export type Preconditions = Static<typeof Preconditions>;

export const DeleteOptions = object('io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions', {
  apiVersion: optional(string, 'API version of the options.'),
  dryRun: optional(5, list(string, { listType: 'atomic' }), 'All: the request is checked, but nothing is deleted.'),
  gracePeriodSeconds: pointer(1, int64, 'Seconds until the object is removed. 0 means immediately.'),
  ignoreStoreReadErrorWithClusterBreakingPotential: pointer(
    6,
    boolean,
    'Whether to delete the object even if its stored data cannot be read. Its finalizers are ignored then.',
  ),
  kind: optional(string, 'Kind of the options: DeleteOptions.'),
  orphanDependents: pointer(3, boolean, 'Deprecated: use propagationPolicy.'),
  preconditions: optional(2, Preconditions, 'Conditions that the object must meet.'),
  propagationPolicy: pointer(4, string, 'What happens to dependent objects: Orphan, Background or Foreground.'),
});
export type DeleteOptions = Static<typeof DeleteOptions>;

export const Eviction = object(
  'io.k8s.api.policy.v1.Eviction',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    deleteOptions: optional(2, DeleteOptions, 'Options for the deletion of the pod.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
  },
  { doc: 'A request to evict a pod, which is granted if the PodDisruptionBudgets allow it.' },
);
export type Eviction = Static<typeof Eviction>;

import {
  alwaysWritten,
  boolean,
  conditionFields,
  int32,
  int64,
  intOrString,
  LabelSelector,
  list,
  object,
  objectFields,
  ObjectMeta,
  optional,
  pointer,
  rawExtension,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import {
  DaemonSetUpdateStrategyType,
  DeploymentStrategyType,
  PodManagementPolicyType,
  StatefulSetUpdateStrategyType,
} from './enums.ts';
import { PersistentVolumeClaim } from './core/persistent-volume-claim.ts';
import { PodTemplateSpec } from './core/pod.ts';

export const RollingUpdateDeployment = object('io.k8s.api.apps.v1.RollingUpdateDeployment', {
  maxSurge: pointer(
    2,
    intOrString,
    'Maximum number of pods above the desired number during the update, as a number or a percentage. Defaults to 25%.',
  ),
  maxUnavailable: pointer(
    1,
    intOrString,
    'Maximum number of unavailable pods during the update, as a number or a percentage. Defaults to 25%.',
  ),
});
export type RollingUpdateDeployment = Static<typeof RollingUpdateDeployment>;

export const DeploymentStrategy = object(
  'io.k8s.api.apps.v1.DeploymentStrategy',
  {
    rollingUpdate: optional(2, RollingUpdateDeployment, 'Settings for the strategy RollingUpdate.'),
    type: optional(
      1,
      DeploymentStrategyType,
      'Update strategy: RollingUpdate (the default), or Recreate to stop all old pods before new ones are created.',
    ),
  },
  { patchStrategy: 'retainKeys' },
);
export type DeploymentStrategy = Static<typeof DeploymentStrategy>;

export const DeploymentSpec = object('io.k8s.api.apps.v1.DeploymentSpec', {
  minReadySeconds: optional(5, int32, 'Time in seconds that a new pod must be ready before it counts as available.'),
  paused: optional(
    7,
    boolean,
    'Whether the Deployment is paused. While it is, changes of the template are not rolled out.',
  ),
  progressDeadlineSeconds: pointer(
    9,
    int32,
    'Time in seconds without progress after which a rollout is reported as failed. Defaults to 600.',
  ),
  replicas: pointer(1, int32, 'Desired number of pods. Defaults to 1.'),
  revisionHistoryLimit: pointer(6, int32, 'Number of old ReplicaSets to keep for rollbacks. Defaults to 10.'),
  selector: required(
    2,
    LabelSelector,
    'Selects the pods of the Deployment. Must match the labels of the template, and cannot be changed.',
  ),
  strategy: alwaysWritten(4, DeploymentStrategy, 'How to replace pods when the template changes.'),
  template: required(3, PodTemplateSpec, 'Template of the pods.'),
});
export type DeploymentSpec = Static<typeof DeploymentSpec>;

export const DeploymentCondition = object('io.k8s.api.apps.v1.DeploymentCondition', {
  lastTransitionTime: optional(7, time, "Time of the last change of the condition's status."),
  lastUpdateTime: optional(6, time, 'Time when the condition was last updated.'),
  message: optional(5, string, 'Human-readable details about the last change.'),
  reason: optional(4, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Available, Progressing or ReplicaFailure.'),
});
export type DeploymentCondition = Static<typeof DeploymentCondition>;

export const DeploymentStatus = object('io.k8s.api.apps.v1.DeploymentStatus', {
  availableReplicas: optional(4, int32, 'Number of pods that have been ready for at least minReadySeconds.'),
  collisionCount: pointer(8, int32, 'Number of hash collisions in the names of ReplicaSets.'),
  conditions: optional(
    6,
    list(DeploymentCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the Deployment: Available, Progressing and ReplicaFailure.',
  ),
  observedGeneration: optional(1, int64, 'Generation of the spec that this status is based on.'),
  readyReplicas: optional(7, int32, 'Number of ready pods.'),
  replicas: optional(2, int32, 'Number of pods, of all revisions, that are not terminating.'),
  terminatingReplicas: pointer(9, int32, 'Number of pods that are terminating.'),
  unavailableReplicas: optional(5, int32, 'Number of pods that are missing or not available yet.'),
  updatedReplicas: optional(3, int32, 'Number of pods of the current template.'),
});
export type DeploymentStatus = Static<typeof DeploymentStatus>;

export const Deployment = object(
  'io.k8s.api.apps.v1.Deployment',
  {
    ...objectFields,
    spec: stored(2, DeploymentSpec, 'Desired state of the Deployment.'),
    status: optional(3, DeploymentStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Keeps a number of identical pods running, and replaces them gradually when their template changes.' },
);
export type Deployment = Static<typeof Deployment>;

export const ReplicaSetSpec = object('io.k8s.api.apps.v1.ReplicaSetSpec', {
  minReadySeconds: optional(4, int32, 'Time in seconds that a new pod must be ready before it counts as available.'),
  replicas: pointer(1, int32, 'Desired number of pods. Defaults to 1.'),
  selector: required(
    2,
    LabelSelector,
    'Selects the pods of the ReplicaSet. Must match the labels of the template, and cannot be changed.',
  ),
  template: alwaysWritten(3, PodTemplateSpec, 'Template of the pods.'),
});
export type ReplicaSetSpec = Static<typeof ReplicaSetSpec>;

export const ReplicaSetCondition = object('io.k8s.api.apps.v1.ReplicaSetCondition', conditionFields);
export type ReplicaSetCondition = Static<typeof ReplicaSetCondition>;

export const ReplicaSetStatus = object('io.k8s.api.apps.v1.ReplicaSetStatus', {
  availableReplicas: optional(5, int32, 'Number of pods that have been ready for at least minReadySeconds.'),
  conditions: optional(
    6,
    list(ReplicaSetCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the ReplicaSet.',
  ),
  fullyLabeledReplicas: optional(2, int32, 'Number of pods that have all labels of the template.'),
  observedGeneration: optional(3, int64, 'Generation of the spec that this status is based on.'),
  readyReplicas: optional(4, int32, 'Number of ready pods.'),
  replicas: required(1, int32, 'Number of pods that are not terminating.'),
  terminatingReplicas: pointer(7, int32, 'Number of pods that are terminating.'),
});
export type ReplicaSetStatus = Static<typeof ReplicaSetStatus>;

export const ReplicaSet = object(
  'io.k8s.api.apps.v1.ReplicaSet',
  {
    ...objectFields,
    spec: stored(2, ReplicaSetSpec, 'Desired state of the ReplicaSet.'),
    status: optional(3, ReplicaSetStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Keeps a number of identical pods running. Usually managed by a Deployment.' },
);
export type ReplicaSet = Static<typeof ReplicaSet>;

export const StatefulSetOrdinals = object('io.k8s.api.apps.v1.StatefulSetOrdinals', {
  start: alwaysWritten(1, int32, 'Number of the first pod. Defaults to 0.'),
});
export type StatefulSetOrdinals = Static<typeof StatefulSetOrdinals>;

export const StatefulSetPersistentVolumeClaimRetentionPolicy = object(
  'io.k8s.api.apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy',
  {
    whenDeleted: optional(
      1,
      string,
      'What to do with the claims when the StatefulSet is deleted: Retain (the default) or Delete.',
    ),
    whenScaled: optional(
      2,
      string,
      'What to do with the claims of pods that are removed by scaling down: Retain (the default) or Delete.',
    ),
  },
);
export type StatefulSetPersistentVolumeClaimRetentionPolicy = Static<
  typeof StatefulSetPersistentVolumeClaimRetentionPolicy
>;

export const RollingUpdateStatefulSetStrategy = object('io.k8s.api.apps.v1.RollingUpdateStatefulSetStrategy', {
  maxUnavailable: pointer(
    2,
    intOrString,
    'Maximum number of unavailable pods during the update, as a number or a percentage. Defaults to 1.',
  ),
  partition: pointer(
    1,
    int32,
    'Number of the first pod to update. Pods with a lower number keep the old template. Defaults to 0.',
  ),
});
export type RollingUpdateStatefulSetStrategy = Static<typeof RollingUpdateStatefulSetStrategy>;

export const StatefulSetUpdateStrategy = object('io.k8s.api.apps.v1.StatefulSetUpdateStrategy', {
  rollingUpdate: optional(2, RollingUpdateStatefulSetStrategy, 'Settings for the strategy RollingUpdate.'),
  type: optional(
    1,
    StatefulSetUpdateStrategyType,
    'Update strategy: RollingUpdate (the default), or OnDelete to update a pod only when you delete it. Recreate is refused, because its feature is off.',
  ),
});
export type StatefulSetUpdateStrategy = Static<typeof StatefulSetUpdateStrategy>;

export const StatefulSetSpec = object('io.k8s.api.apps.v1.StatefulSetSpec', {
  minReadySeconds: optional(9, int32, 'Time in seconds that a new pod must be ready before it counts as available.'),
  ordinals: optional(11, StatefulSetOrdinals, 'Numbering of the pods.'),
  persistentVolumeClaimRetentionPolicy: optional(
    10,
    StatefulSetPersistentVolumeClaimRetentionPolicy,
    'When to delete the claims that were created from volumeClaimTemplates.',
  ),
  podManagementPolicy: optional(
    6,
    PodManagementPolicyType,
    'How to create and delete pods: OrderedReady (the default) for one after the other, or Parallel for all at the same time.',
  ),
  replicas: pointer(1, int32, 'Desired number of pods. Defaults to 1.'),
  revisionHistoryLimit: pointer(8, int32, 'Number of old revisions to keep for rollbacks. Defaults to 10.'),
  selector: required(
    2,
    LabelSelector,
    'Selects the pods of the StatefulSet. Must match the labels of the template, and cannot be changed.',
  ),
  serviceName: alwaysWritten(
    5,
    string,
    'Name of the headless Service that provides the DNS names of the pods. You must create it yourself.',
  ),
  template: required(
    3,
    PodTemplateSpec,
    'Template of the pods. Each pod keeps its name, <StatefulSet>-<number>, and its claims when it is replaced.',
  ),
  updateStrategy: alwaysWritten(7, StatefulSetUpdateStrategy, 'How to replace pods when the template changes.'),
  volumeClaimTemplates: optional(
    4,
    list(PersistentVolumeClaim, { listType: 'atomic' }),
    'Templates of PersistentVolumeClaims. Each pod gets its own claims.',
  ),
});
export type StatefulSetSpec = Static<typeof StatefulSetSpec>;

export const StatefulSetCondition = object('io.k8s.api.apps.v1.StatefulSetCondition', conditionFields);
export type StatefulSetCondition = Static<typeof StatefulSetCondition>;

export const StatefulSetStatus = object('io.k8s.api.apps.v1.StatefulSetStatus', {
  availableReplicas: alwaysWritten(11, int32, 'Number of pods that have been ready for at least minReadySeconds.'),
  collisionCount: pointer(9, int32, 'Number of hash collisions in the names of revisions.'),
  conditions: optional(
    10,
    list(StatefulSetCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the StatefulSet.',
  ),
  currentReplicas: optional(4, int32, 'Number of pods of currentRevision.'),
  currentRevision: optional(6, string, 'Revision of the pods that have not been updated yet.'),
  observedGeneration: optional(1, int64, 'Generation of the spec that this status is based on.'),
  readyReplicas: optional(3, int32, 'Number of ready pods.'),
  replicas: required(2, int32, 'Number of pods.'),
  updateRevision: optional(7, string, 'Newest revision, which pods are being updated to.'),
  updatedReplicas: optional(5, int32, 'Number of pods of updateRevision.'),
});
export type StatefulSetStatus = Static<typeof StatefulSetStatus>;

export const StatefulSet = object(
  'io.k8s.api.apps.v1.StatefulSet',
  {
    ...objectFields,
    spec: stored(2, StatefulSetSpec, 'Desired state of the object.'),
    status: optional(3, StatefulSetStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Runs pods that each keep a stable name and their own storage.' },
);
export type StatefulSet = Static<typeof StatefulSet>;

export const RollingUpdateDaemonSet = object('io.k8s.api.apps.v1.RollingUpdateDaemonSet', {
  maxSurge: pointer(
    2,
    intOrString,
    'Maximum number of nodes that may run an additional, updated pod during the update, as a number or a percentage. Defaults to 0.',
  ),
  maxUnavailable: pointer(
    1,
    intOrString,
    'Maximum number of nodes without an available pod during the update, as a number or a percentage. Defaults to 1.',
  ),
});
export type RollingUpdateDaemonSet = Static<typeof RollingUpdateDaemonSet>;

export const DaemonSetUpdateStrategy = object('io.k8s.api.apps.v1.DaemonSetUpdateStrategy', {
  rollingUpdate: optional(2, RollingUpdateDaemonSet, 'Settings for the strategy RollingUpdate.'),
  type: optional(
    1,
    DaemonSetUpdateStrategyType,
    'Update strategy: RollingUpdate (the default), or OnDelete to update a pod only when you delete it.',
  ),
});
export type DaemonSetUpdateStrategy = Static<typeof DaemonSetUpdateStrategy>;

export const DaemonSetSpec = object('io.k8s.api.apps.v1.DaemonSetSpec', {
  minReadySeconds: optional(4, int32, 'Time in seconds that a new pod must be ready before it counts as available.'),
  revisionHistoryLimit: pointer(6, int32, 'Number of old revisions to keep for rollbacks. Defaults to 10.'),
  selector: required(
    1,
    LabelSelector,
    'Selects the pods of the DaemonSet. Must match the labels of the template, and cannot be changed.',
  ),
  template: required(2, PodTemplateSpec, 'Template of the pods. One pod runs on each node that matches it.'),
  updateStrategy: alwaysWritten(3, DaemonSetUpdateStrategy, 'How to replace pods when the template changes.'),
});
export type DaemonSetSpec = Static<typeof DaemonSetSpec>;

export const DaemonSetCondition = object('io.k8s.api.apps.v1.DaemonSetCondition', conditionFields);
export type DaemonSetCondition = Static<typeof DaemonSetCondition>;

export const DaemonSetStatus = object('io.k8s.api.apps.v1.DaemonSetStatus', {
  collisionCount: pointer(9, int32, 'Number of hash collisions in the names of revisions.'),
  conditions: optional(
    10,
    list(DaemonSetCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the DaemonSet.',
  ),
  currentNumberScheduled: required(1, int32, 'Number of nodes that run the pod and should run it.'),
  desiredNumberScheduled: required(3, int32, 'Number of nodes that should run the pod.'),
  numberAvailable: optional(7, int32, 'Number of nodes with an available pod.'),
  numberMisscheduled: required(2, int32, 'Number of nodes that run the pod but should not.'),
  numberReady: required(4, int32, 'Number of nodes with a ready pod.'),
  numberUnavailable: optional(8, int32, 'Number of nodes that should have an available pod but do not.'),
  observedGeneration: optional(5, int64, 'Generation of the spec that this status is based on.'),
  updatedNumberScheduled: optional(6, int32, 'Number of nodes that run a pod of the current template.'),
});
export type DaemonSetStatus = Static<typeof DaemonSetStatus>;

export const DaemonSet = object(
  'io.k8s.api.apps.v1.DaemonSet',
  {
    ...objectFields,
    spec: stored(2, DaemonSetSpec, 'Desired state of the object.'),
    status: optional(3, DaemonSetStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Runs a copy of a pod on each node, or on the nodes that its template selects.' },
);
export type DaemonSet = Static<typeof DaemonSet>;

export const ControllerRevision = object(
  'io.k8s.api.apps.v1.ControllerRevision',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    data: optional(2, rawExtension, 'Saved state of the workload.'),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    revision: required(3, int64, 'Number of the revision. Newer revisions have higher numbers.'),
  },
  { doc: 'A saved revision of a DaemonSet or StatefulSet, for rollbacks.' },
);
export type ControllerRevision = Static<typeof ControllerRevision>;

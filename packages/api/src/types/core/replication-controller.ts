import {
  conditionFields,
  int32,
  int64,
  list,
  map,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { PodTemplateSpec } from './pod.ts';

export const ReplicationControllerSpec = object('io.k8s.api.core.v1.ReplicationControllerSpec', {
  minReadySeconds: optional(4, int32, 'Time in seconds that a new pod must be ready before it counts as available.'),
  replicas: pointer(1, int32, 'Desired number of pods. Defaults to 1.'),
  selector: optional(
    2,
    map(string, { mapType: 'atomic' }),
    'Labels of the pods of the ReplicationController. Defaults to the labels of the template.',
  ),
  template: optional(3, PodTemplateSpec, 'Template of the pods.'),
});
export type ReplicationControllerSpec = Static<typeof ReplicationControllerSpec>;

export const ReplicationControllerCondition = object(
  'io.k8s.api.core.v1.ReplicationControllerCondition',
  conditionFields,
);
export type ReplicationControllerCondition = Static<typeof ReplicationControllerCondition>;

export const ReplicationControllerStatus = object('io.k8s.api.core.v1.ReplicationControllerStatus', {
  availableReplicas: optional(5, int32, 'Number of pods that have been ready for at least minReadySeconds.'),
  conditions: optional(
    6,
    list(ReplicationControllerCondition, {
      listType: 'map',
      mapKeys: ['type'],
      patchStrategy: 'merge',
      patchMergeKey: 'type',
    }),
    'Current conditions of the ReplicationController.',
  ),
  fullyLabeledReplicas: optional(2, int32, 'Number of pods that have all labels of the template.'),
  observedGeneration: optional(3, int64, 'Generation of the spec that this status is based on.'),
  readyReplicas: optional(4, int32, 'Number of ready pods.'),
  replicas: required(1, int32, 'Number of pods.'),
});
export type ReplicationControllerStatus = Static<typeof ReplicationControllerStatus>;

export const ReplicationController = object(
  'io.k8s.api.core.v1.ReplicationController',
  {
    ...objectFields,
    spec: stored(2, ReplicationControllerSpec, 'Desired state of the object.'),
    status: optional(3, ReplicationControllerStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Keeps a number of identical pods running. Use a Deployment instead.' },
);
export type ReplicationController = Static<typeof ReplicationController>;

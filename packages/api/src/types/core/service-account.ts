import {
  boolean,
  list,
  object,
  ObjectMeta,
  optional,
  pointer,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { LocalObjectReference, ObjectReference } from './references.ts';

export const ServiceAccount = object(
  'io.k8s.api.core.v1.ServiceAccount',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    automountServiceAccountToken: pointer(
      4,
      boolean,
      'Whether to mount a token of the service account into its pods. Pods can override it.',
    ),
    imagePullSecrets: optional(
      3,
      list(LocalObjectReference, { listType: 'atomic' }),
      'Secrets with credentials for pulling the images of pods that run as this service account.',
    ),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    secrets: optional(
      2,
      list(ObjectReference, { listType: 'map', mapKeys: ['name'], patchStrategy: 'merge', patchMergeKey: 'name' }),
      'Deprecated: Secrets that pods of this service account may use.',
    ),
  },
  { doc: 'An identity for the processes in pods.' },
);
export type ServiceAccount = Static<typeof ServiceAccount>;

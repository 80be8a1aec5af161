import {
  list,
  map,
  object,
  ObjectMeta,
  optional,
  quantity,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { Toleration } from './core/scheduling.ts';

export const Overhead = object('io.k8s.api.node.v1.Overhead', {
  podFixed: optional(1, map(quantity), 'Resources that each pod needs in addition to those of its containers.'),
});
export type Overhead = Static<typeof Overhead>;

export const Scheduling = object('io.k8s.api.node.v1.Scheduling', {
  nodeSelector: optional(1, map(string, { mapType: 'atomic' }), 'Labels of nodes that support the RuntimeClass.'),
  tolerations: optional(
    2,
    list(Toleration, { listType: 'atomic' }),
    'Tolerations that are added to pods of the RuntimeClass.',
  ),
});
export type Scheduling = Static<typeof Scheduling>;

export const RuntimeClass = object(
  'io.k8s.api.node.v1.RuntimeClass',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    handler: required(
      2,
      string,
      'Name of the handler in the configuration of the container runtime. It cannot be changed.',
    ),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    overhead: optional(3, Overhead, 'Resources that running a pod needs in addition to those of its containers.'),
    scheduling: optional(4, Scheduling, 'Constraints on the nodes that pods of the RuntimeClass can run on.'),
  },
  { doc: 'A container runtime configuration, such as a sandboxed runtime, that pods can select.' },
);
export type RuntimeClass = Static<typeof RuntimeClass>;

import { list, object, ObjectMeta, optional, required, stored, string, type Static } from '@wherry/apimachinery';

export const ComponentCondition = object('io.k8s.api.core.v1.ComponentCondition', {
  error: optional(4, string, 'Error of the health check.'),
  message: optional(3, string, 'Result of the health check.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Always Healthy.'),
});
export type ComponentCondition = Static<typeof ComponentCondition>;

export const ComponentStatus = object(
  'io.k8s.api.core.v1.ComponentStatus',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    conditions: optional(
      2,
      list(ComponentCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
      'Health of the component.',
    ),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
  },
  { doc: 'Deprecated: status of a component of the control plane.' },
);
export type ComponentStatus = Static<typeof ComponentStatus>;

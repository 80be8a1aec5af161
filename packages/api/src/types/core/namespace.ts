import {
  conditionFields,
  list,
  object,
  objectFields,
  optional,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { NamespacePhase } from '../enums.ts';
import { renumbered } from '../numbering.ts';

export const NamespaceSpec = object('io.k8s.api.core.v1.NamespaceSpec', {
  finalizers: optional(
    1,
    list(string, { listType: 'atomic' }),
    'Finalizers that must be removed before the namespace can be deleted.',
  ),
});
export type NamespaceSpec = Static<typeof NamespaceSpec>;

export const NamespaceCondition = object(
  'io.k8s.api.core.v1.NamespaceCondition',
  renumbered(conditionFields, { lastTransitionTime: 4, message: 6, reason: 5 }),
);
export type NamespaceCondition = Static<typeof NamespaceCondition>;

export const NamespaceStatus = object('io.k8s.api.core.v1.NamespaceStatus', {
  conditions: optional(
    2,
    list(NamespaceCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions of the namespace, which report problems with its deletion.',
  ),
  phase: optional(1, NamespacePhase, 'Phase of the namespace: Active or Terminating.'),
});
export type NamespaceStatus = Static<typeof NamespaceStatus>;

export const Namespace = object(
  'io.k8s.api.core.v1.Namespace',
  {
    ...objectFields,
    spec: stored(2, NamespaceSpec, 'Desired state of the namespace.'),
    status: optional(3, NamespaceStatus, 'Current phase of the namespace.'),
  },
  { doc: 'A scope for the names of objects.' },
);
export type Namespace = Static<typeof Namespace>;

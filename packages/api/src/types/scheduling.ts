import {
  alwaysWritten,
  boolean,
  int32,
  object,
  ObjectMeta,
  optional,
  pointer,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { PreemptionPolicy } from './enums.ts';

export const PriorityClass = object(
  'io.k8s.api.scheduling.v1.PriorityClass',
  {
    apiVersion: optional(string, 'API group and version of this object.'),
    description: optional(4, string, 'Human-readable description of when to use this class.'),
    globalDefault: optional(
      3,
      boolean,
      'Whether this class is used for pods that do not specify one. Only one class can be the default.',
    ),
    kind: optional(string, 'Kind of this object.'),
    metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    preemptionPolicy: pointer(
      5,
      PreemptionPolicy,
      'Whether pods of this class can preempt pods with lower priority: PreemptLowerPriority (the default) or Never. It cannot be changed.',
    ),
    value: alwaysWritten(
      2,
      int32,
      'Priority of the pods of this class. Pods with a higher value are scheduled first. It cannot be changed.',
    ),
  },
  { doc: 'Maps a name to a priority for pods.' },
);
export type PriorityClass = Static<typeof PriorityClass>;

/** The built-in priority classes. No other class may have a name that starts with `system-`. */
export const systemPriorityClasses = [
  {
    name: 'system-node-critical',
    value: 2_000_001_000,
    description: 'Used for system critical pods that must not be moved from their current node.',
  },
  {
    name: 'system-cluster-critical',
    value: 2_000_000_000,
    description:
      'Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.',
  },
] as const;

import {
  int32,
  int64,
  LabelSelector,
  list,
  object,
  optional,
  pointer,
  required,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import {
  NodeInclusionPolicy,
  NodeSelectorOperator,
  TaintEffect,
  TolerationOperator,
  UnsatisfiableConstraintAction,
} from '../enums.ts';

export const Taint = object('io.k8s.api.core.v1.Taint', {
  effect: required(
    3,
    TaintEffect,
    'Effect on pods that do not tolerate the taint: NoSchedule, PreferNoSchedule or NoExecute (which also evicts running pods).',
  ),
  key: required(1, string, 'Key of the taint.'),
  timeAdded: pointer(4, time, 'Time at which the taint was added.'),
  value: optional(2, string, 'Value of the taint.'),
});
export type Taint = Static<typeof Taint>;

export const NodeSelectorRequirement = object('io.k8s.api.core.v1.NodeSelectorRequirement', {
  key: required(1, string, 'Label key, or field name, that the requirement applies to.'),
  operator: required(
    2,
    NodeSelectorOperator,
    'Relation between the key and the values: In, NotIn, Exists, DoesNotExist, Gt or Lt.',
  ),
  values: optional(
    3,
    list(string, { listType: 'atomic' }),
    'Values to compare with. Must be empty for Exists and DoesNotExist, and a single integer for Gt and Lt.',
  ),
});
export type NodeSelectorRequirement = Static<typeof NodeSelectorRequirement>;

export const NodeSelectorTerm = object(
  'io.k8s.api.core.v1.NodeSelectorTerm',
  {
    matchExpressions: optional(
      1,
      list(NodeSelectorRequirement, { listType: 'atomic' }),
      'Requirements for the labels of the node. All of them must be met.',
    ),
    matchFields: optional(
      2,
      list(NodeSelectorRequirement, { listType: 'atomic' }),
      'Requirements for the fields of the node. Only metadata.name is supported.',
    ),
  },
  { mapType: 'atomic' },
);
export type NodeSelectorTerm = Static<typeof NodeSelectorTerm>;

export const PreferredSchedulingTerm = object('io.k8s.api.core.v1.PreferredSchedulingTerm', {
  preference: required(2, NodeSelectorTerm, 'Requirements for nodes that are preferred.'),
  weight: required(1, int32, 'Weight of the preference, from 1 to 100.'),
});
export type PreferredSchedulingTerm = Static<typeof PreferredSchedulingTerm>;

export const NodeSelector = object(
  'io.k8s.api.core.v1.NodeSelector',
  {
    nodeSelectorTerms: required(
      1,
      list(NodeSelectorTerm, { listType: 'atomic' }),
      'Terms, of which at least one must match the node.',
    ),
  },
  { mapType: 'atomic' },
);
export type NodeSelector = Static<typeof NodeSelector>;

export const NodeAffinity = object('io.k8s.api.core.v1.NodeAffinity', {
  preferredDuringSchedulingIgnoredDuringExecution: optional(
    2,
    list(PreferredSchedulingTerm, { listType: 'atomic' }),
    'Preferences for nodes. The scheduler prefers the nodes with the highest sum of weights.',
  ),
  requiredDuringSchedulingIgnoredDuringExecution: optional(
    1,
    NodeSelector,
    'Requirements that a node must meet for the pod to be scheduled on it.',
  ),
});
export type NodeAffinity = Static<typeof NodeAffinity>;

export const PodAffinityTerm = object('io.k8s.api.core.v1.PodAffinityTerm', {
  labelSelector: optional(1, LabelSelector, 'Selects the other pods by their labels.'),
  matchLabelKeys: optional(
    5,
    list(string, { listType: 'atomic' }),
    'Label keys whose values are read from the pod and added to labelSelector as requirements for equal values.',
  ),
  mismatchLabelKeys: optional(
    6,
    list(string, { listType: 'atomic' }),
    'Label keys whose values are read from the pod and added to labelSelector as requirements for different values.',
  ),
  namespaceSelector: optional(4, LabelSelector, 'Selects the namespaces of the other pods by their labels.'),
  namespaces: optional(
    2,
    list(string, { listType: 'atomic' }),
    'Names of the namespaces of the other pods. Defaults to the namespace of this pod.',
  ),
  topologyKey: required(
    3,
    string,
    'Node label that defines a topology domain, such as kubernetes.io/hostname: nodes with the same value are in the same domain.',
  ),
});
export type PodAffinityTerm = Static<typeof PodAffinityTerm>;

export const WeightedPodAffinityTerm = object('io.k8s.api.core.v1.WeightedPodAffinityTerm', {
  podAffinityTerm: required(2, PodAffinityTerm, 'The preferred pod affinity.'),
  weight: required(1, int32, 'Weight of the preference, from 1 to 100.'),
});
export type WeightedPodAffinityTerm = Static<typeof WeightedPodAffinityTerm>;

export const PodAffinity = object('io.k8s.api.core.v1.PodAffinity', {
  preferredDuringSchedulingIgnoredDuringExecution: optional(
    2,
    list(WeightedPodAffinityTerm, { listType: 'atomic' }),
    'Preferences for running in the same topology domain as certain other pods.',
  ),
  requiredDuringSchedulingIgnoredDuringExecution: optional(
    1,
    list(PodAffinityTerm, { listType: 'atomic' }),
    'Requirements to run in the same topology domain as certain other pods.',
  ),
});
export type PodAffinity = Static<typeof PodAffinity>;

export const PodAntiAffinity = object('io.k8s.api.core.v1.PodAntiAffinity', {
  preferredDuringSchedulingIgnoredDuringExecution: optional(
    2,
    list(WeightedPodAffinityTerm, { listType: 'atomic' }),
    'Preferences for not running in the same topology domain as certain other pods.',
  ),
  requiredDuringSchedulingIgnoredDuringExecution: optional(
    1,
    list(PodAffinityTerm, { listType: 'atomic' }),
    'Requirements not to run in the same topology domain as certain other pods.',
  ),
});
export type PodAntiAffinity = Static<typeof PodAntiAffinity>;

export const Affinity = object('io.k8s.api.core.v1.Affinity', {
  nodeAffinity: optional(1, NodeAffinity, 'Constraints on the nodes that the pod can run on.'),
  podAffinity: optional(2, PodAffinity, 'Constraints to run near certain other pods.'),
  podAntiAffinity: optional(3, PodAntiAffinity, 'Constraints to run away from certain other pods.'),
});
export type Affinity = Static<typeof Affinity>;

export const PodSchedulingGate = object('io.k8s.api.core.v1.PodSchedulingGate', {
  name: required(1, string, 'Name of the scheduling gate, which must be unique in the pod.'),
});
export type PodSchedulingGate = Static<typeof PodSchedulingGate>;

export const PodSchedulingGroup = object(
  'io.k8s.api.core.v1.PodSchedulingGroup',
  {
    podGroupName: pointer(1, string, 'Name of the PodGroup that the pod belongs to.'),
  },
  { union: { fields: ['podGroupName'] } },
);
export type PodSchedulingGroup = Static<typeof PodSchedulingGroup>;

export const Toleration = object('io.k8s.api.core.v1.Toleration', {
  effect: optional(4, TaintEffect, 'Effect of the taint to tolerate. If empty, all effects are tolerated.'),
  key: optional(
    1,
    string,
    'Key of the taint to tolerate. If empty, with the operator Exists, all taints are tolerated.',
  ),
  operator: optional(
    2,
    TolerationOperator,
    'Relation between key and value: Equal (the default), or Exists to tolerate any value.',
  ),
  tolerationSeconds: pointer(
    5,
    int64,
    'Time in seconds that the pod stays on the node after a NoExecute taint was added. If not set, it is not evicted.',
  ),
  value: optional(3, string, 'Value of the taint to tolerate.'),
});
export type Toleration = Static<typeof Toleration>;

export const TopologySpreadConstraint = object('io.k8s.api.core.v1.TopologySpreadConstraint', {
  labelSelector: optional(4, LabelSelector, 'Selects the pods that are counted in each topology domain.'),
  matchLabelKeys: optional(
    8,
    list(string, { listType: 'atomic' }),
    'Label keys whose values are read from the pod and added to labelSelector as requirements for equal values.',
  ),
  maxSkew: required(1, int32, 'Maximum difference between the number of matching pods in two topology domains.'),
  minDomains: pointer(5, int32, 'Minimum number of topology domains.'),
  nodeAffinityPolicy: pointer(
    6,
    NodeInclusionPolicy,
    'Whether nodes that do not match the node affinity of the pod are left out: Honor (default) or Ignore.',
  ),
  nodeTaintsPolicy: pointer(
    7,
    NodeInclusionPolicy,
    'Whether nodes with taints that the pod does not tolerate are left out: Honor or Ignore (default).',
  ),
  topologyKey: required(2, string, 'Node label that defines a topology domain, such as topology.kubernetes.io/zone.'),
  whenUnsatisfiable: required(
    3,
    UnsatisfiableConstraintAction,
    'What to do with a pod that would violate the constraint: DoNotSchedule or ScheduleAnyway.',
  ),
});
export type TopologySpreadConstraint = Static<typeof TopologySpreadConstraint>;

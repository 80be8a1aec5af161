import { int32, list, object, optional, pointer, required, string, type Static } from '@wherry/apimachinery';

export const WorkloadPodGroupBasicSchedulingPolicy = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupBasicSchedulingPolicy',
  {},
);
export type WorkloadPodGroupBasicSchedulingPolicy = Static<typeof WorkloadPodGroupBasicSchedulingPolicy>;

export const WorkloadPodGroupGangSchedulingPolicy = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupGangSchedulingPolicy',
  {
    minCount: pointer(1, int32, 'Number of pods that must fit before any of them is scheduled.'),
  },
);
export type WorkloadPodGroupGangSchedulingPolicy = Static<typeof WorkloadPodGroupGangSchedulingPolicy>;

export const WorkloadPodGroupSchedulingPolicy = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingPolicy',
  {
    basic: optional(1, WorkloadPodGroupBasicSchedulingPolicy, 'Schedules each pod on its own.'),
    gang: optional(2, WorkloadPodGroupGangSchedulingPolicy, 'Schedules the pods together or not at all.'),
  },
  { union: { fields: ['basic', 'gang'] } },
);
export type WorkloadPodGroupSchedulingPolicy = Static<typeof WorkloadPodGroupSchedulingPolicy>;

export const TopologyConstraint = object('io.k8s.api.scheduling.v1alpha3.TopologyConstraint', {
  key: required(1, string, 'Label that must be equal on the nodes of all pods.'),
});
export type TopologyConstraint = Static<typeof TopologyConstraint>;

export const WorkloadPodGroupSchedulingConstraints = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSchedulingConstraints',
  {
    topology: optional(
      1,
      list(TopologyConstraint, { listType: 'atomic' }),
      'Domains that the pods must share, such as a rack.',
    ),
  },
);
export type WorkloadPodGroupSchedulingConstraints = Static<typeof WorkloadPodGroupSchedulingConstraints>;

export const WorkloadPodGroupAllDisruptionMode = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupAllDisruptionMode',
  {},
);
export type WorkloadPodGroupAllDisruptionMode = Static<typeof WorkloadPodGroupAllDisruptionMode>;

export const WorkloadPodGroupSingleDisruptionMode = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupSingleDisruptionMode',
  {},
);
export type WorkloadPodGroupSingleDisruptionMode = Static<typeof WorkloadPodGroupSingleDisruptionMode>;

export const WorkloadPodGroupDisruptionMode = object(
  'io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupDisruptionMode',
  {
    all: optional(2, WorkloadPodGroupAllDisruptionMode, 'The pods are only preempted together.'),
    single: optional(1, WorkloadPodGroupSingleDisruptionMode, 'Each pod can be preempted on its own.'),
  },
  { union: { fields: ['all', 'single'] } },
);
export type WorkloadPodGroupDisruptionMode = Static<typeof WorkloadPodGroupDisruptionMode>;

export const WorkloadPodGroupResourceClaim = object('io.k8s.api.scheduling.v1alpha3.WorkloadPodGroupResourceClaim', {
  name: required(1, string, 'Name by which the pods refer to the claim.'),
  resourceClaimName: pointer(2, string, 'Name of an existing ResourceClaim.'),
  resourceClaimTemplateName: pointer(3, string, 'Name of the template from which the claim is created.'),
});
export type WorkloadPodGroupResourceClaim = Static<typeof WorkloadPodGroupResourceClaim>;

export const JobSchedulingConfiguration = object('io.k8s.api.batch.v1.JobSchedulingConfiguration', {
  disruptionMode: optional(3, WorkloadPodGroupDisruptionMode, 'Whether the pods are preempted together.'),
  resourceClaims: optional(
    4,
    list(WorkloadPodGroupResourceClaim, {
      listType: 'map',
      mapKeys: ['name'],
      patchStrategy: 'merge',
      patchMergeKey: 'name',
    }),
    'Claims for devices that the pods share.',
  ),
  schedulingConstraints: optional(2, WorkloadPodGroupSchedulingConstraints, 'Limits the nodes of the group.'),
  schedulingPolicy: optional(1, WorkloadPodGroupSchedulingPolicy, 'Whether the pods are scheduled together.'),
});
export type JobSchedulingConfiguration = Static<typeof JobSchedulingConfiguration>;

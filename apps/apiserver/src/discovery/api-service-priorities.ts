import { apiServices, type APIService, type Resource } from '@wherry/api';

/**
 * The groupPriorityMinimum of the built-in API groups, as in upstream. Discovery lists groups with a higher priority
 * first.
 */
const groups: Readonly<Record<string, number>> = {
  '': 18_000,
  apps: 17_800,
  'events.k8s.io': 17_750,
  'authentication.k8s.io': 17_700,
  'authorization.k8s.io': 17_600,
  autoscaling: 17_500,
  batch: 17_400,
  'certificates.k8s.io': 17_300,
  'networking.k8s.io': 17_200,
  policy: 17_100,
  'rbac.authorization.k8s.io': 17_000,
  'storage.k8s.io': 16_800,
  'admissionregistration.k8s.io': 16_700,
  'apiextensions.k8s.io': 16_700,
  'scheduling.k8s.io': 16_600,
  'coordination.k8s.io': 16_500,
  'node.k8s.io': 16_300,
  'discovery.k8s.io': 16_200,
  'flowcontrol.apiserver.k8s.io': 16_100,
  'resource.k8s.io': 15_900,
  'storagemigration.k8s.io': 15_800,
};
const versions: Readonly<Record<string, number>> = {
  '/v1': 1,
  'autoscaling/v2': 30,
  'flowcontrol.apiserver.k8s.io/v1': 21,
};
const customPriorities = { groupPriorityMinimum: 1_000, versionPriority: 100 };
const defaultVersionPriority = 15;
/** The priorities of apiregistration.k8s.io, which has no APIService. Discovery lists it first. */
const own = { groupPriorityMinimum: 20_000, versionPriority: defaultVersionPriority };

export type ApiServicePriorities = Pick<APIService['spec'], 'groupPriorityMinimum' | 'versionPriority'>;

/** Returns the default priorities of an API version. Users can change them in its APIService. */
export function defaultApiServicePriorities({
  group,
  version,
  custom,
}: Pick<Resource, 'group' | 'version' | 'custom'>): ApiServicePriorities {
  if (group === apiServices.group) return own;
  if (!isBuiltInGroup(group, custom)) return customPriorities;
  return {
    groupPriorityMinimum: groups[group] ?? 0,
    versionPriority: versions[`${group}/${version}`] ?? defaultVersionPriority,
  };
}

export function isBuiltInGroup(group: string, custom: boolean | undefined): boolean {
  return Object.hasOwn(groups, group) && custom !== true;
}

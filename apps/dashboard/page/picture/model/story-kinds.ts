import type { OwnedKind } from '@wherry/client/trace';

interface KindPath {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
}

const kinds: Readonly<Record<OwnedKind | 'CronJob' | 'Event', KindPath>> = {
  Pod: { group: '', version: 'v1', plural: 'pods' },
  Service: { group: '', version: 'v1', plural: 'services' },
  Event: { group: '', version: 'v1', plural: 'events' },
  Deployment: { group: 'apps', version: 'v1', plural: 'deployments' },
  ReplicaSet: { group: 'apps', version: 'v1', plural: 'replicasets' },
  StatefulSet: { group: 'apps', version: 'v1', plural: 'statefulsets' },
  DaemonSet: { group: 'apps', version: 'v1', plural: 'daemonsets' },
  Job: { group: 'batch', version: 'v1', plural: 'jobs' },
  CronJob: { group: 'batch', version: 'v1', plural: 'cronjobs' },
  EndpointSlice: { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices' },
};

/** Whether the picture can show what happened to an object of this kind. */
export function hasStory(kind: string): kind is keyof typeof kinds {
  return kind in kinds && kind !== 'Event';
}

export function groupOf(kind: keyof typeof kinds): string {
  return kinds[kind].group;
}

/** Returns the path of the objects of a kind in a namespace. */
export function pathOf(kind: keyof typeof kinds, namespace: string): string {
  const { group, version, plural } = kinds[kind];
  const base = group === '' ? `/api/${version}` : `/apis/${group}/${version}`;
  return `${base}/namespaces/${encodeURIComponent(namespace)}/${plural}`;
}

import type { ControllerRevision } from '@wherry/api';
import { useMemo } from 'preact/hooks';
import { isForbidden } from '../../../client/request.ts';
import type { KubeObject, ResourceRef } from '../../../client/resource.ts';
import type { Live } from '../../../state/collection.ts';
import { useObjects } from '../../../state/live-list.ts';
import { markPods } from '../../model/pod-marks.ts';
import type { ApplicationObjects } from '../model/objects.ts';
import { findRows, type Row } from '../model/rows.ts';

const v1 = (group: string, plural: string, kind: string) => ({ group, version: 'v1', plural, kind });

const resources = {
  pods: v1('', 'pods', 'Pod'),
  deployments: v1('apps', 'deployments', 'Deployment'),
  replicaSets: v1('apps', 'replicasets', 'ReplicaSet'),
  statefulSets: v1('apps', 'statefulsets', 'StatefulSet'),
  daemonSets: v1('apps', 'daemonsets', 'DaemonSet'),
  jobs: v1('batch', 'jobs', 'Job'),
  services: v1('', 'services', 'Service'),
  slices: v1('discovery.k8s.io', 'endpointslices', 'EndpointSlice'),
  ingresses: v1('networking.k8s.io', 'ingresses', 'Ingress'),
} satisfies Record<keyof ApplicationObjects, ResourceRef>;

const revisionResource = v1('apps', 'controllerrevisions', 'ControllerRevision');
/** A pod gets a fault when it has not started for some time, so the rows are also computed without a change. */
const marksMs = 5_000;

export interface LiveRows {
  /** Undefined until all lists have arrived or failed. */
  readonly rows: readonly Row[] | undefined;
  /** The resources that the user may not list, such as `ingresses`. */
  readonly forbidden: readonly string[];
  readonly error: Error | undefined;
}

/** Follows the objects of a namespace, or of all namespaces. */
export function useRows(namespace: string | undefined, nowMs: number): LiveRows {
  const lists = Object.entries(resources).map(([key, resource]) => {
    // The table is constant, so the hooks keep their order.
    const live: Live<KubeObject> = useObjects(resource, { namespace });
    return { key, plural: resource.plural, ...live };
  });
  const revisions = useObjects<KubeObject & ControllerRevision>(revisionResource, { namespace }).items;
  const isComplete = lists.every(({ isLoaded, error }) => isLoaded || error !== undefined);
  const rows = useMemo(() => {
    if (!isComplete) return undefined;
    const loaded = lists.filter(({ isLoaded }) => isLoaded);
    const objects: ApplicationObjects = Object.fromEntries(loaded.map(({ key, items }) => [key, items]));
    return findRows(objects, markPods(objects.pods ?? [], [...(objects.replicaSets ?? []), ...revisions], nowMs));
  }, [...lists.map(({ items }) => items), revisions, isComplete, Math.floor(nowMs / marksMs)]);
  return {
    rows,
    forbidden: lists.filter(({ error }) => isForbidden(error)).map(({ plural }) => plural),
    error: lists.find(({ error }) => error !== undefined && !isForbidden(error))?.error,
  };
}

/** Returns the resource of a kind that the picture draws. Undefined for other owners, such as custom resources. */
export function resourceOfKind(kind: string): ResourceRef | undefined {
  return [...Object.values(resources), v1('batch', 'cronjobs', 'CronJob')].find((one) => one.kind === kind);
}

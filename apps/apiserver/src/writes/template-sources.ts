import type { StatefulSet } from '@wherry/api';
import type { TemplateSource } from '@wherry/api/validation';
import type { KubeObject } from '@wherry/apimachinery';
import type { Registry } from '../registry/registry.ts';
import type { Served } from '../registry/served.ts';
import type { User } from '../request/context.ts';

/** The resources from whose templates controllers make the objects of a kind, by the kind of the owner. */
const ownersByKind: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '/Pod': {
    DaemonSet: 'apps/v1/daemonsets',
    Job: 'batch/v1/jobs',
    ReplicaSet: 'apps/v1/replicasets',
    ReplicationController: '/v1/replicationcontrollers',
    StatefulSet: 'apps/v1/statefulsets',
  },
  '/PersistentVolumeClaim': { Pod: '/v1/pods' },
  'apps/ControllerRevision': { DaemonSet: 'apps/v1/daemonsets', StatefulSet: 'apps/v1/statefulsets' },
  'apps/ReplicaSet': { Deployment: 'apps/v1/deployments' },
  'batch/Job': { CronJob: 'batch/v1/cronjobs' },
};

/** The controller-manager, and the service accounts that upstream's controller-manager can use instead. */
const controllers = new Set([
  'system:kube-controller-manager',
  ...['cronjob', 'daemon-set', 'deployment', 'ephemeral-volume', 'job', 'replicaset', 'replication', 'statefulset'].map(
    (name) => `system:serviceaccount:kube-system:${name}-controller`,
  ),
]);

/**
 * Returns the stored objects from whose templates a controller has made a new object. Objects of other users have no
 * sources, because anyone can set an owner reference.
 */
export function findTemplateSources(
  registry: Registry,
  { resource }: Served,
  object: KubeObject,
  user: User,
): TemplateSource[] {
  const owners = ownersByKind[`${resource.group}/${resource.kind}`];
  if (owners === undefined || !controllers.has(user.name)) return [];
  const { namespace = '', name, labels, ownerReferences } = object.metadata;
  const find = (id: string, sourceName: string): TemplateSource[] => {
    const served = registry.served.get(id);
    const entry = served?.cache.get(`${namespace}/${sourceName}`);
    return served && entry ? [{ resource: served.resource, object: entry.object }] : [];
  };
  const owner = ownerReferences?.find(({ controller }) => controller === true);
  const sources =
    owner !== undefined && Object.hasOwn(owners, owner.kind)
      ? find(owners[owner.kind]!, owner.name).filter((source) => source.object.metadata.uid === owner.uid)
      : [];
  if (resource.kind === 'PersistentVolumeClaim') return [...sources, ...statefulSetsOfClaim(registry, namespace, name)];
  // Pods below the partition of a StatefulSet get the template of an earlier revision.
  if (resource.kind === 'Pod' && owner?.kind === 'StatefulSet')
    return [...sources, ...find('apps/v1/controllerrevisions', labels?.['controller-revision-hash'] ?? '')];
  return sources;
}

/** Claims of a StatefulSet usually have no owner. Their names have the form TEMPLATE-SET-ORDINAL. */
function statefulSetsOfClaim(registry: Registry, namespace: string, claim: string): TemplateSource[] {
  const served = registry.served.get('apps/v1/statefulsets');
  if (served === undefined) return [];
  const prefix = claim.slice(0, claim.lastIndexOf('-'));
  return served.cache
    .list(namespace)
    .map(({ object }) => object as StatefulSet)
    .filter((set) =>
      set.spec.volumeClaimTemplates?.some(({ metadata }) => prefix === `${metadata.name}-${set.metadata.name}`),
    )
    .map((object) => ({ resource: served.resource, object }));
}

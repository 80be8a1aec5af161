import { deepEqual, type KubeObject } from '@wherry/apimachinery';
import {
  isPodTerminal,
  persistentVolumeClaims,
  pods,
  resourceQuotas,
  services,
  type PersistentVolumeClaim,
  type Pod,
  type Resource,
  type Service,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import type {
  Cache,
  Controller,
  DiscoveredResources,
  DiscoveredResource,
  ControllerInput,
  ViewSources,
} from '../runner/controller.ts';
import { changeInput } from '../runner/controller.ts';
import { reconcileResourceQuota, type QuotaView } from './reconcile.ts';

/** Interval at which the usage of a quota is computed even if nothing has changed, as in upstream. */
const resyncMs = 300_000;

/**
 * Computes the usage of ResourceQuotas. The admission plugin of the apiserver adds the usage of new objects, so this
 * controller mainly finds deleted ones. It reads the quota before the objects. If the admission plugin changes the
 * quota in between, the write fails and is retried.
 */
export function resourceQuotaController(workers: number): Controller<QuotaView> {
  const kinds = new Map<string, Resource>();
  return {
    name: 'resourcequota-controller',
    component: 'resourcequota-controller',
    workers,
    inputs: [
      changeInput(resourceQuotas, (old, quota) =>
        quota === undefined ||
        (old !== undefined && deepEqual(old.spec, quota.spec) && deepEqual(old.status, quota.status))
          ? []
          : [keyOf(quota)],
      ),
      changeInput(pods, (old, pod, cache) => (frees(old, pod, released) ? quotasBeside(old, cache) : [])),
      changeInput(services, (old, service, cache) => (frees(old, service, retyped) ? quotasBeside(old, cache) : [])),
      changeInput(persistentVolumeClaims, (old, claim, cache) =>
        frees(old, claim, modified) ? quotasBeside(old, cache) : [],
      ),
    ],
    inputsOf: (discovered) => inputsOf(discovered, kinds),
    outputs: { resourcequotas: ['status'] },
    view: (key, from) => view(key, from, kinds),
    reconcile: (seen, now) => ({ ...reconcileResourceQuota(seen, now), requeueAfterMs: resyncMs }),
  };
}

/** Returns inputs for all namespaced resources, because quotas can count any of them. */
function inputsOf({ resources }: DiscoveredResources, kinds: Map<string, Resource>): ControllerInput[] {
  const counted = resources.filter(isCounted).map(({ resource }) => resource);
  for (const resource of counted) kinds.set(countName(resource), resource);
  return counted
    .filter(
      (resource) => resource.group !== '' || !['pods', 'services', 'persistentvolumeclaims'].includes(resource.plural),
    )
    .map((resource) => ({
      resource,
      wakes: (old, object, cache) => (object === undefined ? quotasBeside(old, cache) : []),
    }));
}

function isCounted({ resource, verbs }: DiscoveredResource): boolean {
  return (
    resource.namespaced &&
    resource.kind !== 'Event' &&
    ['create', 'list', 'watch'].every((verb) => verbs.includes(verb))
  );
}

/** Returns the name of a resource in quotas, as in `count/deployments.apps`. */
function countName({ group, plural }: Resource): string {
  return group === '' ? plural : `${plural}.${group}`;
}

async function view(
  key: string,
  { cache, live }: ViewSources<unknown>,
  kinds: ReadonlyMap<string, Resource>,
): Promise<QuotaView | undefined> {
  const cached = cache.get(resourceQuotas, key);
  if (cached === undefined) return undefined;
  const namespace = cached.metadata.namespace ?? '';
  const quota = await live.get(resourceQuotas, namespace, cached.metadata.name);
  if (quota === undefined) return undefined;
  const wanted = new Set(Object.keys(quota.spec.hard ?? {}).map(kindBehind));
  const named = [...kinds].filter(([name]) => wanted.has(name));
  const content = await Promise.all(
    named.map(async ([, resource]) => ({ resource, objects: (await live.list(resource, namespace)).items })),
  );
  return { quota, content };
}

/** Returns the name of the resource whose objects use up an entry of spec.hard, such as `pods` for `requests.cpu`. */
function kindBehind(name: string): string {
  if (name.startsWith('count/')) return name.slice('count/'.length);
  if (name.startsWith('services.')) return 'services';
  if (name === 'requests.storage' || name.includes('.storageclass.storage.k8s.io/')) return 'persistentvolumeclaims';
  const ofPods = /^(requests\.|limits\.|hugepages-)|^(pods|cpu|memory|ephemeral-storage)$/;
  return ofPods.test(name) ? 'pods' : name;
}

function frees<T>(old: T | undefined, object: T | undefined, gaveUp: (old: T, object: T) => boolean): boolean {
  return old !== undefined && (object === undefined || gaveUp(old, object));
}

/** Whether a pod may use less of a quota after a change, because the pod has ended or was resized. */
function released(old: Pod, pod: Pod): boolean {
  return (!isPodTerminal(old) && isPodTerminal(pod)) || !deepEqual(old.spec, pod.spec);
}

function retyped(old: Service, service: Service): boolean {
  return old.spec.type !== service.spec.type || !deepEqual(old.spec.ports, service.spec.ports);
}

/** Whether the size or the classes of a claim may have changed. */
function modified(old: PersistentVolumeClaim, claim: PersistentVolumeClaim): boolean {
  return !deepEqual(old.spec, claim.spec) || !deepEqual(old.status, claim.status);
}

function quotasBeside(object: KubeObject | undefined, cache: Cache): string[] {
  return cache.byIndex(resourceQuotas, 'namespace', object?.metadata.namespace ?? '').map(keyOf);
}

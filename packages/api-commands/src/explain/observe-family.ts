import {
  events,
  type Resource,
  daemonSets,
  deployments,
  endpointSlices,
  jobs,
  pods,
  replicaSets,
  services,
  statefulSets,
} from '@wherry/api';
import { nameSelector, StatusError, type KubeObject } from '@wherry/apimachinery';
import { Informer, type InformerOptions, type RestClient } from '@wherry/client';
import { type OwnerTree, type OwnedKind, ownedKinds } from '@wherry/client/trace';

const resources: Readonly<Record<OwnedKind, Resource>> = {
  Deployment: deployments,
  ReplicaSet: replicaSets,
  StatefulSet: statefulSets,
  DaemonSet: daemonSets,
  Job: jobs,
  Pod: pods,
  Service: services,
  EndpointSlice: endpointSlices,
} as Record<OwnedKind, Resource>;

export interface ObserveOptions {
  readonly resource: Resource;
  readonly name: string;
  readonly namespace: string | undefined;
  readonly now: () => number;
  readonly signal: AbortSignal;
}

/**
 * Watches an object, the objects that it owns, and their Events until the signal aborts. Resolves after the initial
 * lists.
 * @throws {StatusError} if the apiserver refuses to list one of the resources
 */
export async function observeFamily(client: RestClient, family: OwnerTree, options: ObserveOptions): Promise<void> {
  const { resource, name, namespace, now, signal } = options;
  const refused = Promise.withResolvers<never>();
  const onError = (error: unknown): void => {
    if (error instanceof StatusError && error.code >= 400 && error.code < 500) refused.reject(error);
  };
  const start = <T extends KubeObject>(
    each: Resource<T>,
    selection: InformerOptions<T>,
    see: (object: T) => void,
    lose?: (object: T) => void,
  ): Promise<void> => {
    const informer = new Informer(client, each, { onError, ...selection });
    informer.addHandler({ onAdd: see, onUpdate: (_, object) => see(object), ...(lose && { onDelete: lose }) });
    informer.run(signal).catch(refused.reject);
    return informer.waitForSync(signal);
  };
  const see = (object: KubeObject): void => family.see(object, now());
  const lose = (object: KubeObject): void => family.lose(object, now());
  const synced = [
    start(resource, { namespace, fieldSelector: nameSelector(name) }, see, lose),
    ...ownedResourcesOf(resource).map((each) => start(each, { namespace }, see, lose)),
    // Events of cluster-scoped objects are in the namespace default.
    start(events, { namespace: namespace ?? 'default' }, (event) => family.report(event, now())),
  ];
  await Promise.race([Promise.all(synced), refused.promise]);
}

/** Returns the resources whose objects can be owned, directly or indirectly, by an object of this kind. */
export function ownedResourcesOf(resource: Pick<Resource, 'group' | 'kind' | 'namespaced'>): Resource[] {
  return ownedKinds(resource).map((kind) => resources[kind]);
}

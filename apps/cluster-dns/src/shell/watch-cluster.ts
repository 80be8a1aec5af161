import type { EndpointSlice, Namespace, Pod, Resource, Service } from '@wherry/api';
import { Informer, type InformerOptions, type RestClient } from '@wherry/client';
import type { ClusterIndex } from '../core/cluster-index.ts';
import { endpointSlices, namespaces, pods, services } from './resources.ts';

type Watched = Service | EndpointSlice | Namespace | Pod;

export interface ClusterWatchOptions {
  /** Whether to watch pods. They are only needed with --pods=verified, and there are many of them. */
  readonly withPods: boolean;
  readonly onError: (resource: string, error: unknown, delayMs: number) => void;
}

/** Lists and watches the objects of the cluster, and updates the index until the signal aborts. */
export async function watchCluster(
  client: RestClient,
  index: ClusterIndex,
  options: ClusterWatchOptions,
  signal: AbortSignal,
): Promise<void> {
  const follow = <T extends Watched>(
    resource: Resource<T>,
    set: (object: T) => void,
    onDelete: (object: T) => void,
    more: InformerOptions<T> = { transform: withoutUnusedFields },
  ): Informer<T> => {
    const onError = (error: unknown, delayMs: number) => options.onError(resource.plural, error, delayMs);
    const informer = new Informer(client, resource, { ...more, onError });
    informer.addHandler({ onAdd: set, onUpdate: (_old, object) => set(object), onDelete });
    return informer;
  };
  const runningPods = { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed', transform: withPodIpsOnly };
  const informers = [
    follow(services, index.setService.bind(index), index.removeService.bind(index)),
    follow(endpointSlices, index.setSlice.bind(index), index.removeSlice.bind(index)),
    follow(namespaces, index.setNamespace.bind(index), index.removeNamespace.bind(index)),
    ...(options.withPods ? [follow(pods, index.setPod.bind(index), index.removePod.bind(index), runningPods)] : []),
  ];
  const synced = Promise.all(informers.map((informer) => informer.waitForSync(signal))).then(
    () => {
      index.synced = true;
    },
    (error: unknown) => {
      if (!signal.aborted) throw error;
    },
  );
  await Promise.all([...informers.map((informer) => informer.run(signal)), synced]);
}

/** Removes fields that are not needed for answers. */
function withoutUnusedFields<T extends Watched>(object: T): T {
  object.metadata.managedFields = undefined;
  object.metadata.annotations = undefined;
  return object;
}

function withPodIpsOnly({ apiVersion, kind, metadata, status }: Pod): Pod {
  const { name, namespace, uid, resourceVersion } = metadata;
  return {
    apiVersion,
    kind,
    metadata: { name, namespace, uid, resourceVersion },
    spec: { containers: [] },
    status: { podIPs: status?.podIPs },
  };
}

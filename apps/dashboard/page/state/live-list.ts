import { nameSelector } from '@wherry/apimachinery';
import { listObjects, type ListOptions } from '../client/objects.ts';
import type { KubeObject, ObjectRef, ResourceRef } from '../client/resource.ts';
import { watchObjects } from '../client/watch.ts';
import { useCollection, type Live } from './collection.ts';
import { useMoment } from './moment.ts';

export type Selection = Pick<ListOptions, 'namespace' | 'labelSelector' | 'fieldSelector'>;

/**
 * Returns the objects of a kind, and renders the view again when they change. Views that select the same objects share
 * one watch. While the page shows a past time, returns the objects as they were at that time. Returns no objects if
 * `resource` is undefined.
 */
export function useObjects<T extends KubeObject = KubeObject>(
  resource: ResourceRef | undefined,
  selection: Selection = {},
): Live<T> {
  const resourceVersion = useMoment()?.resourceVersion;
  return useCollection<T>(
    keyOfSelection('objects', resource, selection, resourceVersion),
    idOf,
    async (sink, signal) => {
      if (resource === undefined) return;
      if (resourceVersion !== undefined) {
        const { items } = await listObjects<T>(resource, { ...selection, resourceVersion, signal });
        return sink.replace(items);
      }
      const handler = {
        onList: (items: T[]) => sink.replace(items),
        onEvent: sink.change.bind(sink),
        onState: sink.setError.bind(sink),
      };
      await watchObjects<T>(resource, { ...selection, signal }, handler);
    },
  );
}

/** Returns one object as it changes. `object` is undefined while it is loading, and when it does not exist. */
export function useObject<T extends KubeObject = KubeObject>(
  ref: ObjectRef | undefined,
): { readonly object: T | undefined; readonly isLoaded: boolean; readonly error: Error | undefined } {
  const selection = ref && { namespace: ref.namespace, fieldSelector: nameSelector(ref.name) };
  const { items, isLoaded, error } = useObjects<T>(ref, selection);
  return { object: items[0], isLoaded, error };
}

/** Returns a key that is the same for all views with the same selection. */
export function keyOfSelection(
  view: 'objects' | 'table',
  resource: ResourceRef | undefined,
  { namespace, labelSelector, fieldSelector }: Selection,
  resourceVersion: string | undefined,
): string | undefined {
  if (resource === undefined) return undefined;
  const { group, version, plural } = resource;
  return JSON.stringify([view, group, version, plural, namespace, labelSelector, fieldSelector, resourceVersion]);
}

function idOf({ metadata }: KubeObject): string {
  return metadata.uid ?? `${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
}

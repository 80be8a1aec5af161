import { matchesLabelSelector, type KubeObject, type LabelSelector } from '@wherry/apimachinery';
import type { Resource } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import type { Cache } from '../runner/controller.ts';

/** An object with a selector for the objects that it controls, such as a Deployment. */
export type SelectorOwner = KubeObject & { readonly spec: { readonly selector?: LabelSelector | undefined } };

/**
 * Returns the keys of the owners to reconcile after a change of an object. For an object with a controller, this is the
 * controller, if it has the given kind. Otherwise, these are all objects of the kind whose selector matches.
 */
export function ownerKeysOf<T extends SelectorOwner>(
  resource: Resource<T>,
  object: KubeObject,
  cache: Cache,
): string[] {
  const reference = controllerOf(object);
  const { namespace = '', labels } = object.metadata;
  if (reference !== undefined) return reference.kind === resource.kind ? [`${namespace}/${reference.name}`] : [];
  if (labels === undefined) return [];
  return cache
    .byIndex(resource, 'namespace', namespace)
    .filter((owner) => matchesLabelSelector(owner.spec.selector, labels))
    .map(keyOf);
}

/** Returns the objects that an owner controls, and those without a controller that match its selector. */
export function controlledOrMatchingObjects<T extends KubeObject>(
  owner: SelectorOwner,
  resource: Resource<T>,
  cache: Cache,
): T[] {
  const owned = cache.byIndex(resource, 'owner', owner.metadata.uid ?? '');
  const orphans = cache
    .byIndex(resource, 'orphan', owner.metadata.namespace ?? '')
    .filter((object) => matchesLabelSelector(owner.spec.selector, object.metadata.labels));
  return [...owned, ...orphans];
}

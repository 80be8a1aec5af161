import { matchesLabelSelector, type KubeObject, type LabelSelector } from '@wherry/apimachinery';
import type { Resource } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { PatchStep } from '../runner/plan.ts';
import { resourceName } from '../runner/resource-name.ts';
import { controllerRef } from './controller-ref.ts';

export interface ClaimedObjects<T> {
  /** The objects that belong to the owner, including adopted ones. */
  readonly claimed: readonly T[];
  /** The patches that adopt or release objects. */
  readonly patches: readonly PatchStep[];
}

/**
 * Determines which objects an owner controls, like upstream's ControllerRefManager. The owner adopts matching objects
 * without a controller, if the apiserver confirms that the owner still exists. It releases objects that no longer
 * match. `finalizer` is added and removed together with the owner reference.
 */
export function claimObjects<T extends KubeObject>(
  owner: KubeObject & { readonly spec: { readonly selector?: LabelSelector | undefined } },
  ownerResource: Resource,
  candidates: readonly T[],
  resource: Resource,
  finalizer?: string,
): ClaimedObjects<T> {
  const claimed: T[] = [];
  const patches: PatchStep[] = [];
  const leaving = owner.metadata.deletionTimestamp !== undefined;
  for (const object of candidates) {
    const reference = controllerOf(object);
    const matches = matchesLabelSelector(owner.spec.selector, object.metadata.labels);
    if (reference !== undefined) {
      if (reference.uid !== owner.metadata.uid) continue;
      if (matches) claimed.push(object);
      else if (!leaving) patches.push(release(owner, object, resource, finalizer));
    } else if (matches && !leaving && object.metadata.deletionTimestamp === undefined) {
      claimed.push(object);
      patches.push(adopt(owner, ownerResource, object, resource, finalizer));
    }
  }
  return { claimed, patches };
}

function adopt(
  owner: KubeObject,
  ownerResource: Resource,
  object: KubeObject,
  resource: Resource,
  finalizer: string | undefined,
): PatchStep {
  const { uid } = object.metadata;
  const ownerReferences = [controllerRef(owner, ownerResource)];
  const finalizers = finalizer === undefined ? {} : { finalizers: [finalizer] };
  return {
    ...step(object, resource),
    patch: { metadata: { ownerReferences, ...finalizers, uid } },
    verify: {
      resource: resourceName(ownerResource),
      namespace: owner.metadata.namespace,
      name: owner.metadata.name,
      uid: owner.metadata.uid,
      state: 'alive',
    },
  };
}

function release(owner: KubeObject, object: KubeObject, resource: Resource, finalizer: string | undefined): PatchStep {
  const { uid } = object.metadata;
  const ownerReferences = [{ $patch: 'delete', uid: owner.metadata.uid }];
  const finalizers = finalizer === undefined ? {} : { '$deleteFromPrimitiveList/finalizers': [finalizer] };
  return { ...step(object, resource), patch: { metadata: { ownerReferences, ...finalizers, uid } } };
}

function step(object: KubeObject, resource: Resource): Omit<PatchStep, 'patch'> {
  const { namespace, name, uid } = object.metadata;
  return { resource: resourceName(resource), namespace, name, uid, type: 'strategic' };
}

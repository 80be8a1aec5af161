import type { Permission } from '../client/access.ts';
import type { ObjectRef } from '../client/resource.ts';

export type { Permission };

/** The object that an action changes. */
export interface Target extends ObjectRef {
  readonly kind: string;
}

/** Returns the permission for a verb on the object itself, or on one of its subresources. */
export function permissionFor(target: ObjectRef, verb: string, subresource?: string): Permission {
  return {
    verb,
    group: target.group,
    resource: target.plural,
    ...(subresource === undefined ? {} : { subresource }),
    ...(target.namespace ? { namespace: target.namespace } : {}),
    name: target.name,
  };
}

/** Returns why an action is not possible, for example "You may not patch deployments/scale in the namespace shop." */
export function describeDenial(permission: Permission, reason = ''): string {
  const { verb, resource, subresource, namespace } = permission;
  const type = subresource === undefined ? resource : `${resource}/${subresource}`;
  const place = namespace === undefined ? '' : ` in the namespace ${namespace}`;
  return `You may not ${verb} ${type}${place}.${reason === '' ? '' : ` ${reason}`}`;
}

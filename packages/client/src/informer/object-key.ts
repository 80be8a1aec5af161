import type { KubeObject } from '@wherry/apimachinery';
import type { ObjectReference } from '@wherry/api';

export { keyOf } from '@wherry/apimachinery/metadata-fields';

export function splitKey(key: string): { namespace: string; name: string } {
  const slash = key.indexOf('/');
  return slash === -1 ? { namespace: '', name: key } : { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** Reference to an object, as used in Events. `type` is needed for items of a list, which lack apiVersion and kind. */
export function objectReference(
  object: KubeObject,
  type?: { readonly apiVersion: string; readonly kind: string },
): ObjectReference {
  const { name, namespace, uid, resourceVersion } = object.metadata;
  return {
    apiVersion: object.apiVersion ?? type?.apiVersion,
    kind: object.kind ?? type?.kind,
    namespace,
    name,
    uid,
    resourceVersion,
  };
}

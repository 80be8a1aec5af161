import type { KubeObject, OwnerReference } from '@wherry/apimachinery';
import { apiVersionOf, type Resource } from '@wherry/api';

export function controllerRef(owner: KubeObject, resource: Resource): OwnerReference {
  return {
    apiVersion: apiVersionOf(resource),
    kind: resource.kind,
    name: owner.metadata.name,
    uid: owner.metadata.uid ?? '',
    controller: true,
    blockOwnerDeletion: true,
  };
}

import type { KubeObject } from '@wherry/apimachinery';
import { ageColumn, nameColumn } from '../columns/column.ts';
import type { Resource } from '../resource.ts';

/** Selectable fields of all namespaced objects. */
export const namespacedSelectableFields = {
  'metadata.name': (object: KubeObject): string => object.metadata.name,
  'metadata.namespace': (object: KubeObject): string => object.metadata.namespace ?? '',
};

/** Selectable fields of all cluster-scoped objects. */
export const clusterScopedSelectableFields = { 'metadata.name': namespacedSelectableFields['metadata.name'] };

type RequiredProperties = 'group' | 'kind' | 'plural' | 'schema';
type ResourceDefinition<T extends KubeObject> = Pick<Resource<T>, RequiredProperties> & Partial<Resource<T>>;

/** Adds the properties that most resources have in common: version v1, namespaced, and so on. */
export function defineResource<T extends KubeObject>(definition: ResourceDefinition<T>): Resource<T> {
  const namespaced = definition.namespaced ?? true;
  return {
    version: 'v1',
    singular: definition.kind.toLowerCase(),
    shortNames: [],
    categories: [],
    namespaced,
    subresources: [],
    columns: [nameColumn, ageColumn],
    selectableFields: namespaced ? namespacedSelectableFields : clusterScopedSelectableFields,
    ...definition,
  };
}

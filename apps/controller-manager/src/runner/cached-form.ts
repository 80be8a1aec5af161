import type { KubeObject } from '@wherry/apimachinery';
import { findResource, type CustomResourceDefinition, type Resource, type Secret } from '@wherry/api';
import { dropManagedFields } from '@wherry/apimachinery/metadata-fields';
import { resourceName } from './resource-name.ts';

const readSecretTypes = new Set(['bootstrap.kubernetes.io/token', 'kubernetes.io/service-account-token']);
const readConfigMapNames = new Set(['cluster-info', 'kube-root-ca.crt']);

const reductions = new Map<string, (object: KubeObject) => KubeObject>([
  ['customresourcedefinitions.apiextensions.k8s.io', (object) => withoutSchemas(object as CustomResourceDefinition)],
  ['secrets', (object) => (readSecretTypes.has((object as Secret).type ?? '') ? object : onlyMetadata(object))],
  ['configmaps', (object) => (readConfigMapNames.has(object.metadata.name) ? object : onlyMetadata(object))],
]);

/**
 * Returns the function that reduces the objects of a resource before they are cached. The garbage
 * collector watches every resource but reads only metadata, so the data of users would make up most of the memory.
 * A controller that reads or updates other Secrets or ConfigMaps must add them above.
 */
export function reductionOf(resource: Resource): (object: KubeObject) => KubeObject {
  return isBuiltIn(resource) ? (reductions.get(resourceName(resource)) ?? dropManagedFields) : onlyMetadata;
}

/** Whether the controllers that list a resource in a namespace only count or delete its objects. */
export function isListedAsMetadata(resource: Resource): boolean {
  return !isBuiltIn(resource) || ['secrets', 'configmaps'].includes(resourceName(resource));
}

export function isBuiltIn({ group, version, plural }: Resource): boolean {
  return findResource(group, version, plural) !== undefined;
}

function onlyMetadata({ apiVersion, kind, metadata }: KubeObject): KubeObject {
  const { annotations: _annotations, managedFields: _managedFields, ...kept } = metadata;
  return { apiVersion, kind, metadata: kept };
}

function withoutSchemas(definition: CustomResourceDefinition): KubeObject {
  const { spec } = definition;
  const versions = spec.versions.map(({ name, served, storage }) => ({ name, served, storage }));
  return { ...definition, ...onlyMetadata(definition), spec: { ...spec, versions } } as KubeObject;
}

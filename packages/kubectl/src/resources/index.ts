export { serverResources } from './discovery.ts';
export { type ApiResource, findApiResource, qualifiedName, resourcePath, singularName } from './api-resource.ts';
export { getObjectIfExists, getObject, listObjects, type ResourceInfo } from './read-objects.ts';
export { resolveTargets, requireResourceTypes } from './select.ts';
export type { Unstructured } from './unstructured.ts';
export { readManifests } from './manifests.ts';

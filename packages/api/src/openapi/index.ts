import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import type { Resource } from '../resource.ts';
import { openApiV2Paths } from './paths-v2.ts';
import { openApiPaths } from './paths.ts';
import { componentSchemas } from './schemas.ts';

/** The OpenAPI v3 document of one API group and version. kubectl uses it for `explain`, `apply` and validation. */
export function openApiV3(group: string, version: string, resources: readonly Resource[]): object {
  const served = resources.filter((resource) => resource.group === group && resource.version === version);
  return {
    openapi: '3.0.0',
    info: { title: 'Kubernetes', version: kubernetesVersion.gitVersion },
    paths: openApiPaths(served),
    components: { schemas: componentSchemas(served) },
  };
}

/** The OpenAPI v2 document of all resources. kubectl before version 1.27 uses it for `explain` and for validation. */
export function openApiV2(resources: readonly Resource[]): object {
  return {
    swagger: '2.0',
    info: { title: 'Kubernetes', version: kubernetesVersion.gitVersion },
    paths: openApiV2Paths(resources),
    definitions: componentSchemas(resources, 'v2'),
  };
}

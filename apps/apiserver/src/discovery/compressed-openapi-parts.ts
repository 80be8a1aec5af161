import type { Resource } from '@wherry/api';
import { openApiV2, openApiV3 } from '@wherry/api/openapi';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { compressText, type CompressedText } from './compressed-text.ts';
import type { OpenApiPart } from './openapi-part.ts';
import { encodeOpenApiDefinition, encodeOpenApiPath } from './openapi-protobuf.ts';

export const openApiInfo = { title: 'Kubernetes', version: kubernetesVersion.gitVersion };

/** The format of an OpenAPI document: v3 in JSON, v2 in JSON or v2 in protobuf. */
export type OpenApiFormat = 'v3' | 'v2' | 'v2-protobuf';

/** The entries of some resources in the `paths` and definitions of an OpenAPI document. */
export interface CompressedOpenApiPart {
  readonly paths: CompressedText;
  readonly definitions: CompressedText;
}

type Entries = readonly (readonly [string, object])[];

/**
 * The OpenAPI parts of custom resources. Each part is cached, so that a changed CustomResourceDefinition only rebuilds
 * its own part.
 */
export class CustomResourceParts {
  readonly #known = new Map<OpenApiFormat, WeakMap<Resource, Promise<CompressedOpenApiPart>>>();

  /**
   * Returns the parts of the resources. Missing parts are created one after the other. In parallel, they would fill the
   * queue of nextTimeSlice() and delay other requests.
   */
  async of(form: OpenApiFormat, resources: readonly Resource[]): Promise<CompressedOpenApiPart[]> {
    const parts: CompressedOpenApiPart[] = [];
    for (const resource of resources) parts.push(await this.#one(form, resource));
    return parts;
  }

  #one(form: OpenApiFormat, resource: Resource): Promise<CompressedOpenApiPart> {
    const known = this.#known.get(form) ?? new WeakMap<Resource, Promise<CompressedOpenApiPart>>();
    this.#known.set(form, known);
    let part = known.get(resource);
    if (part === undefined) {
      part = makeCustomPart(form, resource);
      known.set(resource, part);
      // Errors must not be cached.
      part.catch(() => known.delete(resource));
    }
    return part;
  }
}

/**
 * Creates the part of one custom resource. It does not contain definitions that all custom resources use, such as
 * ObjectMeta. Each document contains them once.
 */
async function makeCustomPart(form: OpenApiFormat, resource: Resource): Promise<CompressedOpenApiPart> {
  if (isTimeSliceOver()) await nextTimeSlice();
  const { paths, definitions } = createOpenApiPart(form, resource.group, resource.version, [resource]);
  const { id } = resource.schema;
  const own = Object.entries(definitions).filter(([name]) => name === id || name === `${id}List`);
  if (isTimeSliceOver()) await nextTimeSlice();
  return compressOpenApiPart(form, Object.entries(paths), own);
}

/** Number of built-in resources that are described before other tasks get a turn. Some schemas are large. */
const step = 3;

/**
 * Creates the parts of built-in resources.
 * @param known the definitions of earlier parts as JSON, by name. The new parts do not repeat them. The definitions of
 * the new parts are added to this map.
 */
export async function createBuiltInParts(
  form: OpenApiFormat,
  group: string,
  version: string,
  resources: readonly Resource[],
  known: Map<string, string>,
): Promise<CompressedOpenApiPart[]> {
  const parts: CompressedOpenApiPart[] = [];
  for (let at = 0; at < Math.max(1, resources.length); at += step) {
    await nextTimeSlice();
    const { paths, definitions } = createOpenApiPart(form, group, version, resources.slice(at, at + step));
    const added = Object.entries(definitions).filter(([id]) => !known.has(id));
    for (const [id, definition] of added) known.set(id, JSON.stringify(definition));
    await nextTimeSlice();
    parts.push(await compressOpenApiPart(form, Object.entries(paths), added));
  }
  return parts;
}

export function createOpenApiPart(
  form: OpenApiFormat,
  group: string,
  version: string,
  resources: readonly Resource[],
): OpenApiPart {
  if (form !== 'v3') return openApiV2(resources) as OpenApiPart;
  const document = openApiV3(group, version, resources) as {
    paths: OpenApiPart['paths'];
    components: { schemas: OpenApiPart['definitions'] };
  };
  return { paths: document.paths, definitions: document.components.schemas };
}

export async function compressOpenApiPart(
  form: OpenApiFormat,
  paths: Entries,
  definitions: Entries,
): Promise<CompressedOpenApiPart> {
  const encoded =
    form === 'v2-protobuf'
      ? [
          Buffer.concat(paths.map(([path, item]) => encodeOpenApiPath(path, item))),
          Buffer.concat(definitions.map(([id, schema]) => encodeOpenApiDefinition(id, schema))),
        ]
      : [jsonOf(paths), jsonOf(definitions)];
  const [compressedPaths, compressedDefinitions] = await Promise.all(encoded.map(compressText));
  return { paths: compressedPaths!, definitions: compressedDefinitions! };
}

function jsonOf(entries: Entries): string {
  return entries.map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`).join();
}

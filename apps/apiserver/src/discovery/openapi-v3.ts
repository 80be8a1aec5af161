import { apiVersionOf, type Resource } from '@wherry/api';
import { object } from '@wherry/apimachinery';
import { compressText } from './compressed-text.ts';
import { createCompressedDocument, joinWithCommas, type CompressedOpenApiDocument } from './openapi-document.ts';
import type { GroupVersion } from './group-versions.ts';
import {
  createBuiltInParts,
  compressOpenApiPart,
  createOpenApiPart,
  openApiInfo,
  type CustomResourceParts,
  type CompressedOpenApiPart,
} from './compressed-openapi-parts.ts';

/** Creates the OpenAPI v3 documents. There is one for each API version. */
export class OpenApiV3Documents {
  readonly #custom: CustomResourceParts;
  readonly #common = new Map<string, Promise<CompressedOpenApiPart[]>>();
  readonly #documents = new WeakMap<GroupVersion, Promise<CompressedOpenApiDocument>>();

  constructor(custom: CustomResourceParts) {
    this.#custom = custom;
  }

  of(groupVersion: GroupVersion): Promise<CompressedOpenApiDocument> {
    let document = this.#documents.get(groupVersion);
    if (document === undefined) {
      document = this.#make(groupVersion);
      this.#documents.set(groupVersion, document);
      // Errors must not be cached.
      document.catch(() => this.#documents.delete(groupVersion));
    }
    return document;
  }

  async #make({ group, version, resources: all }: GroupVersion): Promise<CompressedOpenApiDocument> {
    const resources = all.map(({ resource }) => resource);
    const custom = resources.filter((resource) => resource.custom);
    const builtIn = resources.filter((resource) => !resource.custom);
    const parts = [
      ...(await this.#commonParts(group, version, builtIn, custom)),
      ...(await this.#custom.of('v3', custom)),
    ];
    return createCompressedDocument([
      await compressText(`{"openapi":"3.0.0","info":${JSON.stringify(openApiInfo)},"paths":{`),
      ...(await joinWithCommas(parts.map(({ paths }) => paths))),
      await compressText('},"components":{"schemas":{'),
      ...(await joinWithCommas(parts.map(({ definitions }) => definitions))),
      await compressText('}}}'),
    ]);
  }

  /**
   * Returns the parts of the built-in resources, and the definitions that all custom resources use. They are cached,
   * because most API versions with custom resources need the same ones.
   */
  #commonParts(
    group: string,
    version: string,
    builtIn: Resource[],
    custom: Resource[],
  ): Promise<CompressedOpenApiPart[]> {
    const hasScale = custom.some(({ subresources }) => subresources.includes('scale'));
    const own = builtIn.length === 0 ? '' : apiVersionOf({ group, version });
    const key = `${own} ${custom.length > 0} ${hasScale}`;
    let parts = this.#common.get(key);
    if (parts === undefined) {
      const subresources = hasScale ? ['scale'] : [];
      const referring = custom.length === 0 ? [] : [{ ...anyResource, subresources }];
      parts = makeCommonParts(group, version, builtIn, referring);
      this.#common.set(key, parts);
      // Errors must not be cached.
      parts.catch(() => this.#common.delete(key));
    }
    return parts;
  }
}

/**
 * A custom resource without names and fields. Its description contains exactly the definitions that all custom
 * resources use.
 */
const anyResource: Resource = {
  group: '',
  version: '',
  kind: '',
  plural: '',
  singular: '',
  shortNames: [],
  categories: [],
  namespaced: true,
  schema: object('', {}),
  subresources: [],
  columns: [],
  selectableFields: {},
  custom: true,
};

async function makeCommonParts(
  group: string,
  version: string,
  builtIn: readonly Resource[],
  referring: readonly Resource[],
): Promise<CompressedOpenApiPart[]> {
  const known = new Map<string, string>();
  const parts = await createBuiltInParts('v3', group, version, builtIn, known);
  const { definitions } = createOpenApiPart('v3', '', '', referring);
  const shared = Object.entries(definitions).filter(([id]) => id !== '' && id !== 'List' && !known.has(id));
  return [...parts, await compressOpenApiPart('v3', [], shared)];
}

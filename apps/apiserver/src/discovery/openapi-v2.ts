import { apiVersionOf, type Resource } from '@wherry/api';
import { parseExactJson } from '@wherry/apimachinery';
import { nextTimeSlice } from '../event-loop/time-slices.ts';
import { compressText, type CompressedText } from './compressed-text.ts';
import { createCompressedDocument, joinWithCommas, type CompressedOpenApiDocument } from './openapi-document.ts';
import type { GroupVersion } from './group-versions.ts';
import { renameConflictingDefinitions } from './openapi-part.ts';
import {
  createBuiltInParts,
  compressOpenApiPart,
  createOpenApiPart,
  openApiInfo,
  type CustomResourceParts,
  type CompressedOpenApiPart,
} from './compressed-openapi-parts.ts';
import { encodeSectionHeaders } from './openapi-protobuf.ts';

export type OpenApiV2Format = 'v2' | 'v2-protobuf';

interface BuiltIn {
  readonly parts: readonly CompressedOpenApiPart[];
  /** Definitions as JSON, by name. They are only parsed to compare them with definitions of aggregated API servers. */
  readonly definitions: ReadonlyMap<string, string>;
}

/** Creates the OpenAPI v2 document, which describes all resources. */
export class OpenApiV2Builder {
  readonly #form: OpenApiV2Format;
  readonly #custom: CustomResourceParts;
  #builtIn: { readonly order: string; readonly made: Promise<BuiltIn> } | undefined;

  constructor(form: OpenApiV2Format, custom: CustomResourceParts) {
    this.#form = form;
    this.#custom = custom;
  }

  async make(list: readonly GroupVersion[]): Promise<CompressedOpenApiDocument> {
    const resources = list.flatMap((each) => each.resources.map(({ resource }) => resource));
    const custom = resources.filter((resource) => resource.custom);
    const builtIn = await this.#builtInOf(list);
    const parts = [
      ...builtIn.parts,
      ...(await this.#custom.of(this.#form, custom)),
      ...(await this.#remoteParts(list, builtIn, custom)),
    ];
    const paths = parts.map((each) => each.paths);
    const definitions = parts.map((each) => each.definitions);
    if (this.#form === 'v2-protobuf') {
      const heads = encodeSectionHeaders(openApiInfo, lengthOf(paths), lengthOf(definitions));
      return createCompressedDocument([
        await compressText(heads.paths),
        ...paths,
        await compressText(heads.definitions),
        ...definitions,
      ]);
    }
    return createCompressedDocument([
      await compressText(`{"swagger":"2.0","info":${JSON.stringify(openApiInfo)},"paths":{`),
      ...(await joinWithCommas(paths)),
      await compressText('},"definitions":{'),
      ...(await joinWithCommas(definitions)),
      await compressText('}}'),
    ]);
  }

  /**
   * Returns the parts of built-in resources. They are created once, and again only if the order of the API versions
   * changes.
   */
  #builtInOf(list: readonly GroupVersion[]): Promise<BuiltIn> {
    const own = list.filter(({ resources }) => resources.some(({ resource }) => !resource.custom));
    const order = own.map(apiVersionOf).join();
    if (this.#builtIn?.order !== order) {
      const made = makeBuiltIn(this.#form, own);
      this.#builtIn = { order, made };
      // Errors must not be cached.
      made.catch(() => (this.#builtIn = undefined));
    }
    return this.#builtIn.made;
  }

  /** Returns the parts of aggregated API servers. If a definition also exists locally, the local one is used. */
  async #remoteParts(
    list: readonly GroupVersion[],
    builtIn: BuiltIn,
    custom: Resource[],
  ): Promise<CompressedOpenApiPart[]> {
    const remotes = list.flatMap(({ remote }) => remote?.openApi.v2 ?? []);
    if (remotes.length === 0) return [];
    const byId = new Map(custom.map((resource) => [resource.schema.id, resource]));
    const added = new Map<string, object>();
    const known = (id: string): object | undefined => {
      const text = builtIn.definitions.get(id);
      if (text !== undefined) return parseExactJson(text) as object;
      const resource = byId.get(id) ?? byId.get(id.replace(/List$/, ''));
      return resource ? createOpenApiPart('v2', '', '', [resource]).definitions[id] : added.get(id);
    };
    const parts: CompressedOpenApiPart[] = [];
    for (const remote of remotes) {
      await nextTimeSlice();
      const part = renameConflictingDefinitions(remote, known);
      const definitions = Object.entries(part.definitions).filter(([id]) => known(id) === undefined);
      for (const [id, definition] of definitions) added.set(id, definition);
      parts.push(await compressOpenApiPart(this.#form, Object.entries(part.paths), definitions));
    }
    return parts;
  }
}

async function makeBuiltIn(form: OpenApiV2Format, list: readonly GroupVersion[]): Promise<BuiltIn> {
  const parts: CompressedOpenApiPart[] = [];
  const definitions = new Map<string, string>();
  for (const { group, version, resources } of list) {
    const own = resources.map(({ resource }) => resource).filter((resource) => !resource.custom);
    parts.push(...(await createBuiltInParts(form, group, version, own, definitions)));
  }
  return { parts, definitions };
}

function lengthOf(texts: readonly CompressedText[]): number {
  let length = 0;
  for (const text of texts) length += text.length;
  return length;
}

import type { OutgoingHttpHeaders } from 'node:http';
import { checkDepth } from '@wherry/apimachinery';
import { createOpenApiDocument, type OpenApiDocument } from '../discovery/openapi-document.ts';
import { extractOpenApiPart, type OpenApiPart } from '../discovery/openapi-part.ts';
import { encodeOpenApiDefinition, encodeOpenApiPath } from '../discovery/openapi-protobuf.ts';
import type { BufferedResponse } from './fetch-from-server.ts';

type Get = (path: string, headers?: OutgoingHttpHeaders) => Promise<BufferedResponse>;

/**
 * The OpenAPI documents for the group-version of an aggregated API server. They are read in advance, and again only
 * after a change.
 */
export class RemoteOpenApi {
  readonly #path: string;
  #v2: OpenApiPart | undefined;
  #etag: string | undefined;
  #v3: OpenApiDocument | undefined;
  #url: string | undefined;

  /** @param path the path of the group-version: apis/GROUP/VERSION */
  constructor(path: string) {
    this.#path = path;
  }

  get v2(): OpenApiPart | undefined {
    return this.#v2;
  }

  get v3(): OpenApiDocument | undefined {
    return this.#v3;
  }

  /**
   * Reads the OpenAPI v2 document. Throws for an invalid document, and keeps the previous one.
   * @returns whether the document has changed
   */
  async readV2(get: Get): Promise<boolean> {
    const { status, headers, body } = await get('/openapi/v2', this.#etag ? { 'if-none-match': this.#etag } : {});
    if (status !== 200) return false;
    const part = extractOpenApiPart(parse(body), `/${this.#path}/`);
    // Parts that cannot be encoded would make the merged document of all groups unusable.
    for (const [path, item] of Object.entries(part.paths)) encodeOpenApiPath(path, item);
    for (const [name, definition] of Object.entries(part.definitions)) encodeOpenApiDefinition(name, definition);
    this.#v2 = part;
    this.#etag = headers.etag;
    return true;
  }

  /** Reads the OpenAPI v3 document, like readV2(). */
  async readV3(get: Get): Promise<boolean> {
    const index = await get('/openapi/v3');
    if (index.status !== 200) return false;
    const { paths } = parse(index.body) as { paths?: Record<string, { serverRelativeURL?: string }> };
    // The URL contains a hash of the document.
    const url = paths?.[this.#path]?.serverRelativeURL;
    if (url === undefined || url === this.#url) return false;
    const { status, body } = await get(url);
    if (status !== 200) return false;
    parse(body);
    this.#v3 = createOpenApiDocument(body);
    this.#url = url;
    return true;
  }
}

function parse(body: Buffer): Readonly<Record<string, unknown>> {
  const value = JSON.parse(body.toString()) as Readonly<Record<string, unknown>> | null;
  if (typeof value !== 'object' || value === null) throw new Error('not a JSON object');
  checkDepth(value);
  return value;
}

import { apiVersionOf } from '@wherry/api';
import { notAcceptable } from '@wherry/apimachinery';
import { jsonAnswer, type Answer, type RequestContext } from '../request/context.ts';
import type { OpenApiDocument, CompressedOpenApiDocument } from './openapi-document.ts';
import type { GroupVersion, GroupVersions } from './group-versions.ts';
import { CustomResourceParts } from './compressed-openapi-parts.ts';
import { OpenApiV2Builder, type OpenApiV2Format } from './openapi-v2.ts';
import { OpenApiV3Documents } from './openapi-v3.ts';

const yearMs = 365 * 86_400_000;
const json = 'application/json';
const protobuf = /^application\/com\.github\.proto-openapi\.spec\.v2[.@]v1\.0\+protobuf$/;
/**
 * The content type of protobuf responses. It has a dot instead of the @, because Go's media type parser rejects the @.
 */
const protobufAnswer = 'application/com.github.proto-openapi.spec.v2.v1.0+protobuf';

/**
 * Serves the OpenAPI endpoints: /openapi/v3, the documents below it, and /openapi/v2 in JSON and protobuf. Documents
 * are created on request from compressed parts, because the v2 document for a thousand custom resources has tens of
 * megabytes.
 */
export class OpenApiEndpoints {
  readonly #groups: GroupVersions;
  readonly #third: OpenApiV3Documents;
  readonly #second: Readonly<Record<OpenApiV2Format, OpenApiV2Builder>>;
  readonly #made = new Map<
    OpenApiV2Format,
    { readonly generation: number; readonly document: Promise<CompressedOpenApiDocument> }
  >();

  constructor(groups: GroupVersions) {
    this.#groups = groups;
    const custom = new CustomResourceParts();
    this.#third = new OpenApiV3Documents(custom);
    this.#second = {
      v2: new OpenApiV2Builder('v2', custom),
      'v2-protobuf': new OpenApiV2Builder('v2-protobuf', custom),
    };
  }

  /** Serves a request. Returns undefined for other paths. */
  async answer(context: RequestContext): Promise<Answer | undefined> {
    const { path } = context.info;
    if (path === '/openapi/v3' || path === '/openapi/v3/') return jsonAnswer(200, { paths: await this.#index() });
    if (path === '/openapi/v2') return this.#answerSecond(context);
    const found = this.#find(path);
    const document = found && (found.remote ? found.remote.openApi.v3 : await this.#third.of(found));
    if (document === undefined) return undefined;
    checkAccept(context);
    return serve(context, document, json);
  }

  #find(path: string): GroupVersion | undefined {
    const [root, group, version] = path.slice('/openapi/v3/'.length).split('/');
    const found = root === 'api' ? this.#groups.find('', group ?? '') : this.#groups.find(group ?? '', version ?? '');
    return found && `/openapi/v3/${pathOf(found)}` === path ? found : undefined;
  }

  async #index(): Promise<Record<string, { serverRelativeURL: string }>> {
    const paths: Record<string, { serverRelativeURL: string }> = {};
    for (const each of this.#groups.groups.flatMap(({ versions }) => versions)) {
      const document = each.remote ? each.remote.openApi.v3 : await this.#third.of(each);
      const name = pathOf(each);
      if (document !== undefined) paths[name] = { serverRelativeURL: `/openapi/v3/${name}?hash=${document.hash}` };
    }
    return paths;
  }

  async #answerSecond(context: RequestContext): Promise<Answer> {
    const contentType = negotiate(context);
    const form = contentType === json ? 'v2' : 'v2-protobuf';
    const { generation, groups } = this.#groups;
    let made = this.#made.get(form);
    if (made?.generation !== generation) {
      made = { generation, document: this.#second[form].make(groups.flatMap(({ versions }) => versions)) };
      this.#made.set(form, made);
      // Errors must not be cached.
      made.document.catch(() => this.#made.delete(form));
    }
    return serve(context, await made.document, contentType);
  }
}

function serve(
  context: RequestContext,
  document: OpenApiDocument | CompressedOpenApiDocument,
  contentType: string,
): Answer {
  const headers: Record<string, string> = { etag: JSON.stringify(document.hash), vary: 'Accept' };
  if (context.query.get('hash') === document.hash) {
    headers['cache-control'] = 'public, immutable';
    headers['expires'] = new Date(context.now.getTime() + yearMs).toUTCString();
  }
  if (context.headers['if-none-match'] === headers['etag']) return { status: 304, contentType, body: '', headers };
  if (!('gzip' in document)) return { status: 200, contentType, body: document.body, headers };
  const { body, length, gzip } = document;
  return { status: 200, contentType, body, length, gzip, headers };
}

/**
 * Returns the content type of the OpenAPI v2 document for a client. Throws 406 if the client accepts neither JSON nor
 * protobuf.
 */
function negotiate(context: RequestContext): string {
  for (const range of (context.headers.accept ?? '*/*').split(',')) {
    const type = range.split(';', 1)[0]!.trim().toLowerCase();
    if (protobuf.test(type)) return protobufAnswer;
    if (type === json || type === '*/*' || type === 'application/*') return json;
  }
  throw notAcceptable([json, 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf']);
}

function checkAccept(context: RequestContext): void {
  const types = (context.headers.accept ?? '*/*').split(',').map((range) => range.split(';', 1)[0]!.trim());
  if (!types.some((type) => type === json || type === '*/*' || type === 'application/*')) throw notAcceptable([json]);
}

function pathOf(groupVersion: GroupVersion): string {
  return `${groupVersion.group === '' ? 'api' : 'apis'}/${apiVersionOf(groupVersion)}`;
}

import { methodNotAllowed, noSuchPath } from '@wherry/apimachinery';
import { readVersionInfo, type Health } from '@wherry/daemon';
import { toJwk } from '@wherry/pki/jwt';
import type { ServiceAccountKeys } from '../access/authentication/service-account-keys.ts';
import type { RevisionTimestamps } from '../cache/revision-timestamps/revision-timestamps.ts';
import type { Discovery } from '../discovery/discovery.ts';
import type { OpenApiEndpoints } from '../discovery/openapi.ts';
import type { HistoryEraser } from '../storage/history-eraser.ts';
import { tracePath, type Tracer } from '../trace/tracer.ts';
import { historyPath } from '../verbs/past.ts';
import { answerHistory } from './history.ts';
import { jsonAnswer, textAnswer, type Answer, type RequestContext } from '../request/context.ts';

export interface NonResourceUrlOptions {
  health: Health;
  metrics(): Promise<{ contentType: string; body: string }>;
  discovery: Discovery;
  /** Returns the OpenAPI documents, which are created at the first request. */
  openApi(): Promise<OpenApiEndpoints>;
  /** Returns host:port of this apiserver, as clients see it. */
  advertised(): string;
  serviceAccounts: ServiceAccountKeys | undefined;
  tracer: Tracer;
  revisionTimestamps: RevisionTimestamps;
  eraser: HistoryEraser;
}

/**
 * Answers a request for a non-resource URL, such as /healthz or /version.
 * @throws {StatusError} 404 if there is no such URL
 */
export async function answerNonResourceUrl(context: RequestContext, options: NonResourceUrlOptions): Promise<Answer> {
  const { path } = context.info;
  if (/^\/(healthz|livez|readyz)(\/|$)/.test(path)) {
    const text = context.query.size > 0 ? `${path}?${context.query.toString()}` : path;
    const answer = await options.health.answer(text);
    if (answer) return answer;
  }
  const page = await options.health.zPages?.answer({ path, accept: context.headers.accept, paths: debuggingPaths });
  if (page) return toRead(context, page);
  if (path === '/version' || path === '/version/') return toRead(context, jsonAnswer(200, await readVersionInfo()));
  if (path === '/metrics') {
    const { contentType, body } = await options.metrics();
    return { status: 200, contentType, body };
  }
  if (path === '/metrics/slis') return options.health.metrics();
  if (path === tracePath) return options.tracer.answer(context);
  if (path === historyPath) return answerHistory(context, options.revisionTimestamps, options.eraser);
  if (path.startsWith('/api')) {
    const answer = await options.discovery.answer(context, options.advertised());
    if (answer) return toRead(context, answer);
  }
  if (path.startsWith('/openapi/')) {
    const answer = await (await options.openApi()).answer(context);
    // As in upstream, HEAD works for these documents but not for discovery.
    if (answer) return context.method === 'HEAD' ? answer : toRead(context, answer);
  }
  const answer = answerIssuer(path, options.serviceAccounts, options.advertised());
  if (answer) return toRead(context, answer);
  if (path === '/') return jsonAnswer(200, { paths: rootPaths });
  if (path === '/robots.txt') return textAnswer(200, 'User-agent: *\nDisallow: /\n');
  throw noSuchPath();
}

function toRead(context: RequestContext, answer: Answer): Answer {
  if (context.method !== 'GET') throw methodNotAllowed();
  return answer;
}

const debuggingPaths = ['/healthz', '/livez', '/metrics', '/readyz', '/version'];

const rootPaths = [
  '/.well-known/openid-configuration',
  '/api',
  '/api/v1',
  '/apis',
  historyPath,
  tracePath,
  '/flagz',
  '/healthz',
  '/livez',
  '/metrics',
  '/metrics/slis',
  '/openapi/v2',
  '/openapi/v3',
  '/openid/v1/jwks',
  '/readyz',
  '/statusz',
  '/version',
];

const maxAgeSeconds = 3_600;

/**
 * Answers requests for OpenID Connect discovery, with which other servers verify service account tokens. Returns
 * undefined for other paths.
 */
function answerIssuer(path: string, keys: ServiceAccountKeys | undefined, host: string): Answer | undefined {
  if (keys === undefined) return undefined;
  if (path === '/openid/v1/jwks') {
    return answer('application/jwk-set+json', { keys: keys.keys.map(toJwk) });
  }
  if (path !== '/.well-known/openid-configuration' || !keys.issuers[0]!.startsWith('https://')) return undefined;
  return answer('application/json', {
    issuer: keys.issuers[0],
    jwks_uri: keys.jwksUri ?? `https://${host}/openid/v1/jwks`,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: [...new Set(keys.keys.map(({ algorithm }) => algorithm))].sort(),
  });
}

function answer(contentType: string, value: unknown): Answer {
  const headers = { 'cache-control': `public, max-age=${maxAgeSeconds}` };
  return { status: 200, contentType, body: JSON.stringify(value), headers };
}

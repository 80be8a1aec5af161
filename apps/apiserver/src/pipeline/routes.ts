import { methodNotAllowed, noSuchPath, type StoreIdentity } from '@wherry/apimachinery';
import { readVersionInfo, type Health, type Logger } from '@wherry/daemon';
import { toJwk } from '@wherry/pki/jwt';
import type { ServiceAccountKeys } from '../access/authentication/service-account-keys.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Aggregator } from '../aggregation/aggregator.ts';
import type { RevisionTimestamps } from '../cache/revision-timestamps/revision-timestamps.ts';
import type { Discovery } from '../discovery/discovery.ts';
import type { OpenApiEndpoints } from '../discovery/openapi.ts';
import { jsonAnswer, textAnswer, type Answer, type RequestContext } from '../request/context.ts';
import type { HistoryEraser } from '../storage/history-eraser.ts';
import { tracePath, type Tracer } from '../trace/tracer.ts';
import type { SubresourceTable } from '../verbs/handler.ts';
import { historyPath } from '../verbs/past.ts';
import { route } from '../verbs/route.ts';
import type { App } from './app.ts';
import { answerHistory } from './history.ts';
import { waitForNewDefinition } from './new-definitions.ts';
import { handle } from './stages.ts';
import { warnOnceAboutNativeHistograms } from './native-histograms.ts';

export interface RouteOptions {
  registry: ServerRegistry;
  subresources: SubresourceTable;
  aggregator: Aggregator;
  health: Health;
  log: Logger;
  metrics(): Promise<Answer>;
  discovery: Discovery;
  /** Returns the OpenAPI documents, which are created at the first request. */
  openApi(): Promise<OpenApiEndpoints>;
  /** Returns host:port of this apiserver, as clients see it. */
  advertised(): string;
  serviceAccounts: ServiceAccountKeys | undefined;
  tracer: Tracer;
  revisionTimestamps: RevisionTimestamps;
  eraser: HistoryEraser;
  storeIdentity: (() => StoreIdentity) | undefined;
  waitForNewDefinitions: boolean;
}

/** Returns undefined if the path does not exist. */
type Handler = (context: RequestContext) => Answer | undefined | Promise<Answer | undefined>;

/** Adds all endpoints. Resources come and go with their definitions, so all of them share the routes below /api. */
export function addRoutes(app: App, options: RouteOptions): void {
  const { health, tracer } = options;
  const add = (urls: string[], handler: Handler): void => {
    for (const url of urls) app.all(url, handle(forExactPath(url, handler)));
  };
  const api: Handler = (context) => answerApi(context, options);
  add(['/api', '/api/*', '/apis', '/apis/*'], api);
  add(['/openapi/*'], async (context) => {
    const answer = await (await options.openApi()).answer(context);
    // As in upstream, HEAD works for these documents but not for discovery.
    return context.method === 'HEAD' ? answer : onlyForGet(context, answer);
  });
  add(['/healthz', '/healthz/*', '/livez', '/livez/*', '/readyz', '/readyz/*'], ({ info: { path }, query }) =>
    // Health resolves dot segments, but authorization does not.
    new URL(path, 'https://host').pathname === path ? health.answer(`${path}?${query.toString()}`) : undefined,
  );
  add(['/statusz', '/flagz'], async (context) => {
    const page = { path: context.info.path, accept: context.headers.accept, paths: debuggingPaths };
    return onlyForGet(context, await health.zPages?.answer(page));
  });
  add(['/version', '/version/'], async (context) => onlyForGet(context, await answerVersion(context, options)));
  const scraped = warnOnceAboutNativeHistograms(options.log);
  add(['/metrics'], (context) => {
    scraped(context.headers.accept);
    return options.metrics();
  });
  add(['/metrics/slis'], () => health.metrics());
  add([tracePath], (context) => tracer.answer(context));
  add([historyPath], (context) => answerHistory(context, options.revisionTimestamps, options.eraser));
  add(['/openid/v1/jwks', '/.well-known/openid-configuration'], (context) =>
    onlyForGet(context, answerIssuer(context.info.path, options.serviceAccounts, options.advertised())),
  );
  add(['/'], () => jsonAnswer(200, { paths: rootPaths }));
  add(['/robots.txt'], () => textAnswer(200, 'User-agent: *\nDisallow: /\n'));
  // Requests with rare methods, such as PROPFIND, match no route. Proxies and aggregated API servers may support them.
  app.setNotFoundHandler(handle(forExactPath('/api*', api)));
}

/**
 * Rejects requests that match a route only after fastify has decoded their path, such as /%6detrics. Authorization has
 * seen the path as the client sent it. For the same reason, handlers read `context.info` and never fastify's parameters.
 */
function forExactPath(url: string, handler: Handler): (context: RequestContext) => Promise<Answer> {
  const prefix = url.endsWith('*') ? url.slice(0, -1) : undefined;
  return async (context) => {
    const { path } = context.info;
    const matches = prefix === undefined ? path === url : path.startsWith(prefix);
    const answer = matches ? await handler(context) : undefined;
    if (answer === undefined) throw noSuchPath();
    return answer;
  };
}

async function answerApi(context: RequestContext, options: RouteOptions): Promise<Answer | undefined> {
  const remote = options.aggregator.find(context.info.path);
  if (remote) {
    context.headers['audit-id'] = context.auditId;
    return options.aggregator.answer(context, remote);
  }
  if (!context.info.isResource)
    return onlyForGet(context, await options.discovery.answer(context, options.advertised()));
  if (options.waitForNewDefinitions) await waitForNewDefinition(context, options.registry);
  return route(context, options.registry, options.subresources);
}

/** The store is described on this path because every daemon may read it, and other apiservers ignore the parameter. */
async function answerVersion({ query, user }: RequestContext, { storeIdentity }: RouteOptions): Promise<Answer> {
  const showsStore = query.get('store') === 'true' && user.groups.includes('system:authenticated');
  return jsonAnswer(200, { ...(await readVersionInfo()), store: showsStore ? storeIdentity?.() : undefined });
}

function onlyForGet(context: RequestContext, answer: Answer | undefined): Answer | undefined {
  if (answer !== undefined && context.method !== 'GET') throw methodNotAllowed();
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

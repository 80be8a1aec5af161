import { StatusError, statusError, type Status } from '@wherry/apimachinery';
import { host } from './host.ts';
import { sessionKey } from './session.ts';

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface RequestOptions {
  readonly query?: Query | undefined;
  /** The body of the request. A string is sent unchanged, and other values are sent as JSON. */
  readonly body?: unknown;
  readonly contentType?: string | undefined;
  readonly accept?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Thrown if no response arrived, because the dashboard has ended or cannot reach the apiserver. */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError';
}

/**
 * Sends a request to the apiserver. `path` is a path of the Kubernetes API, such as /api/v1/pods.
 * @returns the parsed JSON, or the text of other responses
 * @throws {StatusError} for an error response; {ConnectionError} if no response arrived
 */
export async function request<T>(method: string, path: string, options: RequestOptions = {}): Promise<T> {
  const { query, body, contentType = 'application/json', accept = 'application/json', signal } = options;
  const hasBody = body !== undefined;
  const encoded = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await send(`/cluster${path}${formatQuery(query)}`, {
    method,
    headers: { accept, 'x-wherry-session-key': sessionKey(), ...(hasBody ? { 'content-type': contentType } : {}) },
    ...(hasBody ? { body: encoded } : {}),
    ...(signal === undefined ? {} : { signal }),
  }).catch((error: Error) => {
    if (error.name === 'AbortError') throw error;
    throw new ConnectionError('The dashboard does not respond. Is "wherry dashboard" still running?');
  });
  const text = await response.text();
  const isJson = response.headers.get('content-type')?.includes('json') === true;
  if (!response.ok) throw toError(response.status, isJson ? (JSON.parse(text) as Status) : text);
  return (isJson ? JSON.parse(text) : text) as T;
}

const attempts = 3;
const retryMs = 200;

/**
 * Sends a request. Repeats failed requests that change nothing, because browsers abort all requests when the network interfaces of the
 * host change, for example when a pod starts on the host.
 */
export async function send(url: string, init: RequestInit): Promise<Response> {
  const isRead = init.method === 'GET' || /\.k8s\.io\/v1\/(namespaces\/[^/]+\/local|self)subject\w*reviews$/.test(url);
  for (let attempt = 1; ; attempt++)
    try {
      return await (url.startsWith('/cluster/') ? host.fetch(url, init) : fetch(url, init));
    } catch (error) {
      if (!isRead || attempt === attempts || (error as Error).name === 'AbortError') throw error;
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
}

/** Converts an error response. The dashboard's own responses are text, those of the apiserver have a Status. */
export function toError(code: number, body: Status | string): StatusError | ConnectionError {
  if (typeof body !== 'string' && body.kind === 'Status') return new StatusError(body);
  const text = typeof body === 'string' ? body.trim() : '';
  if (code === 502) return new ConnectionError(text);
  const reason = code === 401 ? 'Unauthorized' : '';
  return statusError(code, reason, text === '' ? `the server answered ${code}` : text);
}

export function formatQuery(query: Query = {}): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]));
  return pairs.length === 0 ? '' : `?${new URLSearchParams(pairs).toString()}`;
}

export function isForbidden(error: unknown): boolean {
  return error instanceof StatusError && error.code === 403;
}

/** Returns the message of an error. A denial of the authorizer becomes a short sentence. */
export function describeError({ message }: Error): string {
  const denial = /cannot (\w+) resource "(.+?)" in API group ".*?" (?:in the namespace "(.+?)"|at the cluster scope)/;
  const [, verb, resource, namespace] = denial.exec(message) ?? [];
  if (verb === undefined) return message;
  return `You may not ${verb} ${resource} ${namespace === undefined ? 'in the whole cluster' : `in the namespace ${namespace}`}.`;
}

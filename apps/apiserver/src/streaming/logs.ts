import type { IncomingMessage } from 'node:http';
import { badRequest, internalError, invalid, type FieldError, type StatusError } from '@wherry/apimachinery';
import type { Registry } from '../registry/registry.ts';
import { writeBody } from '../request/body-size.ts';
import { waitForDrain, isResponseClosed } from '../request/connection.ts';
import type { Answer, RequestContext, Response } from '../request/context.ts';
import { booleanParameter } from '../request/query-values.ts';
import type { BackendConnector } from './connector.ts';
import { findContainerTarget, kubeletPath, kubeletError, type AddressOptions } from './target.ts';

const flags = ['follow', 'previous', 'timestamps'];
const numbers = ['tailLines', 'limitBytes', 'sinceSeconds'];
const maxErrorBytes = 64 * 1024;

/** Handles GET pods/NAME/log, by forwarding the log from the kubelet. */
export async function answerPodLogs(
  context: RequestContext,
  registry: Registry,
  connector: BackendConnector,
  options: AddressOptions,
): Promise<Answer> {
  const reply = await requestPodLogs(context, registry, connector, options, context.signal);
  // The pod is not scheduled, so it has no log yet.
  if (reply === undefined) return { status: 204, contentType: 'text/plain', body: '' };
  return { stream: (response) => sendLog(reply, response) };
}

export interface LogRequest {
  readonly info: { readonly namespace: string; readonly name: string };
  readonly query: URLSearchParams;
}

/**
 * Requests a log from the kubelet. The body of the returned response is the log. Returns undefined if the pod is not
 * scheduled. If the kubelet returns an error, it is thrown.
 */
export async function requestPodLogs(
  request: LogRequest,
  registry: Registry,
  connector: BackendConnector,
  options: AddressOptions,
  signal: AbortSignal,
): Promise<IncomingMessage | undefined> {
  const query = logQuery(request);
  const { namespace, name } = request.info;
  const container = request.query.get('container') ?? '';
  const target = await findContainerTarget(registry, namespace, name, container, { ...options, isLog: true });
  if (target === undefined) return undefined;
  const sent = connector.open(target.endpoint, {
    method: 'GET',
    path: kubeletPath('containerLogs', target, query),
    headers: {},
    upgrade: false,
    signal,
    insecure: booleanParameter(request.query, 'insecureSkipTLSVerifyBackend'),
  });
  sent.end();
  const reply = await new Promise<IncomingMessage>((resolve, reject) => {
    sent.once('response', resolve);
    sent.once('error', (error) => reject(internalError(`error trying to reach the kubelet: ${error.message}`)));
  });
  if (reply.statusCode !== 200) throw await refusalOf(reply);
  return reply;
}

async function sendLog(reply: IncomingMessage, response: Response): Promise<void> {
  response.writeHead(200, {
    'content-type': reply.headers['content-type'] ?? 'text/plain',
    'cache-control': 'no-cache, private',
  });
  response.flushHeaders();
  response.once('close', () => reply.destroy());
  try {
    for await (const chunk of reply as AsyncIterable<Buffer>) {
      if (isResponseClosed(response)) break;
      if (!writeBody(response, chunk)) await waitForDrain(response);
    }
  } catch (error) {
    // The client or the kubelet has disconnected.
    if (!isResponseClosed(response)) response.destroy(error as Error);
    return;
  }
  if (!isResponseClosed(response)) response.end();
}

async function refusalOf(reply: IncomingMessage): Promise<StatusError> {
  let text = '';
  for await (const chunk of reply as AsyncIterable<Buffer>) {
    text += chunk.toString();
    if (text.length > maxErrorBytes) break;
  }
  return kubeletError(reply.statusCode ?? 500, text);
}

/**
 * Validates the PodLogOptions like upstream, and returns the query for the kubelet.
 * @throws {StatusError} 400 or 422 if an option is invalid
 */
function logQuery({ info, query: asked }: LogRequest): URLSearchParams {
  const query = new URLSearchParams();
  const errors: FieldError[] = [];
  for (const name of flags) if (booleanParameter(asked, name)) query.set(name, 'true');
  for (const name of numbers) {
    const text = asked.get(name);
    if (text === null) continue;
    if (!/^-?\d{1,15}$/.test(text))
      throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`);
    const least = name === 'tailLines' ? 0 : 1;
    const value = Number(text);
    const detail = least === 0 ? 'must be greater than or equal to 0' : 'must be greater than 0';
    if (value < least) errors.push({ type: 'FieldValueInvalid', field: name, badValue: value, detail });
    query.set(name, text);
  }
  const sinceTime = asked.get('sinceTime');
  if (sinceTime !== null) {
    if (Number.isNaN(Date.parse(sinceTime)))
      throw badRequest(`parsing time ${JSON.stringify(sinceTime)} as "2006-01-02T15:04:05Z07:00": cannot parse`);
    if (query.has('sinceSeconds')) {
      errors.push({
        type: 'FieldValueForbidden',
        field: '',
        detail: 'at most one of `sinceTime` or `sinceSeconds` may be specified',
      });
    }
    query.set('sinceTime', sinceTime);
  }
  const stream = asked.get('stream');
  if (stream !== null) {
    if (!['All', 'Stdout', 'Stderr'].includes(stream)) {
      errors.push({
        type: 'FieldValueNotSupported',
        field: 'stream',
        badValue: stream,
        detail: 'supported values: "All", "Stderr", "Stdout"',
      });
    }
    if (stream !== 'All' && query.has('tailLines')) {
      errors.push({
        type: 'FieldValueForbidden',
        field: '',
        detail: '`tailLines` and specific `stream` are mutually exclusive for now',
      });
    }
    query.set('stream', stream);
  }
  if (errors.length > 0) throw invalid({ group: '', kind: 'PodLogOptions' }, info.name, errors);
  return query;
}

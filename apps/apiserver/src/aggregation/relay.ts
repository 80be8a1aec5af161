import type { IncomingMessage } from 'node:http';
import { textAnswer, type Answer, type RequestContext } from '../request/context.ts';
import type { BackendConnector } from '../streaming/connector.ts';
import { type ForwardedRequest, forwardRequest, hasBody, sendBackendResponse } from '../streaming/forward.ts';
import { forwardedResponseHeaders } from '../streaming/forwarded-headers.ts';
import { isUnreachableError } from './connection-check.ts';
import type { RemoteApi } from './remote-api.ts';

const answerTimeoutMs = 10 * 60_000;
/**
 * Time limit for discovery documents. Clients read those of all servers before anything else, so one slow server would
 * delay them.
 */
const discoveryTimeoutMs = 5_000;

/** Forwards a request to the aggregated API server of its group-version, and the response to the client. */
export async function forwardToAggregatedServer(
  context: RequestContext,
  remote: RemoteApi,
  connector: BackendConnector,
): Promise<Answer> {
  const reply = await send(context, remote, connector);
  if (reply === undefined) return textAnswer(503, 'service unavailable\n');
  const { statusCode = 502, headers } = reply;
  // The redirect is not forwarded, because the client would follow it with its credentials for this apiserver.
  if (statusCode >= 300 && statusCode <= 399 && headers.location !== undefined) {
    reply.destroy();
    return textAnswer(502, 'the backend attempted to redirect this request, which is not permitted');
  }
  return { stream: (response) => sendBackendResponse(reply, response, forwardedResponseHeaders(headers)) };
}

/**
 * Sends the request. If it fails on an idle connection, it is repeated once, as in Go: the server may have closed the
 * connection, or another server may have taken its place.
 * @returns undefined while no server is available
 */
async function send(
  context: RequestContext,
  remote: RemoteApi,
  connector: BackendConnector,
): Promise<IncomingMessage | undefined> {
  const { incoming, user, method, signal } = context;
  const isRepeatable = ['GET', 'HEAD'].includes(method) && !hasBody(incoming);
  const first = await remote.forwarded(incoming, user);
  if (first === undefined) return undefined;
  const attempt = new Attempt(context, remote, connector);
  try {
    return await attempt.send(first, false);
  } catch (error) {
    if (!signal.aborted) remote.checkNow();
    if (!attempt.isReused || !isRepeatable || signal.aborted) throw error;
    const next = await remote.forwarded(incoming, user);
    if (next === undefined) return undefined;
    if (attempt.isServerGone && next.endpoint.address === first.endpoint.address) throw error;
    return attempt.send(next, true);
  }
}

/** One attempt to send a request to an aggregated API server, and the state of its connection. */
class Attempt {
  readonly #context: RequestContext;
  readonly #remote: RemoteApi;
  readonly #connector: BackendConnector;
  /** Whether the connection had served other requests before. */
  isReused = false;
  isServerGone = false;

  constructor(context: RequestContext, remote: RemoteApi, connector: BackendConnector) {
    this.#context = context;
    this.#remote = remote;
    this.#connector = connector;
  }

  send(forwarded: ForwardedRequest, ownConnection: boolean): Promise<IncomingMessage> {
    const open: BackendConnector['open'] = (to, outgoing) => {
      const sent = this.#connector.open(to, { ...outgoing, upgrade: ownConnection });
      sent.once('socket', () => (this.isReused = sent.reusedSocket));
      sent.once('error', (error) => (this.isServerGone = isUnreachableError(error)));
      return this.#remote.connectionCheck.guard(sent, to);
    };
    const timeoutMs = this.#context.info.isResource ? answerTimeoutMs : discoveryTimeoutMs;
    return forwardRequest(this.#context, { open }, forwarded, timeoutMs);
  }
}

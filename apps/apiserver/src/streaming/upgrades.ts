import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { Readable, type Duplex } from 'node:stream';
import { badRequest, noSuchPath, serviceUnavailable, tooManyRequests, type StatusError } from '@wherry/apimachinery';
import {
  selectChannelProtocol,
  parseOfferedProtocols,
  portForwardProtocol,
  portForwardTunnelProtocol,
  remoteCommandProtocols,
  webSocketTransport,
  type ChannelProtocol,
} from '@wherry/streaming';
import type { Auditor } from '../audit/auditor.ts';
import type { RequestAudit } from '../audit/request-audit.ts';
import { authorizeUpgrade } from '../access/authorization/authorizer.ts';
import { allow, identify, type IdentifiedRequest } from '../access/identify.ts';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { User } from '../request/context.ts';
import { errorAnswer } from '../request/error-status.ts';
import { acceptWebSocket } from './accept-web-socket.ts';
import { admitConnection } from './admit-connection.ts';
import type { BackendConnector, BackendEndpoint } from './connector.ts';
import type { ForwardedRequest } from './forward.ts';
import { forwardedHeaders } from './forwarded-headers.ts';
import { requestPodLogs } from './logs.ts';
import { chooseLogProtocol, logProtocolNames, sendLogs } from './logs-over-web-socket.ts';
import { proxyHeaders, resolveProxyTarget } from './proxy-target.ts';
import {
  awaitUpgrade,
  connectStreams,
  NotUpgradedError,
  sendResponseAndClose,
  switchingProtocolsResponse,
  type PlainResponse,
} from './relay-upgrade.ts';
import { commandStreams, kubeletCommandQuery, portForwardQuery } from './stream-query.ts';
import {
  findContainerTarget,
  findPodTarget,
  kubeletPath,
  kubeletError,
  type AddressOptions,
  type PodTarget,
} from './target.ts';
import { bridgeWebSocketToSpdy } from './websocket-to-spdy.ts';

/** Finds the aggregated API server that serves a path. */
export interface AggregatedServers {
  find(path: string): AggregatedServer | undefined;
}

interface AggregatedServer {
  /** Returns the request for the aggregated API server, or undefined while it is not available. */
  forwarded(request: IncomingMessage, user: User): Promise<ForwardedRequest | undefined>;
}

export interface UpgradeOptions extends AddressOptions {
  registry: ServerRegistry;
  connector: BackendConnector;
  aggregator: AggregatedServers;
  /** Aborted when the server stops. */
  stopping: AbortSignal;
  auditor: Auditor | undefined;
  readonly requestLog: {
    /** Counts a stream as open until the result is disposed. */
    streaming(seen: IdentifiedRequest): Disposable;
    /** Called once for each upgrade, at its end. */
    upgraded(seen: IdentifiedRequest | undefined, code: number, durationMs: number, auditId: string): void;
  };
}

const maxUpgraded = 2_000;
let upgraded = 0;

/** Handles the upgrade of a connection: authentication, authorization, then the stream. */
export async function handleUpgrade(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  auditId: string,
  options: UpgradeOptions,
): Promise<void> {
  socket.on('error', () => socket.destroy());
  const arrivedAt = performance.now();
  let seen: IdentifiedRequest | undefined;
  let audit: RequestAudit | undefined;
  upgraded++;
  try {
    seen = await identify(request, options.registry);
    audit = options.auditor?.audit({ request, seen, authorizer: options.registry.authorizer, auditId, arrivedAt });
    await audit?.begin();
    await authorizeUpgrade(await allow(seen, options.registry), seen.info, options.registry.authorizer);
    if (upgraded > maxUpgraded)
      throw tooManyRequests('Too many connections are being streamed on, please try again later.', 1);
    const over = await new Upgrade(request, socket, head, seen, audit, options).answer();
    using _open = options.requestLog.streaming(seen);
    audit?.start(101);
    await over();
    options.requestLog.upgraded(seen, 101, performance.now() - arrivedAt, auditId);
    audit?.complete({ headersSent: true, statusCode: 101 });
  } catch (error) {
    const answer = answerOf(error);
    options.requestLog.upgraded(seen, answer.status, performance.now() - arrivedAt, auditId);
    await audit?.answer({ ...answer, body: answer.body.toString() });
    sendResponseAndClose(socket, answer, auditId);
    audit?.complete({ headersSent: true, statusCode: answer.status });
  } finally {
    upgraded--;
  }
}

/** A function that forwards the data of an accepted upgrade. It resolves when the stream ends. */
type Over = () => Promise<void>;

class Upgrade {
  readonly #request: IncomingMessage;
  readonly #socket: Duplex;
  readonly #head: Buffer;
  readonly #seen: IdentifiedRequest;
  readonly #audit: RequestAudit | undefined;
  readonly #options: UpgradeOptions;
  /** The query of the request. Admission can change it. */
  #query: URLSearchParams;
  #url: string;

  constructor(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    seen: IdentifiedRequest,
    audit: RequestAudit | undefined,
    options: UpgradeOptions,
  ) {
    this.#request = request;
    this.#socket = socket;
    this.#head = head;
    this.#seen = seen;
    this.#audit = audit;
    this.#options = options;
    this.#query = seen.query;
    this.#url = request.url ?? '';
  }

  /**
   * Accepts the upgrade with status 101. Returns a function that forwards the data and resolves when the stream ends.
   */
  async answer(): Promise<Over> {
    const { info } = this.#seen;
    const remote = this.#options.aggregator.find(info.path);
    if (remote) return this.#aggregated(remote);
    if (info.subresource !== 'log') {
      const { query, url } = await admitConnection(
        this.#options.registry,
        { ...this.#seen, signal: this.#options.stopping, audit: this.#audit },
        this.#url,
      );
      [this.#query, this.#url] = [query, url];
    }
    if (info.subresource === 'proxy') return this.#proxy();
    if (info.resource !== 'pods') throw noSuchPath();
    switch (info.subresource) {
      case 'exec':
      case 'attach':
        return this.#command(info.subresource);
      case 'portforward':
        return this.#portForward();
      case 'log':
        return this.#logs();
      default:
        throw noSuchPath();
    }
  }

  async #command(verb: 'exec' | 'attach'): Promise<Over> {
    const { info } = this.#seen;
    const query = this.#query;
    const { registry } = this.#options;
    const container = query.get('container') ?? '';
    const target = requireNode(
      info.name,
      await findContainerTarget(registry, info.namespace, info.name, container, this.#options),
    );
    const path = kubeletPath(verb, target, kubeletCommandQuery(verb, query));
    const protocol = this.#isWebSocket() ? this.#channelProtocol() : undefined;
    if (protocol === undefined || !protocol.close) return this.#relay(target.endpoint, path, this.#handshake());
    const { socket } = await this.#dialSpdy(target.endpoint, path, 'v4.channel.k8s.io');
    const client = await this.#accept(protocol.name, socket);
    return () => bridgeWebSocketToSpdy(client, protocol, socket, commandStreams(query), this.#options.stopping);
  }

  async #portForward(): Promise<Over> {
    const { info } = this.#seen;
    const target = requireNode(
      info.name,
      await findPodTarget(this.#options.registry, info.namespace, info.name, this.#options),
    );
    const path = kubeletPath('portForward', target, portForwardQuery(this.#query));
    const offered = parseOfferedProtocols(this.#request.headers['sec-websocket-protocol']);
    if (!this.#isWebSocket() || !offered.includes(portForwardTunnelProtocol))
      return this.#relay(target.endpoint, path, this.#handshake());
    const { socket } = await this.#dialSpdy(target.endpoint, path, portForwardProtocol);
    const client = webSocketTransport(await this.#accept(portForwardTunnelProtocol, socket));
    return () => connectStreams(client, socket, this.#options.stopping);
  }

  async #logs(): Promise<Over> {
    if (!this.#isWebSocket()) throw noSuchPath();
    const offered = parseOfferedProtocols(this.#request.headers['sec-websocket-protocol']);
    const protocol = chooseLogProtocol(offered);
    if (protocol === undefined) throw notServed(offered, logProtocolNames);
    const { registry, connector, stopping } = this.#options;
    const log = await requestPodLogs(this.#seen, registry, connector, this.#options, stopping);
    const stream = log ?? Readable.from([]);
    const client = await this.#accept(protocol.name, stream);
    return () => sendLogs(client, stream, protocol, stopping);
  }

  async #proxy(): Promise<Over> {
    const { info } = this.#seen;
    const proxied = await resolveProxyTarget(this.#options.registry, info, this.#url, this.#options);
    return this.#relay(proxied.endpoint, proxied.path, this.#upgrading(proxyHeaders(this.#request, proxied)));
  }

  async #aggregated(remote: AggregatedServer): Promise<Over> {
    const forwarded = await remote.forwarded(this.#request, this.#seen.user!);
    if (forwarded === undefined) throw serviceUnavailable('service unavailable');
    const { endpoint, path, headers } = forwarded;
    try {
      return await this.#relay(endpoint, path, this.#upgrading(headers));
    } catch (error) {
      if (!(error instanceof NotUpgradedError) || error.answer.status >= 400) throw error;
      throw serviceUnavailable(`invalid upgrade response: status code ${error.answer.status}`);
    }
  }

  #upgrading(headers: OutgoingHttpHeaders): OutgoingHttpHeaders {
    return { ...headers, connection: 'Upgrade', upgrade: this.#request.headers.upgrade ?? '' };
  }

  /**
   * Forwards the handshake to the backend. If the backend accepts it, all further bytes are forwarded in both
   * directions.
   */
  async #relay(endpoint: BackendEndpoint, path: string, headers: OutgoingHttpHeaders): Promise<Over> {
    const { reply, socket } = await this.#dial(endpoint, path, this.#request.method ?? 'GET', headers);
    this.#socket.write(switchingProtocolsResponse(reply));
    if (this.#head.length > 0) socket.write(this.#head);
    return () => connectStreams(this.#socket, socket, this.#options.stopping);
  }

  async #dial(endpoint: BackendEndpoint, path: string, method: string, headers: OutgoingHttpHeaders) {
    const gone = new AbortController();
    const onClose = () => gone.abort();
    this.#socket.once('close', onClose);
    const signal = AbortSignal.any([gone.signal, this.#options.stopping]);
    const sent = this.#options.connector.open(endpoint, { method, path, headers, upgrade: true, signal });
    try {
      return await awaitUpgrade(sent, endpoint.kubelet ? 'the kubelet' : 'service');
    } finally {
      this.#socket.off('close', onClose);
    }
  }

  /** Opens a SPDY connection to the kubelet. Forwards the kubelet's handshake error message to the client. */
  async #dialSpdy(endpoint: BackendEndpoint, path: string, version: string) {
    const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': version };
    try {
      return await this.#dial(endpoint, path, 'POST', headers);
    } catch (error) {
      if (!(error instanceof NotUpgradedError)) throw error;
      throw kubeletError(error.answer.status, error.answer.body.toString());
    }
  }

  async #accept(protocol: string, backend: Readable) {
    try {
      return await acceptWebSocket(this.#request, this.#socket, this.#head, protocol);
    } catch (error) {
      backend.destroy();
      throw error;
    }
  }

  #isWebSocket(): boolean {
    return (this.#request.headers.upgrade ?? '').toLowerCase() === 'websocket';
  }

  /**
   * Returns the first offered WebSocket protocol for exec and attach that is supported.
   * @throws {StatusError} 400 if there is none
   */
  #channelProtocol(): ChannelProtocol {
    const offered = parseOfferedProtocols(this.#request.headers['sec-websocket-protocol']);
    const protocol = selectChannelProtocol(offered, remoteCommandProtocols);
    if (protocol !== undefined) return protocol;
    throw notServed(
      offered,
      remoteCommandProtocols.map(({ name }) => name).filter((name) => name !== ''),
    );
  }

  /** Returns the client's headers that the kubelet needs for its handshake. */
  #handshake(): OutgoingHttpHeaders {
    const upgrade = this.#request.headers.upgrade ?? '';
    if (!this.#isWebSocket() && upgrade.toLowerCase() !== 'spdy/3.1')
      throw badRequest(`unable to upgrade: upgrades to ${JSON.stringify(upgrade)} are not served`);
    const headers: OutgoingHttpHeaders = { connection: 'Upgrade', upgrade };
    for (const [name, value] of Object.entries(forwardedHeaders(this.#request.headers))) {
      if (/^(sec-websocket-(key|version|protocol)|x-stream-protocol-version)$/.test(name)) headers[name] = value;
    }
    if (headers['sec-websocket-protocol'] === '') delete headers['sec-websocket-protocol'];
    return headers;
  }
}

function notServed(offered: readonly string[], served: readonly string[]): StatusError {
  const names = served.join(', ');
  return badRequest(
    `unable to upgrade: none of the WebSocket protocols ${offered.join(', ')} is served; these are: ${names}`,
  );
}

function requireNode(name: string, target: PodTarget | undefined): PodTarget {
  if (target === undefined) throw badRequest(`pod ${name} does not have a host assigned`);
  return target;
}

function answerOf(error: unknown): PlainResponse {
  if (error instanceof NotUpgradedError) return error.answer;
  const answer = errorAnswer(error);
  if ('stream' in answer) throw error;
  return { status: answer.status, contentType: answer.contentType, body: Buffer.from(answer.body as string) };
}

import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext, type PeerCertificate } from 'node:tls';
import {
  Client,
  connectivityState,
  credentials,
  Metadata,
  type ChannelCredentials,
  type ClientDuplexStream,
  type ServiceError,
} from '@grpc/grpc-js';
import { checkServerIdentity, hostOfUrl, trustAnchors } from '@wherry/basics';
import { kvService, type EtcdId } from '../etcd-proto/index.ts';
import { StorageError } from '../interface/storage.ts';
import { toStorageError } from './errors.ts';
import type { ExternalLimits, ExternalStoreOptions } from './options.ts';

const retryDelayMs = 100;
/** The maximum size of a gRPC message. It is larger than any response to one page of a list. */
const maxMessageBytes = 2 ** 31 - 1;

/** The parts of a gRPC method that a client needs. */
interface RpcMethod<RequestI, ResponseD> {
  path: string;
  requestSerialize(value: RequestI): Buffer;
  responseDeserialize(bytes: Buffer): ResponseD;
}

interface Header {
  clusterId: EtcdId;
  revision: number;
}

interface ResponseWithHeader {
  header: Header | undefined;
}

/**
 * The clients for the endpoints of one etcd cluster. An endpoint is used until it fails, and then the next one. A
 * failed read is retried at the other endpoints. A write is retried only if it was certainly not sent.
 */
export class EndpointPool {
  readonly #clients: Client[];
  readonly #limits: ExternalLimits;
  readonly #log: ExternalStoreOptions['log'];
  readonly #endpoints: readonly string[];
  #current = 0;
  /** Whether close() was called. New requests are then rejected. */
  #closing = false;
  #closed = false;
  #clusterId: EtcdId | undefined;
  #seenRevision = 0;
  readonly #pending = new Set<Promise<unknown>>();
  /** The clients whose cluster id has been checked since they connected. */
  readonly #verified = new Set<Client>();
  readonly #failing = new Set<Client>();

  /** Creates a client for every endpoint. @throws {TypeError} for an invalid endpoint URL */
  constructor(options: ExternalStoreOptions, limits: ExternalLimits) {
    if (options.endpoints.length === 0) throw new TypeError('no etcd endpoint is configured');
    this.#endpoints = options.endpoints;
    this.#clients = options.endpoints.map((endpoint) => createClient(endpoint, options.tls));
    this.#limits = limits;
    this.#log = options.log;
  }

  /** The highest revision in all responses so far. */
  get seenRevision(): number {
    return this.#seenRevision;
  }

  /**
   * Makes a call to etcd. @throws {StorageError} with the codes of Storage @throws {TypeError} for an invalid argument
   */
  async call<RequestI, ResponseD extends ResponseWithHeader>(
    method: RpcMethod<RequestI, ResponseD>,
    request: RequestI,
    options: { isWrite: boolean; serializable?: boolean },
  ): Promise<ResponseD> {
    const answer = this.#call(method, request, options);
    this.#pending.add(answer);
    try {
      return await answer;
    } finally {
      this.#pending.delete(answer);
    }
  }

  async #call<RequestI, ResponseD extends ResponseWithHeader>(
    method: RpcMethod<RequestI, ResponseD>,
    request: RequestI,
    { isWrite, serializable }: { isWrite: boolean; serializable?: boolean },
  ): Promise<ResponseD> {
    const connectBy = Date.now() + this.#limits.connectTimeoutMs;
    for (let tries = 1; ; tries++) {
      const client = await this.#connect(connectBy);
      try {
        const deadline = Date.now() + this.#limits.requestTimeoutMs;
        const response = await callUnary(
          client,
          method,
          request,
          deadline,
          serializable ? new Metadata() : requireLeader(),
        );
        this.checkHeader(response.header);
        if (this.#failing.delete(client)) {
          this.#log?.info({ endpoint: this.#endpointOf(client) }, 'etcd endpoint responds again');
        }
        return response;
      } catch (cause) {
        if (this.#closed) throw closed(isWrite);
        const error = toStorageError(cause, isWrite);
        if (!(error instanceof StorageError) || error.code !== 'unavailable') throw error;
        this.reportFailure(client, error);
        // There is one attempt more than endpoints, because an idle connection may be broken.
        if (tries > this.#clients.length) throw error;
      }
    }
  }

  /** Returns the client of the current endpoint when it is connected. Rejects with `unavailable`. */
  connect(): Promise<Client> {
    return this.#connect(Date.now() + this.#limits.connectTimeoutMs);
  }

  /**
   * Opens a stream. The caller must send a request on it, because grpc-js does not close a stream that is cancelled in
   * the turn in which it was opened.
   */
  stream<RequestI, ResponseD>(
    client: Client,
    { path, requestSerialize, responseDeserialize }: RpcMethod<RequestI, ResponseD>,
  ): ClientDuplexStream<RequestI, ResponseD> {
    return client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, requireLeader());
  }

  /** Records a failure of the endpoint. The next call tries another one. */
  reportFailure(client: Client, error: Error): void {
    if (this.#clients[this.#current] !== client) return;
    this.#verified.delete(client);
    this.#current = (this.#current + 1) % this.#clients.length;
    // Only the first failure and the recovery of an endpoint are logged, not every attempt.
    if (this.#failing.has(client)) return;
    this.#failing.add(client);
    this.#log?.warn({ endpoint: this.#endpointOf(client), err: error }, 'etcd endpoint failed');
  }

  /** Checks the header of a response. @throws {StorageError} if it is from another cluster */
  checkHeader(header: Header | undefined): void {
    if (header === undefined) return;
    this.#clusterId ??= header.clusterId;
    if (this.#clusterId !== header.clusterId) {
      const ids = [header.clusterId, this.#clusterId].map((id) => id.toString(16));
      throw new StorageError(
        'corrupt',
        `the etcd endpoint belongs to cluster ${ids[0]}, but this program is connected to cluster ${ids[1]}: restart it to change the cluster`,
      );
    }
    if (header.revision > this.#seenRevision) this.#seenRevision = header.revision;
  }

  /** Rejects new requests, and waits for the pending ones until they end or time out. */
  async close(): Promise<void> {
    this.#closing = true;
    await Promise.allSettled(this.#pending);
    this.#closed = true;
    for (const client of this.#clients) client.close();
  }

  /** Connects to an endpoint. Connecting sends no request, so it is retried until the time is up. */
  async #connect(byMs: number): Promise<Client> {
    for (;;) {
      let failure: Error | undefined;
      for (const _ of this.#clients) {
        if (this.#closing) throw closed(false);
        const client = this.#clients[this.#current] as Client;
        try {
          if (client.getChannel().getConnectivityState(true) !== connectivityState.READY) {
            this.#verified.delete(client);
            await waitUntilConnected(client, byMs);
          }
          if (!this.#verified.has(client)) await this.#verify(client);
          return client;
        } catch (error) {
          failure = toStorageError(error, false);
          if (failure instanceof StorageError && failure.code === 'corrupt') throw failure;
          this.reportFailure(client, failure);
        }
      }
      if (Date.now() + retryDelayMs >= byMs) {
        throw new StorageError('unavailable', `etcd cannot be reached: ${failure?.message}`, { cause: failure });
      }
      await sleep(retryDelayMs);
    }
  }

  /** Checks the cluster id before the first request, because the address may belong to another etcd now. */
  async #verify(client: Client): Promise<void> {
    const request = { key: '\0', countOnly: true, serializable: true };
    const deadline = Date.now() + this.#limits.requestTimeoutMs;
    const { header } = await callUnary(client, kvService.range, request, deadline, new Metadata());
    this.checkHeader(header);
    this.#verified.add(client);
  }

  #endpointOf(client: Client): string | undefined {
    return this.#endpoints[this.#clients.indexOf(client)];
  }
}

function closed(isWrite: boolean): StorageError {
  return new StorageError(isWrite ? 'unknown' : 'closed', 'the store is closed');
}

function createClient(endpoint: string, tls: ExternalStoreOptions['tls']): Client {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  // The URL class drops the default port of the scheme, which is not etcd's default port.
  const port = /:(\d+)\/?$/.exec(endpoint)?.[1];
  if (url === undefined || (url.protocol !== 'http:' && url.protocol !== 'https:') || port === undefined) {
    throw new TypeError(
      `invalid etcd endpoint ${JSON.stringify(endpoint)}: must be a URL with a port, such as https://127.0.0.1:2379`,
    );
  }
  const host = hostOfUrl(url);
  return new Client(
    `${url.hostname}:${port}`,
    url.protocol === 'https:' ? tlsCredentials(host, tls) : credentials.createInsecure(),
    {
      'grpc.max_receive_message_length': maxMessageBytes,
      'grpc.max_send_message_length': maxMessageBytes,
      'grpc.enable_retries': 0,
      'grpc.keepalive_time_ms': 10_000,
      'grpc.keepalive_timeout_ms': 5_000,
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 1_000,
      // The client needs a channel of its own, which close() can end.
      'grpc.use_local_subchannel_pool': 1,
      // TLS has no server names for IP addresses, so checkServerIdentity checks the address in the certificate.
      ...(isIP(host) === 0 ? {} : { 'grpc.ssl_target_name_override': 'localhost' }),
    },
  );
}

function tlsCredentials(host: string, tls: ExternalStoreOptions['tls']): ChannelCredentials {
  const { ca, key, cert } = tls ?? {};
  if ((key === undefined) !== (cert === undefined))
    throw new Error('the client certificate for etcd and its key must be given together');
  // Node would replace an empty string, but not an empty buffer, with the public certificate authorities.
  const trusted = trustAnchors(ca === undefined ? undefined : Buffer.from(ca));
  return credentials.createFromSecureContext(createSecureContext({ ...trusted, key, cert }), {
    checkServerIdentity: (_name: string, certificate: PeerCertificate) => checkServerIdentity(host, certificate),
  });
}

/** Returns the metadata that makes etcd reject a call while there is no leader. Otherwise the call would wait. */
function requireLeader(): Metadata {
  const metadata = new Metadata();
  metadata.set('hasleader', 'true');
  return metadata;
}

function waitUntilConnected(client: Client, byMs: number): Promise<void> {
  const channel = client.getChannel();
  return new Promise((resolve, reject) => {
    const look = (late?: Error): void => {
      const state = channel.getConnectivityState(true);
      if (state === connectivityState.READY) resolve();
      else if (late) reject(new Error('not connected in time'));
      else if (state === connectivityState.TRANSIENT_FAILURE) reject(new Error('connection refused or broken'));
      else if (state === connectivityState.SHUTDOWN) reject(new Error('the channel is closed'));
      else channel.watchConnectivityState(state, byMs, look);
    };
    look();
  });
}

function callUnary<RequestI, ResponseD>(
  client: Client,
  { path, requestSerialize, responseDeserialize }: RpcMethod<RequestI, ResponseD>,
  request: RequestI,
  deadline: number,
  metadata: Metadata,
): Promise<ResponseD> {
  return new Promise((resolve, reject) => {
    const done = (error: ServiceError | null, response?: ResponseD): void => {
      if (error) reject(error);
      else resolve(response as ResponseD);
    };
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, metadata, { deadline }, done);
  });
}

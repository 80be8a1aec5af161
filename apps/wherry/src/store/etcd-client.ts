import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { createSecureContext, type PeerCertificate } from 'node:tls';
import { Client, connectivityState, credentials, type ServiceError, status } from '@grpc/grpc-js';
import { checkServerIdentity, hostOfUrl, requirePemFiles, trustAnchors } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import {
  type GrpcMethod,
  clusterService,
  type DecodedMessage,
  type member,
  type memberListResponse,
  type EtcdId,
} from '@wherry/store/etcd-proto';
import { etcdClientUrls, storeTimeoutMs } from '../config/control-plane.ts';
import { knownStoreEndpoints } from '../config/host.ts';
import { readJoinedHost } from '../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';

/** Returns whether a member has started. Until then it has no name and no client URLs. */
export const isMemberStarted = (found: EtcdMember): boolean => found.name !== '';

export interface EtcdConnectionFlagValues {
  readonly endpoints: readonly string[];
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
  readonly home: string;
  readonly 'command-timeout': number;
}

/** Options of the client. Missing ones have the defaults of the connection flags. */
export type EtcdClientOptions = Partial<EtcdConnectionFlagValues> & {
  readonly pki?: string;
  /** Certificates to use instead of files. */
  readonly tls?: { ca: Buffer; key: Buffer; cert: Buffer };
  readonly keepaliveMs?: number;
};

const connectTimeoutMs = 3_000;
/** Time without a response after which a member is pinged, and time limit for the reply. */
const keepaliveMs = 10_000;
const timeoutMessage = 'no answer in time';
/**
 * Maximum size of one response message. It is large because the server chooses the size of the chunks of a snapshot.
 */
const maxMessageBytes = 64 << 20;

/** The store cannot serve a request, for example because it has no leader. */
export class StoreUnavailableError extends CliError {}

/** No endpoint has accepted a connection, so no request was sent. */
export class NoMemberError extends StoreUnavailableError {}

export class EtcdClient implements Disposable {
  readonly endpoints: readonly string[];
  readonly #tls: { ca: Buffer; key: Buffer; cert: Buffer };
  readonly #timeoutMs: number;
  readonly #keepaliveMs: number;
  readonly #clients = new Map<string, Client>();
  /** Endpoint of the last successful connection, which is tried first. */
  #lastReached: string | undefined;

  /** @throws {CliError} if a certificate or key cannot be read */
  constructor(options: EtcdClientOptions) {
    const paths = clusterPaths(options.home || undefined);
    const pki = join(options.pki ?? paths.pki, 'etcd');
    this.endpoints = options.endpoints?.length ? options.endpoints.map(parseEndpointUrl) : defaultEndpoints(paths);
    this.#timeoutMs = options['command-timeout'] ?? storeTimeoutMs;
    this.#keepaliveMs = options.keepaliveMs ?? keepaliveMs;
    this.#tls = options.tls ?? {
      ca: readFileOrFail(options.cacert || join(pki, 'ca.crt')),
      cert: readFileOrFail(options.cert || join(pki, 'healthcheck-client.crt')),
      key: readFileOrFail(options.key || join(pki, 'healthcheck-client.key')),
    };
  }

  /** Sends a request to the given or the first reachable endpoint. Throws CliError if the request fails. */
  async call<D, I>(method: GrpcMethod<unknown, I, D, unknown>, request: I, endpoint?: string): Promise<D> {
    if (endpoint !== undefined) await this.#connect(endpoint);
    const at = endpoint ?? (await this.#firstReachable());
    const client = this.#client(at);
    const deadline = Date.now() + this.#timeoutMs;
    const { path, requestSerialize, responseDeserialize } = method;
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, { deadline }, (error, answer) => {
        if (error) reject(toCliError(error, at, endpoint !== undefined));
        else resolve(answer as D);
      });
    });
  }

  async *stream<D, I>(method: GrpcMethod<unknown, I, D, unknown>, request: I): AsyncGenerator<D, void, undefined> {
    const endpoint = await this.#firstReachable();
    const answers = this.#client(endpoint).makeServerStreamRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
    );
    try {
      for await (const answer of answers) yield answer as D;
    } catch (error) {
      throw toCliError(error as ServiceError, endpoint, false);
    } finally {
      answers.cancel();
    }
  }

  async #firstReachable(): Promise<string> {
    let failure: unknown;
    const others = this.endpoints.filter((endpoint) => endpoint !== this.#lastReached);
    for (const endpoint of this.#lastReached === undefined ? others : [this.#lastReached, ...others]) {
      try {
        await waitUntilReady(this.#client(endpoint), this.#connectTimeoutMs);
        this.#lastReached = endpoint;
        return endpoint;
      } catch (error) {
        failure = error;
      }
    }
    const reason = (failure as Error | undefined)?.message ?? 'no endpoint was given';
    throw new NoMemberError(`no member answers on ${this.endpoints.join(', ')}: ${reason}`);
  }

  /**
   * Waits until a connection attempt has succeeded or failed, with a time limit for members that accept connections but
   * do not respond. After a failure, the request itself reports the reason.
   */
  async #connect(endpoint: string): Promise<void> {
    const channel = this.#client(endpoint).getChannel();
    const deadline = Date.now() + this.#connectTimeoutMs;
    for (;;) {
      const state = channel.getConnectivityState(true);
      if (state !== connectivityState.IDLE && state !== connectivityState.CONNECTING) return;
      await new Promise<void>((resolve, reject) => {
        channel.watchConnectivityState(state, deadline, (late) => {
          if (late) reject(new StoreUnavailableError(`${endpoint}: ${timeoutMessage}`));
          else resolve();
        });
      });
    }
  }

  get #connectTimeoutMs(): number {
    return Math.min(connectTimeoutMs, this.#timeoutMs);
  }

  #client(endpoint: string): Client {
    const known = this.#clients.get(endpoint);
    if (known !== undefined) return known;
    const { ca, key, cert } = this.#tls;
    const url = new URL(endpoint);
    const name = hostOfUrl(url);
    const verify = { checkServerIdentity: (_: string, peer: PeerCertificate) => checkServerIdentity(name, peer) };
    const context = createSecureContext({ ...trustAnchors(ca), key, cert });
    const made = new Client(url.host, credentials.createFromSecureContext(context, verify), {
      // IP addresses are not allowed as TLS server names, so a placeholder is sent. `checkServerIdentity` verifies the
      // real address.
      ...(isIP(name) === 0 ? {} : { 'grpc.ssl_target_name_override': 'localhost' }),
      'grpc.max_receive_message_length': maxMessageBytes,
      'grpc.enable_http_proxy': 0,
      'grpc.keepalive_time_ms': this.#keepaliveMs,
      'grpc.keepalive_timeout_ms': this.#keepaliveMs,
    });
    this.#clients.set(endpoint, made);
    return made;
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients.values()) client.close();
  }
}

/** Returns the endpoints of the cluster that `init` or `join` set up on this host, or else those of `up`. */
function defaultEndpoints(paths: ClusterPaths): readonly string[] {
  const host = readJoinedHost(paths);
  return host?.store === undefined ? etcdClientUrls : knownStoreEndpoints(host);
}

function waitUntilReady(client: Client, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    client.waitForReady(Date.now() + timeoutMs, (error) => (error ? reject(error) : resolve()));
  });
}

/** Converts a gRPC error to a CLI error. It names the endpoint if the user chose it or the connection failed. */
function toCliError(error: ServiceError, endpoint: string, isNamed: boolean): CliError {
  if (error.code === status.DEADLINE_EXCEEDED) return new StoreUnavailableError(`${endpoint}: ${timeoutMessage}`);
  const details = error.details || error.message;
  if (error.code === status.UNAVAILABLE) return new StoreUnavailableError(`${endpoint}: ${details}`);
  return new CliError(isNamed ? `${endpoint}: ${details}` : details);
}

function parseEndpointUrl(text: string): string {
  const url = URL.canParse(text) && text.includes('://') ? new URL(text) : new URL(`https://${text}`);
  if (url.protocol !== 'https:') throw new CliError(`endpoint ${text}: the URL scheme must be https`);
  return url.origin;
}

function readFileOrFail(path: string): Buffer {
  try {
    requirePemFiles([path]);
    return readFileSync(path);
  } catch (error) {
    throw new CliError(`unable to read ${path}: ${(error as Error).message}`);
  }
}

export type EtcdMember = DecodedMessage<typeof member>;

export async function listEtcdMembers(etcd: EtcdClient): Promise<DecodedMessage<typeof memberListResponse>> {
  return etcd.call(clusterService.memberList, { linearizable: true });
}

/** Formats a member ID like etcdctl, in hexadecimal. */
export function formatMemberId(id: EtcdId): string {
  return BigInt.asUintN(64, BigInt(id)).toString(16);
}

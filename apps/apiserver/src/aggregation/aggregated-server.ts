import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { APIService, Service } from '@wherry/api';
import type { ServerRegistry } from '../admission/plugin.ts';
import { findCachedObject } from '../registry/registry.ts';
import { checkNotSimulated, resolveProxyableAddress } from '../registry/services/proxyable-addresses.ts';
import { endpointSlicesOf } from '../registry/services/endpoints.ts';
import type { User } from '../request/context.ts';
import type { BackendConnector, BackendEndpoint, BackendTls } from '../streaming/connector.ts';
import type { ForwardedRequest } from '../streaming/forward.ts';
import { proxyHeaders } from '../streaming/proxy-target.ts';
import { fetchFromServer, frontProxyHeaders, type BufferedResponse } from './fetch-from-server.ts';
import { ConnectionCheck } from './connection-check.ts';
import { locateServer, type HostAndPort, type ServerLocation, type ServiceReference } from './locate-server.ts';

export interface AggregatedServerOptions {
  registry: ServerRegistry;
  connect(): Promise<BackendConnector>;
  /** Client certificate for aggregated API servers, as PEM texts. */
  identity: { cert: string; key: string } | undefined;
  /** Whether servers may have loopback addresses; only for tests. */
  allowLoopback: boolean;
  stopping: AbortSignal;
}

/** The server to which an APIService refers, with its addresses and TLS settings. */
export class AggregatedServer {
  readonly #options: AggregatedServerOptions;
  readonly #reference: ServiceReference;
  readonly #trust: BackendTls;
  /** Detects during requests that the server is gone. All requests to this server share it. */
  readonly connectionCheck = new ConnectionCheck();

  constructor(
    options: AggregatedServerOptions,
    reference: ServiceReference,
    { caBundle, insecureSkipTLSVerify }: APIService['spec'],
  ) {
    this.#options = options;
    this.#reference = reference;
    this.#trust = {
      ...options.identity,
      ...(caBundle && { ca: Buffer.from(caBundle, 'base64').toString() }),
      rejectUnauthorized: insecureSkipTLSVerify !== true,
    };
  }

  locate(): ServerLocation {
    const { registry } = this.#options;
    const { namespace, name } = this.#reference;
    const service = findCachedObject(registry, '/v1/services', `${namespace}/${name}`) as Service | undefined;
    return locateServer(this.#reference, service, endpointSlicesOf(registry, namespace, name));
  }

  async ask(address: HostAndPort, path: string, headers: OutgoingHttpHeaders = {}): Promise<BufferedResponse> {
    const { connect, stopping } = this.#options;
    const connections = { connector: await connect(), check: this.connectionCheck };
    return fetchFromServer(connections, await this.#endpoint(address), path, headers, stopping);
  }

  /**
   * Returns the request for the server that corresponds to a client's request, or undefined if the server has no
   * address.
   */
  async forwarded(incoming: IncomingMessage, user: User): Promise<ForwardedRequest | undefined> {
    const located = this.locate();
    if ('reason' in located) return undefined;
    const { candidates } = located;
    const endpoint = await this.#endpoint(candidates[Math.floor(Math.random() * candidates.length)]!);
    const path = incoming.url ?? '/';
    const headers = { ...proxyHeaders(incoming, { endpoint, path, prefix: '' }), ...frontProxyHeaders(user) };
    return { endpoint, path, headers };
  }

  async #endpoint({ address, port }: HostAndPort): Promise<BackendEndpoint> {
    const { namespace, name } = this.#reference;
    checkNotSimulated(this.#options.registry, address);
    if (this.#trust.rejectUnauthorized)
      this.#trust.createConnection ??= (await import('@wherry/pki/verify')).connectVerified;
    return {
      scheme: 'https',
      address: await resolveProxyableAddress(address, this.#options),
      port,
      host: `${name}.${namespace}.svc`,
      kubelet: false,
      trust: this.#trust,
    };
  }
}

import type { ClientRequest, OutgoingHttpHeaders } from 'node:http';
import { Agent, request } from 'node:https';
import { isIP } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { serviceUnavailable } from '@wherry/apimachinery';
import { joinHostPort, trustAnchors, type TrustAnchors } from '@wherry/basics';

// A static import of node:http would also load Node's WebSocket client.
const http = process.getBuiltinModule('node:http');

export interface KubeletIdentity {
  cert: string;
  key: string;
  /**
   * If undefined, the certificates of kubelets are not verified, like upstream without --kubelet-certificate-authority.
   */
  ca?: string | undefined;
}

/** The address of a backend. `address` is an IP address to which the apiserver may connect. */
export interface BackendEndpoint {
  scheme: 'http' | 'https';
  address: string;
  port: number;
  /** The name or address by which the backend was found, for verifying its certificate. */
  host: string;
  /** Whether the backend is a kubelet. The apiserver authenticates to kubelets with its client certificate. */
  kubelet: boolean;
  /** Whether the address exists only in a simulation. No connection is ever opened to it. */
  isSimulated?: boolean | undefined;
  /** The TLS settings for a backend that is not a kubelet. */
  trust?: BackendTls | undefined;
}

/** TLS settings for a backend. Certificates and keys are PEM texts. */
export interface BackendTls extends TrustAnchors {
  cert?: string;
  key?: string;
  rejectUnauthorized: boolean;
  /** Replaces `tls.connect`. */
  createConnection?: (options: object) => TLSSocket;
}

export interface BackendRequest {
  method: string;
  path: string;
  headers: OutgoingHttpHeaders;
  /** Whether to upgrade the connection. It is then not shared with other requests. */
  upgrade: boolean;
  signal: AbortSignal;
  /** Whether to skip verification of the backend's certificate. */
  insecure?: boolean | undefined;
  /** Time limit for the headers of the response. */
  answerTimeoutMs?: number | undefined;
}

export type OpenBackend = (to: BackendEndpoint, request: BackendRequest) => ClientRequest | undefined;

const answerTimeoutMs = 30_000;
const maxIdleSockets = 16;
/** The `path` of a request would be taken for a Unix socket. */
const connectTls = (options: object): TLSSocket => connect({ ...options, path: undefined });

/** The apiserver's connections to kubelets, pods and services. Redirects are never followed. */
export class BackendConnector {
  readonly #openInProcess: OpenBackend | undefined;
  readonly #tls: BackendTls;
  readonly #kubelets: Agent;
  readonly #insecureKubelets: Agent;
  readonly #plain = new http.Agent({ keepAlive: false });
  readonly #secure = new Agent({ keepAlive: false, rejectUnauthorized: false });
  /**
   * The agent for backends with their own TLS settings. It shares a connection only between requests with the same
   * settings.
   */
  readonly #trusting: Agent;

  constructor(identity: KubeletIdentity | undefined, openInProcess?: OpenBackend) {
    this.#openInProcess = openInProcess;
    const ca = identity?.ca;
    this.#tls = {
      ...(identity ? { cert: identity.cert, key: identity.key } : {}),
      ...trustAnchors(ca),
      rejectUnauthorized: ca !== undefined,
    };
    const kept = { keepAlive: true, maxFreeSockets: maxIdleSockets, timeout: 60_000 };
    this.#kubelets = new Agent({ ...kept, ...this.#tls });
    this.#trusting = new Agent(kept);
    this.#trusting.createConnection = (options) => (options as BackendTls).createConnection!(options);
    this.#insecureKubelets = new Agent({ ...this.#tls, rejectUnauthorized: false });
  }

  /** Starts a request. The caller writes the body, if there is one, and ends the request. */
  open(to: BackendEndpoint, outgoing: BackendRequest): ClientRequest {
    const inProcess = this.#openInProcess?.(to, outgoing);
    if (inProcess !== undefined) return inProcess;
    if (to.isSimulated) throw serviceUnavailable('the simulated nodes have not started yet');
    const { method, path, headers, signal, upgrade, insecure = false } = outgoing;
    const common = { host: to.address, port: to.port, method, path, headers, signal, setHost: false };
    const all = { ...common, headers: { host: hostAndPort(to), ...headers } };
    const sent =
      to.scheme === 'http'
        ? http.request({ ...all, agent: upgrade ? false : this.#plain })
        : request({
            ...all,
            ...(isIP(to.host) === 0 ? { servername: to.host } : {}),
            ...this.#security(to, upgrade, insecure),
          });
    const timeoutMs = outgoing.answerTimeoutMs ?? answerTimeoutMs;
    // Only the time until the response headers is limited, because a stream may be silent for long.
    const timer = setTimeout(() => sent.destroy(new Error(`no answer from ${hostAndPort(to)} in time`)), timeoutMs);
    const answered = () => clearTimeout(timer);
    sent.once('response', answered).once('upgrade', answered).once('close', answered);
    return sent;
  }

  close(): void {
    const agents = [this.#kubelets, this.#insecureKubelets, this.#plain, this.#secure, this.#trusting];
    for (const agent of agents) agent.destroy();
  }

  #security({ kubelet, trust }: BackendEndpoint, upgrade: boolean, insecure: boolean) {
    if (trust) return { ...(!upgrade && { agent: this.#trusting }), createConnection: connectTls, ...trust };
    if (!kubelet) return upgrade ? { agent: false as const, rejectUnauthorized: false } : { agent: this.#secure };
    if (!upgrade) return { agent: insecure ? this.#insecureKubelets : this.#kubelets };
    return { agent: false as const, ...this.#tls };
  }
}

export function hostAndPort({ host, port }: Pick<BackendEndpoint, 'host' | 'port'>): string {
  return joinHostPort(host, port);
}

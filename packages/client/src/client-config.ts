import { createSecureContext, type PeerCertificate, type SecureContext, type TLSSocket } from 'node:tls';
import { checkServerIdentity, trustAnchors } from '@wherry/basics';
import type { Transport } from './transport/transport.ts';

/** Addresses and credentials for connecting to an apiserver. Certificates and keys are PEM texts, never paths. */
export interface ClientConfig {
  /** Base URLs, at least one. The client tries them in order and stays with a server that works. */
  readonly servers: readonly string[];
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
  /** File with a bearer token. It is read again after a minute, because service account tokens are rotated. */
  readonly tokenFile?: string | undefined;
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly insecureSkipTlsVerify?: boolean | undefined;
  /** Name to verify the server certificate against, if it differs from the host in the URL. */
  readonly tlsServerName?: string | undefined;
  /** Proxy for all connections, with the scheme http, https or socks5. The URL can have a user and a password. */
  readonly proxyUrl?: string | undefined;
  /** Credential plugin that provides a new token when the current one has expired. */
  readonly exec?: ExecPlugin | undefined;
  /** Expiration time of `token`, if `exec` provided it. */
  readonly tokenExpiresAtMs?: number | undefined;
  /** Replaces `tls.connect` for requests without an upgrade, to verify the server by other rules. */
  readonly connectTls?: ((options: object) => TLSSocket) | undefined;
  /** Replaces the network and TLS, for a server in this process. Such a client cannot upgrade connections. */
  readonly connect?: (() => Promise<Transport>) | undefined;
  readonly userAgent?: string | undefined;
  readonly impersonate?: Impersonation | undefined;
}

/** Field `exec` of a kubeconfig user: a program that prints an ExecCredential (client.authentication.k8s.io). */
export interface ExecPlugin {
  readonly command: string;
  readonly args?: readonly string[] | null | undefined;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null | undefined;
  readonly apiVersion?: string | undefined;
  readonly installHint?: string | undefined;
  readonly provideClusterInfo?: boolean | undefined;
  readonly interactiveMode?: string | undefined;
}

export interface Impersonation {
  readonly user: string;
  readonly uid?: string | undefined;
  readonly groups?: readonly string[] | undefined;
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The TLS options of a ClientConfig. The certificates are parsed once, so that each handshake is faster. */
export interface TlsIdentity {
  readonly secureContext: SecureContext;
  readonly rejectUnauthorized: boolean;
  readonly checkServerIdentity?: (host: string, certificate: PeerCertificate) => Error | undefined;
  readonly servername?: string;
  readonly connectTls?: (options: object) => TLSSocket;
}

/**
 * Creates the TLS options of a client. @throws {Error} if a certificate or key is not valid PEM, or if they do not
 * match
 */
export function tlsIdentity(config: ClientConfig): TlsIdentity {
  const { connectTls, ca } = config;
  return {
    ...(connectTls && { connectTls: (options) => connectTls({ ...options, ca }) }),
    secureContext: createSecureContext({
      ...trustAnchors(ca),
      ...(config.cert === undefined ? {} : { cert: config.cert }),
      ...(config.key === undefined ? {} : { key: config.key }),
      minVersion: 'TLSv1.2',
    }),
    rejectUnauthorized: config.insecureSkipTlsVerify !== true,
    checkServerIdentity,
    ...(config.tlsServerName === undefined ? {} : { servername: config.tlsServerName }),
  };
}

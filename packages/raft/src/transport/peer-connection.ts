import { createSecureContext, type PeerCertificate } from 'node:tls';
import { Client, credentials, ServerCredentials } from '@grpc/grpc-js';
import { isIP } from 'node:net';
import { checkServerIdentity, trustAnchors } from '@wherry/basics';
import { grpcClientOptions } from './peer-service.ts';

/**
 * Certificates in PEM format. `cert` is used both as server and as client certificate, and `ca` verifies the
 * certificates of other members.
 */
export interface PeerTls {
  ca: string | Buffer;
  cert: string | Buffer;
  key: string | Buffer;
}

const serverAuth = '1.3.6.1.5.5.7.3.1';

export function serverCredentials(tls: PeerTls | undefined): ServerCredentials {
  if (tls === undefined) return ServerCredentials.createInsecure();
  const pair = { private_key: Buffer.from(tls.key), cert_chain: Buffer.from(tls.cert) };
  return ServerCredentials.createSsl(Buffer.from(tls.ca), [pair], true);
}

/**
 * Whether the certificate may be used by a server. The same CA also signs client certificates, which must not grant
 * access as a member.
 */
export function isServerCertificate(certificate: PeerCertificate | undefined): boolean {
  const usages = certificate?.ext_key_usage ?? [];
  return usages.length === 0 || usages.includes(serverAuth);
}

/** The server name for TLS connections to an IP address, because SNI does not allow addresses. */
const sniForIpAddresses = 'member.wherry.internal';

/** Creates a gRPC client for the member at `url`. It connects with the first call. Throws if the URL is invalid. */
export function connectToPeer(url: string, tls: PeerTls | undefined): Client {
  const { protocol, hostname, port } = new URL(url);
  const wanted = tls === undefined ? 'http:' : 'https:';
  if (protocol !== wanted) throw new Error(`the URL of a member, ${url}, does not begin with ${wanted}//`);
  if (port === '') throw new Error(`the URL of a member, ${url}, has no port`);
  const address = hostname.replace(/^\[(.*)\]$/, '$1');
  const version = isIP(address);
  const target = `${version === 0 ? 'dns' : `ipv${version}`}:${hostname}:${port}`;
  if (tls === undefined) return new Client(target, credentials.createInsecure(), grpcClientOptions);

  const context = createSecureContext({ ...trustAnchors(Buffer.from(tls.ca)), key: tls.key, cert: tls.cert });
  if (version === 0) return new Client(target, credentials.createFromSecureContext(context), grpcClientOptions);
  const verify = {
    checkServerIdentity: (_: string, certificate: PeerCertificate) => checkServerIdentity(address, certificate),
  };
  return new Client(target, credentials.createFromSecureContext(context, verify), {
    ...grpcClientOptions,
    'grpc.ssl_target_name_override': sniForIpAddresses,
  });
}

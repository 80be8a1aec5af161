import type { ConnectionOptions, PeerCertificate } from 'node:tls';

/**
 * Returns the options with which a TLS client verifies servers against a PEM bundle. As in Go, every certificate of the
 * bundle is a trust anchor, also that of an intermediate authority or of the server itself. Names and validity periods
 * are still verified. Without a bundle, the client trusts the public certificate authorities.
 *
 * @example
 * https.get(url, { ...trustAnchors(bundle), cert, key });
 */
export function trustAnchors(bundle: string | Buffer | undefined): TrustAnchors {
  return { checkServerIdentity, ...(bundle !== undefined && { ca: bundle, allowPartialTrustChain: true }) };
}

/**
 * Verifies the name of a server against the alternative names of its certificate, as Go does. Node also accepts the
 * common name, which no signer checks as a host name.
 *
 * A secure context does not keep this option. An agent must have it itself, or it reuses no connection.
 */
export function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  const subject = { ...certificate.subject, CN: '' };
  // A static import would load TLS into every program that uses this package.
  return process.getBuiltinModule('node:tls').checkServerIdentity(host, { ...certificate, subject });
}

export type TrustAnchors = Pick<ConnectionOptions, 'ca' | 'allowPartialTrustChain' | 'checkServerIdentity'>;

import { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';

/** The client's identity on a TLS connection. Its certificate is parsed only once. */
export interface Connection {
  readonly certificate: ClientCertificate | undefined;
}

export interface ClientCertificate {
  readonly subject: Readonly<Record<string, string | readonly string[]>>;
  /** SHA-256 of the DER encoding, in lower-case hexadecimal. */
  readonly fingerprint: string;
  /** Start of the period in which the whole chain is valid, in milliseconds since the epoch. `notAfter` is its end. */
  readonly notBefore: number;
  readonly notAfter: number;
  /** Whether TLS has verified that a trusted CA issued the certificate for clients. */
  readonly verified: boolean;
  /** The certificate, followed by the intermediate certificates that the client sent. */
  readonly chain: readonly X509Certificate[];
}

/** Maximum number of certificates that are read from a client's certificate chain. Further ones are ignored. */
const maxChain = 8;
const connections = new WeakMap<object, Connection>();

export function connectionOf(socket: TLSSocket): Connection {
  let connection = connections.get(socket);
  if (connection === undefined) {
    connection = { certificate: read(socket) };
    connections.set(socket, connection);
  }
  return connection;
}

function read(socket: TLSSocket): ClientCertificate | undefined {
  const peer = socket.getPeerCertificate(true);
  if (peer?.raw === undefined) return undefined;
  const chain: X509Certificate[] = [];
  let link: PeerCertificate | undefined = peer;
  const seen = new Set<string>();
  while (link?.raw !== undefined && chain.length < maxChain && !seen.has(link.fingerprint256)) {
    seen.add(link.fingerprint256);
    chain.push(new X509Certificate(link.raw));
    link = (link as { issuerCertificate?: PeerCertificate }).issuerCertificate;
  }
  return {
    subject: peer.subject as unknown as ClientCertificate['subject'],
    fingerprint: peer.fingerprint256.replaceAll(':', '').toLowerCase(),
    notBefore: Math.max(...chain.map((one) => one.validFromDate.getTime())),
    notAfter: Math.min(...chain.map((one) => one.validToDate.getTime())),
    verified: socket.authorized,
    chain,
  };
}

/**
 * A CA bundle for one kind of client, such as users or front proxies. The TLS server trusts the CAs for all kinds of
 * clients, so the issuer of a certificate must be checked again.
 */
export class ClientCaBundle {
  readonly #authorities: readonly X509Certificate[];
  readonly #verdicts = new WeakMap<ClientCertificate, boolean>();

  /** Parses a CA bundle (PEM). @throws {Error} if it contains no certificate */
  constructor(bundle: string) {
    this.#authorities = splitPem(bundle).map((pem) => new X509Certificate(pem));
    if (this.#authorities.length === 0) throw new Error('the CA bundle contains no certificate');
  }

  /** Whether one of the CAs issued the certificate, and it is valid now. A connection may outlive its certificate. */
  verify(certificate: ClientCertificate, now: number): boolean {
    if (!certificate.verified || now < certificate.notBefore || now > certificate.notAfter) return false;
    let verdict = this.#verdicts.get(certificate);
    if (verdict === undefined) {
      verdict = this.#signed(certificate.chain);
      this.#verdicts.set(certificate, verdict);
    }
    return verdict;
  }

  /** Checks whether the chain leads to one of these CAs. */
  #signed(chain: readonly X509Certificate[]): boolean {
    for (const [index, certificate] of chain.entries()) {
      if (this.#authorities.some((one) => certificate.checkIssued(one) && certificate.verify(one.publicKey)))
        return true;
      const next = chain[index + 1];
      if (next === undefined || !certificate.checkIssued(next) || !certificate.verify(next.publicKey)) return false;
    }
    return false;
  }
}

/** Splits a CA bundle into its certificates. */
export function splitPem(bundle: string): string[] {
  return bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

/** Returns the last value of an attribute that may occur several times, or '' if it is missing. */
export function lastAttributeValue(value: string | readonly string[] | undefined): string {
  return (typeof value === 'string' ? value : value?.at(-1)) ?? '';
}

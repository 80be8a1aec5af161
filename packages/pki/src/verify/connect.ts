import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { connect, type ConnectionOptions, getCACertificates, type TLSSocket } from 'node:tls';
import { LruCache } from '@wherry/basics';
import { chainProblem } from './chain.ts';
import { parseCertificate, type ParsedCertificate } from './parse.ts';

const bundles = new LruCache<X509Certificate[]>(64);
const certificates = new LruCache<ParsedCertificate>(256);

/**
 * Like `tls.connect`, but verifies the server by the rules of Go, for which webhooks and aggregated servers make their
 * certificates. OpenSSL rejects some of their chains, such as Knative's, and accepts others that Go rejects. No library
 * has Go's rules. Node verifies the signatures.
 *
 * - `ca` is one PEM text. Without it, the public authorities and those of the host are trusted.
 * - A rejected socket is destroyed before it has sent any data. Its listeners for `secureConnect` are still called.
 *
 * @example
 * https.request(url, { ca: bundle, createConnection: connectVerified });
 */
export function connectVerified(given: object): TLSSocket {
  // The `path` of a request would be taken for a Unix socket. A resumed session has no certificates to verify.
  const options: ConnectionOptions = { ...given, path: undefined, session: undefined };
  if (options.servername === undefined && isIP(options.host ?? '') === 0) options.servername = options.host;
  if (options.rejectUnauthorized === false) return connect(options);
  const socket = connect({ ...options, rejectUnauthorized: false }, () => {
    try {
      verify(socket, options);
    } catch (cause) {
      socket.destroy(new Error(`tls: failed to verify certificate: x509: ${(cause as Error).message}`, { cause }));
    }
  });
  return socket;
}

function verify(socket: TLSSocket, { ca, servername, host = '' }: ConnectionOptions): void {
  const presented: X509Certificate[] = [];
  // Despite its name, `issuerCertificate` is the next certificate that the server has sent.
  for (let next = socket.getPeerX509Certificate(); next; next = next.issuerCertificate) presented.push(next);
  const names = new Set(presented.flatMap(({ subject, issuer }) => [subject, issuer]));
  const related = readBundle(ca?.toString() ?? '').filter(({ subject }) => names.has(subject));
  const problem = chainProblem(presented.map(parse), validOnly(related, parse), servername || host, new Date());
  if (problem !== undefined) throw new Error(problem);
}

function readBundle(text: string): X509Certificate[] {
  return bundles.get(text, () => {
    const blocks = text
      ? (text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [])
      : [...new Set([...getCACertificates('default'), ...getCACertificates('system')])];
    return validOnly(blocks, (block) => new X509Certificate(block));
  });
}

function parse(certificate: X509Certificate): ParsedCertificate {
  return certificates.get(certificate.fingerprint256, () => parseCertificate(new X509Certificate(certificate.raw)));
}

/** As in Go, an invalid certificate in a bundle does not affect the others. */
function validOnly<In, Out>(items: readonly In[], convert: (item: In) => Out): Out[] {
  return items.flatMap((item) => {
    try {
      return [convert(item)];
    } catch {
      return [];
    }
  });
}

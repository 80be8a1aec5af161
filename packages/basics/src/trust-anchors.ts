import type { SecureContextOptions } from 'node:tls';

/**
 * Returns the options with which a TLS client verifies servers against a PEM bundle. As in Go, every certificate of the
 * bundle is a trust anchor, also that of an intermediate authority or of the server itself. Names and validity periods
 * are still verified. Without a bundle, the client trusts the public certificate authorities.
 *
 * @example
 * https.get(url, { ...trustAnchors(bundle), cert, key });
 */
export function trustAnchors(bundle: string | Buffer | undefined): TrustAnchors {
  return bundle === undefined ? {} : { ca: bundle, allowPartialTrustChain: true };
}

export type TrustAnchors = Pick<SecureContextOptions, 'ca' | 'allowPartialTrustChain'>;

import { X509Certificate, createHash, timingSafeEqual } from 'node:crypto';

const hashPattern = /^sha256:([0-9a-f]{64})$/;
const blockPattern = /-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----/g;

/** Returns the hash of the first certificate's public key in kubeadm's format, `sha256:<hex>`. */
export function caCertHash(caPem: string): string {
  const [first] = certificatesIn(caPem);
  if (first === undefined) throw new Error('the CA file contains no certificate');
  return `sha256:${publicKeyHash(first).toString('hex')}`;
}

/** @throws {Error} with kubeadm's message if the text is not a hash */
export function parseCaCertHash(text: string): Buffer {
  const match = hashPattern.exec(text.toLowerCase());
  if (match === null) {
    const format = text.includes(':') ? text.slice(0, text.indexOf(':')) : '';
    if (format === '') throw new Error('invalid hash, expected "format:hex-value"');
    if (format.toLowerCase() !== 'sha256') throw new Error(`unknown hash format ${JSON.stringify(format)}`);
    throw new Error(`expected a SHA-256 hash of 64 hexadecimal digits, not ${JSON.stringify(text)}`);
  }
  return Buffer.from(match[1] as string, 'hex');
}

/**
 * Returns whether `pins` contains the public key hash of every certificate in the bundle. The comparison takes constant
 * time.
 */
export function areCaCertsPinned(caPem: string, pins: readonly Buffer[]): boolean {
  const hashes = certificatesIn(caPem).map(publicKeyHash);
  return hashes.length > 0 && hashes.every((hash) => pins.filter((pin) => timingSafeEqual(pin, hash)).length > 0);
}

export function caCertHashes(caPem: string): string[] {
  return certificatesIn(caPem).map((certificate) => `sha256:${publicKeyHash(certificate).toString('hex')}`);
}

function certificatesIn(pem: string): X509Certificate[] {
  return (pem.match(blockPattern) ?? []).map((block) => new X509Certificate(block));
}

function publicKeyHash(certificate: X509Certificate): Buffer {
  return createHash('sha256')
    .update(certificate.publicKey.export({ type: 'spki', format: 'der' }))
    .digest();
}

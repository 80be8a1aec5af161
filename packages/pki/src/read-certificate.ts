import { X509Certificate, type KeyObject } from 'node:crypto';
import { childrenOf, contentOf, firstElement, tags, type Element } from './verify/elements.ts';
import { parseName, type Name } from './verify/names.ts';

export interface CertificateContent {
  readonly native: X509Certificate;
  /** Undefined for an algorithm that OpenSSL does not know. */
  readonly publicKey: KeyObject | undefined;
  /** The flag of the basic constraints. Node's `ca` also depends on the key usage. */
  readonly isCa: boolean;
  readonly names: readonly Name[];
}

const booleanTag = 0x01;
const extensionsTag = 0xa3;
/** The encoded identifiers of two extensions. */
const basicConstraints = '551d13';
const subjectAltName = '551d11';

/**
 * Reads a certificate without the X.509 library, which would cost the apiserver of every cluster 30 MB.
 * @param base64 the content of a PEM block
 * @returns undefined if the certificate is malformed
 */
export function readCertificate(base64: string): CertificateContent | undefined {
  const der = Buffer.from(base64, 'base64');
  try {
    const native = new X509Certificate(der);
    // Unlike Go, Node also accepts PEM, trailing bytes and negative serial numbers.
    if (!native.raw.equals(der) || native.serialNumber.startsWith('-')) return undefined;
    const extensions = extensionsOf(der);
    const [flag] = itemsOf(extensions.get(basicConstraints));
    return {
      native,
      publicKey: publicKeyOf(native),
      isCa: flag?.tag === booleanTag && flag.content[0] === 0xff,
      names: itemsOf(extensions.get(subjectAltName)).flatMap(parseName),
    };
  } catch {
    return undefined;
  }
}

function publicKeyOf(certificate: X509Certificate): KeyObject | undefined {
  try {
    return certificate.publicKey;
  } catch {
    return undefined;
  }
}

/** Returns the encoded value of each extension by its identifier. */
function extensionsOf(der: Buffer): Map<string, Buffer> {
  const [signedPart] = itemsOf(der);
  const list = childrenOf(signedPart, 'certificate').find(({ tag }) => tag === extensionsTag);
  const extensions = new Map<string, Buffer>();
  for (const extension of itemsOf(list?.content)) {
    const fields = childrenOf(extension, 'extension');
    const id = contentOf(fields[0], 'extension', tags.identifier).toString('hex');
    if (extensions.has(id)) throw new Error('certificate contains duplicate extensions');
    extensions.set(id, contentOf(fields.at(-1), 'extension', tags.octets));
  }
  return extensions;
}

function itemsOf(sequence: Buffer | undefined): Element[] {
  return sequence === undefined ? [] : childrenOf(firstElement(sequence, 'sequence'), 'sequence');
}

const sequence = 0x30;
const integer = 0x02;
const setTag = 0x31;
/** The object identifier 2.5.4.3 (commonName) in DER, as hexadecimal digits. */
const commonName = '550403';

/**
 * Returns the common name in a certificate signing request (PKCS #10), or '' if it has none. Throws an Error for
 * invalid data.
 * @param encoded `spec.request` of a CertificateSigningRequest: PEM in base64
 */
export function requestedCommonName(encoded: string): string {
  const pem = Buffer.from(encoded, 'base64').toString('latin1');
  const block = /-----BEGIN CERTIFICATE REQUEST-----([^-]*)-----END CERTIFICATE REQUEST-----/.exec(pem);
  if (block === null) throw new Error('PEM block type must be CERTIFICATE REQUEST');
  const [whole] = children(Buffer.from(block[1] ?? '', 'base64'));
  const [info] = whole?.tag === sequence ? children(whole.content) : [];
  const [version, subject] = info?.tag === sequence ? children(info.content) : [];
  if (version?.tag !== integer || subject?.tag !== sequence) throw new Error('x509: malformed certificate request');
  let found = '';
  for (const set of children(subject.content)) {
    for (const pair of set.tag === setTag ? children(set.content) : []) {
      const [type, value] = children(pair.content);
      // The last common name is used, like in client certificates.
      if (type?.content.toString('hex') === commonName) found = value?.content.toString('utf8') ?? '';
    }
  }
  return found;
}

interface Element {
  tag: number;
  content: Buffer;
}

/** Returns the elements of a DER sequence. */
function children(der: Buffer): Element[] {
  const all: Element[] = [];
  for (let at = 0; at < der.length; ) {
    const tag = der[at]!;
    let length = der[at + 1] ?? 0;
    let start = at + 2;
    if (length > 0x80) {
      const size = length & 0x7f;
      if (size > 4 || start + size > der.length) throw new Error('x509: malformed certificate request');
      length = der.readUIntBE(start, size);
      start += size;
    }
    if (start + length > der.length) throw new Error('x509: malformed certificate request');
    all.push({ tag, content: der.subarray(start, start + length) });
    at = start + length;
  }
  return all;
}

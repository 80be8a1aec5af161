/** An element of DER whose content has not been decoded. */
export interface Element {
  readonly tag: number;
  readonly content: Buffer;
}

export const tags = { octets: 0x04, identifier: 0x06, sequence: 0x30, firstField: 0xa0, secondField: 0xa1 } as const;

/**
 * Returns the elements that another one contains. The ASN.1 library decodes all levels at once, so it would reject a
 * certificate for a part that Go skips, such as the notice of a policy.
 * @param part names the part of the certificate in the error
 */
export function childrenOf(parent: Element | undefined, part: string, tag: number = tags.sequence): Element[] {
  const children: Element[] = [];
  let rest = contentOf(parent, part, tag);
  while (rest.length > 0) {
    const child = firstElement(rest, part);
    children.push(child);
    rest = rest.subarray(child.end);
  }
  return children;
}

export function contentOf(element: Element | undefined, part: string, tag: number): Buffer {
  if (element?.tag !== tag) throw new Error(`invalid ${part}`);
  return element.content;
}

/**
 * Reads a tag, a length and the content. A length below 0x80 is one byte. Otherwise, its first byte is 0x80 plus the
 * number of bytes that follow. DER allows only the shortest form.
 */
export function firstElement(bytes: Buffer, part: string): Element & { end: number } {
  const [tag = 0, first = 0] = bytes;
  const lengthBytes = first < 0x80 ? 0 : first - 0x80;
  const start = 2 + lengthBytes;
  if (first === 0x80 || lengthBytes > 4 || start > bytes.length) throw new Error(`invalid ${part}`);
  const length = lengthBytes === 0 ? first : bytes.readUIntBE(2, lengthBytes);
  const isShortest = lengthBytes === 0 || (length >= 0x80 && bytes[2] !== 0);
  const end = start + length;
  if (!isShortest || end > bytes.length) throw new Error(`invalid ${part}`);
  return { tag, content: bytes.subarray(start, end), end };
}

export function hex(bytes: ArrayBuffer | null | undefined): string {
  return bytes ? Buffer.from(bytes).toString('hex') : '';
}

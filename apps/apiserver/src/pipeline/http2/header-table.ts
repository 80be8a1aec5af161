/** The static table of HPACK (RFC 7541, appendix A). Index 0 is not used. */
export const staticTable: readonly (readonly [name: string, value: string])[] = [
  ['', ''],
  [':authority', ''],
  [':method', 'GET'],
  [':method', 'POST'],
  [':path', '/'],
  [':path', '/index.html'],
  [':scheme', 'http'],
  [':scheme', 'https'],
  [':status', '200'],
  [':status', '204'],
  [':status', '206'],
  [':status', '304'],
  [':status', '400'],
  [':status', '404'],
  [':status', '500'],
  ['accept-charset', ''],
  ['accept-encoding', 'gzip, deflate'],
  ...[
    'accept-language accept-ranges accept access-control-allow-origin age allow authorization cache-control',
    'content-disposition content-encoding content-language content-length content-location content-range content-type',
    'cookie date etag expect expires from host if-match if-modified-since if-none-match if-range if-unmodified-since',
    'last-modified link location max-forwards proxy-authenticate proxy-authorization range referer refresh retry-after',
    'server set-cookie strict-transport-security transfer-encoding user-agent vary via www-authenticate',
  ]
    .join(' ')
    .split(' ')
    .map((name) => [name, ''] as const),
];

/** Maximum size of the dynamic table in bytes. This is HTTP/2's default, so clients do not have to be told. */
const defaultBytes = 4_096;
/** Size of a table entry in addition to its name and value (RFC 7541, section 4.1). */
export const entryOverheadBytes = 32;

type Field = readonly [name: string, value: string];

/**
 * The header table of a connection: the static table, followed by the fields that the client has sent before, newest
 * first.
 */
export class HeaderTable {
  /** The fields that the client has sent, oldest first. Fields before the index `#first` are no longer valid. */
  #fields: Field[] = [];
  #first = 0;
  #bytes = 0;
  #maxBytes = defaultBytes;

  /** Returns the field with an index, or undefined if there is none. */
  at(index: number): Field | undefined {
    if (index < staticTable.length) return index > 0 ? staticTable[index] : undefined;
    const at = this.#fields.length - 1 - (index - staticTable.length);
    return at >= this.#first ? this.#fields[at] : undefined;
  }

  add(field: Field): void {
    const size = headerFieldSize(field);
    this.#makeRoom(this.#maxBytes - size);
    // A field that is larger than the table only empties it (RFC 7541, section 4.4).
    if (size > this.#maxBytes) return;
    this.#fields.push(field);
    this.#bytes += size;
  }

  /**
   * Changes the maximum size of the dynamic table. Returns false if the size is above HTTP/2's default, which is not
   * allowed.
   */
  resize(bytes: number): boolean {
    if (bytes > defaultBytes) return false;
    this.#maxBytes = bytes;
    this.#makeRoom(bytes);
    return true;
  }

  #makeRoom(bytes: number): void {
    while (this.#bytes > 0 && this.#bytes > bytes) this.#bytes -= headerFieldSize(this.#fields[this.#first++]!);
    if (this.#first < 64 || this.#first * 2 < this.#fields.length) return;
    this.#fields = this.#fields.slice(this.#first);
    this.#first = 0;
  }
}

export function headerFieldSize([name, value]: Field): number {
  return name.length + value.length + entryOverheadBytes;
}

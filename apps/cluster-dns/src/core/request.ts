import { classIn, headerFlag, responseCodes, recordType } from './codes.ts';

/** The EDNS data in a query (RFC 6891). */
export interface EdnsOptions {
  /** Largest UDP message that the client accepts, in bytes. */
  readonly size: number;
  readonly version: number;
  readonly dnssecOk: boolean;
}

/** The header and question of a query. */
export interface DnsRequest {
  readonly id: number;
  readonly flags: number;
  /** Labels in lower case, without the root label. A label may contain any byte, including a dot. */
  readonly labels: readonly string[];
  readonly type: number;
  readonly class: number;
  /**
   * The question section as received. Responses must repeat it exactly, because some clients verify its random letter
   * case.
   */
  readonly question: Uint8Array;
  readonly edns: EdnsOptions | undefined;
}

export type ParsedRequest =
  | { readonly kind: 'request'; readonly request: DnsRequest }
  /** An invalid or unsupported query, which is answered with an error code. */
  | { readonly kind: 'refused'; readonly request: DnsRequest; readonly rcode: number }
  /**
   * A message that is not a query. It gets no response, because two servers could otherwise answer each other forever.
   */
  | { readonly kind: 'ignored' };

const headerBytes = 12;
const noQuestion: Uint8Array = new Uint8Array(0);

/** Parses a received message. It never throws. */
export function parseRequest(bytes: Buffer): ParsedRequest {
  if (bytes.length < headerBytes) return { kind: 'ignored' };
  const flags = bytes.readUInt16BE(2);
  if ((flags & headerFlag.response) !== 0) return { kind: 'ignored' };
  const header = { id: bytes.readUInt16BE(0), flags, labels: [], type: 0, class: classIn, question: noQuestion };
  const reject = (rcode: number, request: DnsRequest = { ...header, edns: undefined }): ParsedRequest => ({
    kind: 'refused',
    request,
    rcode,
  });
  if (((flags >> 11) & 15) !== 0) return reject(responseCodes.NOTIMP);
  if (bytes.readUInt16BE(4) !== 1) return reject(responseCodes.FORMERR);
  const question = readQuestion(bytes);
  if (question === undefined) return reject(responseCodes.FORMERR);
  const request = { ...header, ...question, edns: undefined };
  const edns = findEdns(bytes, headerBytes + question.question.length);
  if (edns === 'malformed') return reject(responseCodes.FORMERR, request);
  if (edns !== undefined && edns.version !== 0) return reject(responseCodes.BADVERS, { ...request, edns });
  if (question.class !== classIn) return reject(responseCodes.REFUSED, { ...request, edns });
  if (question.type === recordType.OPT) return reject(responseCodes.FORMERR, { ...request, edns });
  return { kind: 'request', request: { ...request, edns } };
}

function readQuestion(bytes: Buffer): Pick<DnsRequest, 'labels' | 'type' | 'class' | 'question'> | undefined {
  const labels: string[] = [];
  let at = headerBytes;
  for (;;) {
    const length = bytes[at];
    // Longer values are pointers to earlier names, and the question has none.
    if (length === undefined || length > 63) return undefined;
    at++;
    if (length === 0) break;
    if (at + length > bytes.length || at + length - headerBytes > 254) return undefined;
    labels.push(lowerCase(bytes.toString('latin1', at, at + length)));
    at += length;
  }
  if (at + 4 > bytes.length) return undefined;
  return {
    labels,
    type: bytes.readUInt16BE(at),
    class: bytes.readUInt16BE(at + 2),
    question: bytes.subarray(headerBytes, at + 4),
  };
}

/** Converts only ASCII letters to lower case, as DNS requires for comparing names (RFC 4343). */
function lowerCase(label: string): string {
  return /[^\0-\x7f]/.test(label) ? label.replace(/[A-Z]/g, (letter) => letter.toLowerCase()) : label.toLowerCase();
}

/** Returns the EDNS data from the OPT record. A query may contain at most one. */
function findEdns(bytes: Buffer, start: number): EdnsOptions | 'malformed' | undefined {
  const others = bytes.readUInt16BE(6) + bytes.readUInt16BE(8);
  const count = others + bytes.readUInt16BE(10);
  let at = start;
  let edns: EdnsOptions | undefined;
  for (let index = 0; index < count; index++) {
    const record = locateRecord(bytes, at);
    if (record === undefined) return 'malformed';
    if (record.type === recordType.OPT) {
      if (edns !== undefined || index < others || record.bodyAt !== at + 11) return 'malformed';
      const ttl = bytes.readUInt32BE(record.ttlAt);
      edns = { size: record.class, version: (ttl >>> 16) & 255, dnssecOk: (ttl & 0x80_00) !== 0 };
    }
    at = record.end;
  }
  return edns;
}

/** Positions of the parts of a resource record in a message. */
export interface RecordPosition {
  readonly type: number;
  readonly class: number;
  readonly ttlAt: number;
  readonly bodyAt: number;
  readonly end: number;
}

/** Parses the record at `start`. @returns undefined if it is not completely within the message */
export function locateRecord(bytes: Buffer, start: number): RecordPosition | undefined {
  const at = skipName(bytes, start);
  if (at === undefined || at + 10 > bytes.length) return undefined;
  const bodyAt = at + 10;
  const end = bodyAt + bytes.readUInt16BE(at + 8);
  if (end > bytes.length) return undefined;
  return { type: bytes.readUInt16BE(at), class: bytes.readUInt16BE(at + 2), ttlAt: at + 4, bodyAt, end };
}

/**
 * Returns the position after the name at `start`. Pointers must refer to earlier positions, which prevents endless
 * loops.
 */
export function skipName(bytes: Buffer, start: number): number | undefined {
  let at = start;
  while (at - start < 255) {
    const length = bytes[at];
    if (length === undefined) return undefined;
    if (length === 0) return at + 1;
    if (length >= 0xc0) {
      const low = bytes[at + 1];
      return low === undefined || ((length & 0x3f) << 8) + low >= start ? undefined : at + 2;
    }
    if (length > 63) return undefined;
    at += length + 1;
  }
  return undefined;
}

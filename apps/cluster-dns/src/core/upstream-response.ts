import {
  headerFlag,
  flagAuthentic,
  flagCheckingDisabled,
  flagRecursionAvailable,
  responseCodes,
  recordType,
} from './codes.ts';
import { ednsRecordBytes, writeEdns } from './encode.ts';
import { locateRecord, type DnsRequest } from './request.ts';

/**
 * A response of an upstream server: its bytes, and the positions of the data that must be changed before it is
 * forwarded.
 */
export interface UpstreamResponse {
  readonly bytes: Buffer;
  readonly rcode: number;
  readonly truncated: boolean;
  /** Positions of the TTLs of all records. */
  readonly ttlsAt: readonly number[];
  /** Time for which the response may be cached, in seconds. 0 disables caching. */
  readonly ttl: number;
  readonly negative: boolean;
  /** Position after the last byte to forward. The OPT record of the upstream server is not forwarded. */
  readonly end: number;
  readonly additionals: number;
}

const headerBytes = 12;

/** Encodes a query with the client's question for an upstream server. */
export function encodeQuery(id: number, question: Uint8Array, request: Pick<DnsRequest, 'flags' | 'edns'>): Buffer {
  const bytes = Buffer.alloc(headerBytes + question.length + ednsRecordBytes);
  bytes.writeUInt16BE(id, 0);
  bytes.writeUInt16BE(headerFlag.recursionDesired | (request.flags & (flagCheckingDisabled | flagAuthentic)), 2);
  bytes.writeUInt16BE(1, 4);
  bytes.writeUInt16BE(1, 10);
  bytes.set(question, headerBytes);
  writeEdns(bytes, headerBytes + question.length, 0, request.edns?.dnssecOk ?? false);
  return bytes;
}

/**
 * Parses the response to a query. The id and the question must match, which protects against forged responses.
 * @returns undefined for an invalid or unrelated message
 */
export function parseUpstreamResponse(bytes: Buffer, query: Buffer): UpstreamResponse | undefined {
  if (bytes.length < headerBytes || bytes.readUInt16BE(0) !== query.readUInt16BE(0)) return undefined;
  const flags = bytes.readUInt16BE(2);
  if ((flags & headerFlag.response) === 0 || ((flags >> 11) & 15) !== 0) return undefined;
  const questionEnd = query.length - ednsRecordBytes;
  const count = bytes.readUInt16BE(4);
  // An error response may omit the question, if the server could not parse it.
  const hasNoQuestion = count === 0 && (flags & 15) !== 0;
  if (!hasNoQuestion && (count !== 1 || !sameQuestion(bytes, query, questionEnd))) return undefined;
  const counts = [bytes.readUInt16BE(6), bytes.readUInt16BE(8), bytes.readUInt16BE(10)] as const;
  return readSections(bytes, hasNoQuestion ? headerBytes : questionEnd, flags, counts);
}

function readSections(
  bytes: Buffer,
  start: number,
  flags: number,
  [answers, authorities, additionals]: readonly [number, number, number],
): UpstreamResponse | undefined {
  const ttlsAt: number[] = [];
  let at = start;
  let minTtl = Number.POSITIVE_INFINITY;
  let negativeTtl = 0;
  let optAt: number | undefined;
  let extendedRcode = 0;
  let additionalsAt = at;
  for (let index = 0; index < answers + authorities + additionals; index++) {
    if (index === answers + authorities) additionalsAt = at;
    const record = locateRecord(bytes, at);
    if (record === undefined) {
      // A truncated message may end within a record. The question is repeated over TCP anyway.
      if ((flags & headerFlag.truncated) !== 0) break;
      return undefined;
    }
    if (record.type === recordType.OPT) {
      optAt = at;
      extendedRcode = bytes[record.ttlAt] ?? 0;
    } else {
      const ttl = bytes.readUInt32BE(record.ttlAt);
      ttlsAt.push(record.ttlAt);
      minTtl = Math.min(minTtl, ttl > 0x7f_ff_ff_ff ? 0 : ttl);
      if (record.type === recordType.SOA && index >= answers && record.end - record.bodyAt >= 22) {
        negativeTtl = Math.min(ttl, bytes.readUInt32BE(record.end - 4));
      }
    }
    at = record.end;
  }
  if (answers + authorities + additionals === answers + authorities) additionalsAt = at;
  const rcode = (extendedRcode << 4) | (flags & 15);
  const negative = rcode === responseCodes.NXDOMAIN || (rcode === responseCodes.NOERROR && answers === 0);
  const cacheable = rcode === responseCodes.NOERROR || rcode === responseCodes.NXDOMAIN;
  const ttl = negative ? negativeTtl : minTtl;
  // The OPT record can only be cut off if it is the last record. Otherwise all additional records are removed.
  const optIsLast = optAt === undefined || ttlsAt.every((ttlAt) => ttlAt < (optAt as number));
  const optCount = optAt === undefined ? 0 : 1;
  return {
    bytes,
    rcode,
    truncated: (flags & headerFlag.truncated) !== 0,
    ttlsAt,
    ttl: cacheable && Number.isFinite(ttl) ? ttl : 0,
    negative,
    end: optIsLast ? (optAt ?? at) : additionalsAt,
    additionals: optIsLast ? additionals - optCount : 0,
  };
}

/**
 * Adapts an upstream response to a client: sets the client's id and its spelling of the question, and reduces the TTLs
 * by the time in the cache.
 */
export function adaptResponse(
  upstreamResponse: UpstreamResponse,
  request: DnsRequest,
  ageSeconds: number,
  maxBytes: number,
): Buffer {
  const { bytes, rcode, end } = upstreamResponse;
  const { edns } = request;
  const questionEnd = headerBytes + request.question.length;
  const fitsLimit = end + (edns === undefined ? 0 : ednsRecordBytes) <= maxBytes;
  // An error response without the question contains no records either.
  const lacksQuestion = bytes.readUInt16BE(4) === 0;
  const bodyEnd = fitsLimit && !lacksQuestion ? end : questionEnd;
  const copy = Buffer.allocUnsafe(bodyEnd + (edns === undefined ? 0 : ednsRecordBytes));
  bytes.copy(copy, 0, 0, bodyEnd);
  copy.set(request.question, headerBytes);
  const upstreamFlags = bytes.readUInt16BE(2) & (headerFlag.authoritative | headerFlag.truncated | flagAuthentic);
  const clientFlags = request.flags & (headerFlag.recursionDesired | flagCheckingDisabled);
  // Response codes above 15 can only be sent with EDNS.
  const code = rcode > 15 && edns === undefined ? responseCodes.SERVFAIL : rcode;
  const flags =
    headerFlag.response |
    flagRecursionAvailable |
    clientFlags |
    upstreamFlags |
    (fitsLimit ? 0 : headerFlag.truncated) |
    (code & 15);
  copy.writeUInt16BE(request.id, 0);
  copy.writeUInt16BE(flags, 2);
  copy.writeUInt16BE(1, 4);
  const isWhole = bodyEnd === end && !lacksQuestion;
  if (!isWhole) copy.fill(0, 6, 10);
  const keptAdditionals = isWhole ? upstreamResponse.additionals : 0;
  const optCount = edns === undefined ? 0 : 1;
  copy.writeUInt16BE(keptAdditionals + optCount, 10);
  for (const at of upstreamResponse.ttlsAt) {
    if (at >= bodyEnd) break;
    copy.writeUInt32BE(Math.max(0, bytes.readUInt32BE(at) - ageSeconds), at);
  }
  if (edns !== undefined) writeEdns(copy, bodyEnd, code, edns.dnssecOk);
  return copy;
}

function sameQuestion(bytes: Buffer, query: Buffer, end: number): boolean {
  if (bytes.length < end) return false;
  for (let at = headerBytes; at < end; at++) {
    const record = bytes[at] as number;
    const other = query[at] as number;
    if (record !== other && (toLowerCase(record) !== toLowerCase(other) || at >= end - 5)) return false;
  }
  return true;
}

function toLowerCase(byte: number): number {
  return byte >= 65 && byte <= 90 ? byte + 32 : byte;
}

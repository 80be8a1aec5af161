import { record } from 'dns-packet';
import { classIn, headerFlag, flagCheckingDisabled, flagRecursionAvailable, recordType } from './codes.ts';
import type { DnsRequest } from './request.ts';
import type { ResourceRecord, ResponseSections } from './records.ts';

declare module 'dns-packet' {
  /**
   * Returns the codec for the data of a record type. When encoding, the codec also writes the length before the data.
   */
  function record(type: string): {
    encode: { (data: unknown, target: Buffer, at: number): Buffer; bytes: number };
  };
}

export interface DnsResponse extends ResponseSections {
  readonly request: DnsRequest;
  readonly rcode: number;
  readonly authoritative: boolean;
  /** Maximum size in bytes. Records that do not fit are omitted, and the response is marked as truncated. */
  readonly maxBytes: number;
}

/**
 * Maximum UDP message size that this server advertises, in bytes. Messages of this size pass nearly all networks
 * without fragmentation.
 */
export const advertisedUdpSize = 1_232;
export const ednsRecordBytes = 11;
const headerBytes = 12;
const maxMessage = 65_535;
/** Largest position to which a compressed name can refer. Such a pointer has 14 bits. */
const maxPointer = 0x3f_ff;

// Shared buffer, because only one message is written at a time. The additional space is for a record that exceeds the
// limit.
const messageBuffer = Buffer.alloc(maxMessage + 1_024);

const typeNumbers: Readonly<Record<ResourceRecord['type'], number>> = recordType;

/**
 * Encodes a response. Names are compressed here, because dns-packet, which encodes the data of the records, does not
 * support that. With compression, 29 instead of 12 addresses fit into 512 bytes.
 */
export function encodeResponse(response: DnsResponse): Buffer {
  const { request, rcode, authoritative } = response;
  const maxBytes = Math.min(response.maxBytes, maxMessage) - (request.edns === undefined ? 0 : ednsRecordBytes);
  messageBuffer.set(request.question, headerBytes);
  const compressor = new NameCompressor(request.labels);
  let at = headerBytes + request.question.length;
  let truncated = false;
  const write = (records: readonly ResourceRecord[]): number => {
    let count = 0;
    for (const resourceRecord of records) {
      if (truncated) break;
      const end = writeRecord(resourceRecord, at, compressor);
      if (end > maxBytes) truncated = true;
      else {
        at = end;
        count++;
      }
    }
    return count;
  };
  const answers = write(response.answers);
  const authorities = write(response.authorities);
  // Missing additional records do not make a response truncated (RFC 2181).
  const hasRequiredSections = !truncated;
  const additionals = write(response.additionals);
  const flags =
    headerFlag.response |
    flagRecursionAvailable |
    (request.flags & (0x78_00 | headerFlag.recursionDesired | flagCheckingDisabled)) |
    (authoritative ? headerFlag.authoritative : 0) |
    (hasRequiredSections ? 0 : headerFlag.truncated);
  messageBuffer.writeUInt16BE(request.id, 0);
  messageBuffer.writeUInt16BE(flags | (rcode & 15), 2);
  messageBuffer.writeUInt16BE(request.question.length === 0 ? 0 : 1, 4);
  messageBuffer.writeUInt16BE(answers, 6);
  messageBuffer.writeUInt16BE(authorities, 8);
  messageBuffer.writeUInt16BE(additionals + (request.edns === undefined ? 0 : 1), 10);
  if (request.edns !== undefined) at = writeEdns(messageBuffer, at, rcode, request.edns.dnssecOk);
  return Buffer.from(messageBuffer.subarray(0, at));
}

/** Writes the OPT record at the end of a message. It contains the upper bits of the response code. */
export function writeEdns(target: Buffer, at: number, rcode: number, dnssecOk: boolean): number {
  target[at] = 0;
  target.writeUInt16BE(recordType.OPT, at + 1);
  target.writeUInt16BE(advertisedUdpSize, at + 3);
  target[at + 5] = rcode >> 4;
  target[at + 6] = 0;
  target.writeUInt16BE(dnssecOk ? 0x80_00 : 0, at + 7);
  target.writeUInt16BE(0, at + 9);
  return at + ednsRecordBytes;
}

/** Puts the length before a message, as DNS over TCP requires. */
export function withLengthPrefix(message: Buffer): Buffer {
  return Buffer.concat([Buffer.of(message.length >> 8, message.length & 255), message]);
}

/** Writes a record. @returns the position after it */
function writeRecord(resourceRecord: ResourceRecord, start: number, compressor: NameCompressor): number {
  const at = compressor.write(resourceRecord.name, start);
  messageBuffer.writeUInt16BE(typeNumbers[resourceRecord.type], at);
  messageBuffer.writeUInt16BE(classIn, at + 2);
  messageBuffer.writeUInt32BE(resourceRecord.ttl, at + 4);
  const codec = record(resourceRecord.type);
  codec.encode(resourceRecord.data, messageBuffer, at + 8);
  return at + 8 + codec.encode.bytes;
}

/** The positions of the names in a message, to which later equal names refer (name compression, RFC 1035, 4.1.4). */
class NameCompressor {
  readonly #suffixes = new Map<string, number>();

  constructor(question: readonly string[]) {
    this.#indexSuffixes(question, question.length, headerBytes);
  }

  /** Writes a name, compressed if possible. @returns the position after it */
  write(name: string, start: number): number {
    const labels = name.split('.');
    let at = start;
    for (const [index, label] of labels.entries()) {
      const known = this.#suffixes.get(suffixKey(labels, index));
      if (known !== undefined) {
        this.#indexSuffixes(labels, index, start);
        return messageBuffer.writeUInt16BE(0xc0_00 | known, at);
      }
      const bytes = messageBuffer.write(label, at + 1, 63, 'latin1');
      messageBuffer[at] = bytes;
      at += 1 + bytes;
    }
    messageBuffer[at] = 0;
    this.#indexSuffixes(labels, labels.length, start);
    return at + 1;
  }

  /** Indexes the suffixes of a name whose first `written` labels are in the message at `start`. */
  #indexSuffixes(labels: readonly string[], written: number, start: number): void {
    let at = start;
    for (let index = 0; index < written && at <= maxPointer; index++) {
      const key = suffixKey(labels, index);
      if (!this.#suffixes.has(key)) this.#suffixes.set(key, at);
      at += 1 + (labels[index] as string).length;
    }
  }
}

/** Returns the key for the last labels of a name. It contains their lengths, because a label may contain a dot. */
function suffixKey(labels: readonly string[], from: number): string {
  let key = '';
  for (let index = from; index < labels.length; index++) {
    const label = labels[index] as string;
    key += `${label.length}.${label.toLowerCase()}`;
  }
  return key;
}

import { decode } from 'dns-packet';
import { answerQuestion } from '../core/answer.ts';
import type { ClusterSnapshot } from '../core/cluster-index.ts';
import { classIn, responseCodes, rcodeName, recordTypeName } from '../core/codes.ts';
import { encodeResponse } from '../core/encode.ts';
import type { ResourceRecord } from '../core/records.ts';
import { emptySections } from '../core/records.ts';
import { adaptResponse } from '../core/upstream-response.ts';
import { parseRequest, type DnsRequest } from '../core/request.ts';
import type { ZoneConfig } from '../core/zone.ts';
import type { Forwarder, ForwardedResponse } from './forwarder.ts';

export type TransportProtocol = 'udp' | 'tcp';

export interface ResolverOptions {
  readonly snapshot: ClusterSnapshot;
  readonly zone: ZoneConfig;
  readonly forwarder: Forwarder;
  readonly random: () => number;
  /** Called for each response, for metrics. */
  readonly observe?: ((answered: ResponseInfo) => void) | undefined;
  /** Returns whether a question is the probe for forwarding loops. Called for names outside the cluster domain. */
  readonly isLoopProbe?: ((request: DnsRequest) => boolean) | undefined;
}

export interface ResponseInfo {
  readonly protocol: TransportProtocol;
  /** `cluster` for names of the cluster, `.` for other names. */
  readonly zone: 'cluster' | '.';
  readonly type: string;
  readonly rcode: string;
  readonly requestBytes: number;
  readonly responseBytes: number;
  readonly seconds: number;
}

const maxUdp = 4_096;
const minUdp = 512;
const maxTcp = 65_535;
/** Minimum size of a record in bytes. It determines how many records can fit into a response. */
const recordBytes = 16;

/** Answers DNS queries for names of the cluster, and forwards other ones to upstream servers. */
export class Resolver {
  readonly #options: ResolverOptions;

  constructor(options: ResolverOptions) {
    this.#options = options;
  }

  /** Returns the response to a message, or undefined if the message is not a query. Never rejects for invalid messages. */
  async answer(message: Buffer, protocol: TransportProtocol): Promise<Buffer | undefined> {
    const startMs = performance.now();
    const read = parseRequest(message);
    if (read.kind === 'ignored') return undefined;
    const { request } = read;
    const maxBytes = maxResponseBytes(request, protocol);
    const report = (response: Buffer, zone: ResponseInfo['zone']): Buffer => {
      this.#options.observe?.({
        protocol,
        zone,
        type: recordTypeName(request.type),
        rcode: rcodeName((response[3] ?? 0) & 15),
        requestBytes: message.length,
        responseBytes: response.length,
        seconds: (performance.now() - startMs) / 1_000,
      });
      return response;
    };
    if (read.kind === 'refused') return report(errorResponse(request, read.rcode, maxBytes), '.');
    const { snapshot, zone, random, forwarder } = this.#options;
    const maxRecords = Math.ceil(maxBytes / recordBytes);
    const rotation = Math.floor(random() * 0x10_00_00);
    const result = answerQuestion(request, snapshot, zone, { rotation, maxRecords });
    if (result.kind === 'answer') {
      return report(
        encodeResponse({ ...result, request, maxBytes, authoritative: result.rcode !== responseCodes.REFUSED }),
        'cluster',
      );
    }
    if (result.kind === 'alias')
      return report(await this.#resolveAlias(result.answers, result.target, request, maxBytes), 'cluster');
    if (this.#options.isLoopProbe?.(request) === true)
      return report(errorResponse(request, responseCodes.SERVFAIL, maxBytes), '.');
    const forwarded = forwarder.getCached(request) ?? (await forwarder.forward(request));
    if (forwarded === undefined) return report(errorResponse(request, responseCodes.SERVFAIL, maxBytes), '.');
    return report(adaptResponse(forwarded.upstreamResponse, request, forwarded.ageSeconds, maxBytes), '.');
  }

  /** Resolves the target of an alias through upstream servers. The response code is that of the target (RFC 6604). */
  async #resolveAlias(
    aliases: readonly ResourceRecord[],
    target: string,
    originalRequest: DnsRequest,
    maxBytes: number,
  ): Promise<Buffer> {
    const request = questionFor(target, originalRequest);
    const { forwarder } = this.#options;
    const forwarded = forwarder.getCached(request) ?? (await forwarder.forward(request));
    const sections = { ...emptySections, answers: [...aliases, ...addressRecordsOf(forwarded)] };
    const rcode = forwarded?.upstreamResponse.rcode ?? responseCodes.SERVFAIL;
    return encodeResponse({ ...sections, request: originalRequest, rcode, maxBytes, authoritative: true });
  }
}

function maxResponseBytes(request: DnsRequest, protocol: TransportProtocol): number {
  if (protocol === 'tcp') return maxTcp;
  return Math.min(Math.max(request.edns?.size ?? minUdp, minUdp), maxUdp);
}

function errorResponse(request: DnsRequest, rcode: number, maxBytes: number): Buffer {
  return encodeResponse({ ...emptySections, request, rcode, maxBytes, authoritative: false });
}

/** Creates a question for a name. */
export function questionFor(name: string, { type, flags, id }: Pick<DnsRequest, 'type' | 'flags' | 'id'>): DnsRequest {
  const labels = name.toLowerCase().split('.');
  const question = Buffer.concat([
    ...labels.map((label) => Buffer.concat([Buffer.of(label.length), Buffer.from(label, 'latin1')])),
    Buffer.of(0, type >> 8, type & 255, 0, classIn),
  ]);
  return { id, flags, labels, type, class: classIn, question, edns: undefined };
}

/** Returns the address and CNAME records of a forwarded response. */
function addressRecordsOf(forwarded: ForwardedResponse | undefined): ResourceRecord[] {
  if (forwarded === undefined) return [];
  let answers;
  try {
    answers = decode(forwarded.upstreamResponse.bytes).answers ?? [];
  } catch {
    // A response that cannot be decoded contains no usable records.
    return [];
  }
  return answers.flatMap((record): ResourceRecord[] => {
    if (record.type !== 'A' && record.type !== 'AAAA' && record.type !== 'CNAME') return [];
    const ttl = Math.max(0, (record.ttl ?? 0) - forwarded.ageSeconds);
    return [{ name: record.name, type: record.type, ttl, data: record.data }];
  });
}

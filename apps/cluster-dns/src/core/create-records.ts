import type { EndpointView } from './cluster-index.ts';
import { recordType } from './codes.ts';
import type { NameTarget } from './find-name.ts';
import type { ResourceRecord, ResponseSections } from './records.ts';
import type { AnswerLimits, ZoneConfig } from './zone.ts';

type RecordSets = Pick<ResponseSections, 'answers' | 'additionals'>;

const schemaVersionTtl = 28_800;
const noRecords: RecordSets = { answers: [], additionals: [] };

/** Creates the records that answer a question, and additional records with the addresses of their targets. */
export function createRecords(
  nameTarget: NameTarget,
  owner: string,
  type: number,
  zone: ZoneConfig,
  limits: AnswerLimits,
): RecordSets {
  if (type === recordType.ANY && nameTarget.kind !== 'empty')
    return { answers: [minimalAnyRecord(owner)], additionals: [] };
  switch (nameTarget.kind) {
    case 'text':
      if (type !== recordType.TXT) return noRecords;
      return {
        answers: [{ name: owner, type: 'TXT', ttl: schemaVersionTtl, data: [nameTarget.text] }],
        additionals: [],
      };
    case 'addresses':
      if (type === recordType.SRV) return clusterIpSrv(nameTarget, owner, zone);
      return { answers: addressRecords(owner, nameTarget.ips, type, zone.ttl), additionals: [] };
    case 'endpoints':
      return endpointRecords(nameTarget, owner, type, zone, limits);
    default:
      return noRecords;
  }
}

function clusterIpSrv(nameTarget: NameTarget & { kind: 'addresses' }, owner: string, zone: ZoneConfig): RecordSets {
  const { ports, target, ips } = nameTarget;
  if (ports.length === 0) return noRecords;
  const weight = weightOf(ports.length);
  return {
    answers: ports.map(({ port }) => srv(owner, { port, target, weight, ttl: zone.ttl })),
    additionals: dualStackRecords(target, ips, zone.ttl),
  };
}

function endpointRecords(
  { v4, v6, matches, service }: NameTarget & { kind: 'endpoints' },
  owner: string,
  type: number,
  { ttl }: ZoneConfig,
  { rotation, maxRecords }: AnswerLimits,
): RecordSets {
  const hasMatchingPort = ({ ports }: EndpointView): boolean => matches === undefined || ports.some(matches);
  const pick = (list: readonly EndpointView[]): EndpointView[] =>
    pickFromRandomStart(list, rotation, maxRecords, hasMatchingPort);
  if (type === recordType.A || type === recordType.AAAA) {
    const ips = new Set(pick(type === recordType.A ? v4 : v6).map(({ ip }) => ip));
    return { answers: addressRecords(owner, [...ips], type, ttl), additionals: [] };
  }
  if (type !== recordType.SRV) return noRecords;
  const picked = [...pick(v4), ...pick(v6)];
  const targets = new Map<string, { port: number; target: string }>();
  for (const { label, ports } of picked) {
    // No more records fit into the response. Each further endpoint could add thousands of ports.
    if (targets.size >= maxRecords) break;
    const target = `${label}.${service}`;
    const matchingPorts = matches === undefined ? ports : ports.filter(matches);
    for (const { port } of matchingPorts) targets.set(`${port} ${target}`, { port, target });
  }
  const weight = weightOf(targets.size);
  const endpointsWithPorts = picked.filter(({ ports }) => ports.length > 0);
  return {
    answers: [...targets.values()].map((of) => srv(owner, { ...of, weight, ttl })),
    additionals: endpointsWithPorts.flatMap(({ ip, label }) => dualStackRecords(`${label}.${service}`, [ip], ttl)),
  };
}

/**
 * Selects at most `count` matching items, starting at `rotation`. This number is random, which spreads clients over all
 * endpoints.
 */
function pickFromRandomStart<T>(
  list: readonly T[],
  rotation: number,
  count: number,
  isMatch: (item: T) => boolean,
): T[] {
  const picked: T[] = [];
  for (let index = 0; index < list.length && picked.length < count; index++) {
    const item = list[(rotation + index) % list.length] as T;
    if (isMatch(item)) picked.push(item);
  }
  return picked;
}

export function dualStackRecords(name: string, ips: readonly string[], ttl: number): ResourceRecord[] {
  return [...addressRecords(name, ips, recordType.A, ttl), ...addressRecords(name, ips, recordType.AAAA, ttl)];
}

export function addressRecords(name: string, ips: readonly string[], type: number, ttl: number): ResourceRecord[] {
  if (type !== recordType.A && type !== recordType.AAAA) return [];
  const isIPv6 = type === recordType.AAAA;
  return ips
    .filter((ip) => ip.includes(':') === isIPv6)
    .map((data): ResourceRecord => ({ name, type: isIPv6 ? 'AAAA' : 'A', ttl, data }));
}

/** Returns the weight of each SRV record. As in CoreDNS, the sum of all weights is 100. */
function weightOf(count: number): number {
  return Math.floor(100 / Math.max(1, count));
}

function srv(name: string, of: { port: number; target: string; weight: number; ttl: number }): ResourceRecord {
  const { port, target, weight, ttl } = of;
  return { name, type: 'SRV', ttl, data: { priority: 0, weight, port, target } };
}

/**
 * Returns the minimal answer to an ANY question (RFC 8482). Complete answers could be used for amplification attacks.
 */
export function minimalAnyRecord(name: string): ResourceRecord {
  return { name, type: 'HINFO', ttl: 3_600, data: { cpu: 'RFC8482', os: '' } };
}

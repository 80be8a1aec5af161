import { isReverseName, ipFromReverseName } from './addresses.ts';
import type { ClusterSnapshot } from './cluster-index.ts';
import { responseCodes, recordType } from './codes.ts';
import { findNameTarget } from './find-name.ts';
import { addressRecords, dualStackRecords, minimalAnyRecord, createRecords } from './create-records.ts';
import type { ResourceRecord, ResponseSections } from './records.ts';
import type { AnswerLimits, ZoneConfig } from './zone.ts';

export interface DnsQuestion {
  /** Labels in lower case, without the root label. */
  readonly labels: readonly string[];
  readonly type: number;
}

export type DnsAnswer =
  | ({ readonly kind: 'answer'; readonly rcode: number } & ResponseSections)
  /** The name is outside the cluster domain, so the question must be forwarded. */
  | { readonly kind: 'forward' }
  /**
   * A chain of CNAME records whose last target is a name outside the cluster domain. This target must be resolved by
   * forwarding.
   */
  | { readonly kind: 'alias'; readonly answers: readonly ResourceRecord[]; readonly target: string };

const maxAliases = 8;

/**
 * Answers a question for a name in the cluster domain, according to the Kubernetes DNS specification. Where the
 * specification leaves a choice, the answers match those of CoreDNS with kubeadm's configuration.
 */
export function answerQuestion(
  question: DnsQuestion,
  snapshot: ClusterSnapshot,
  zone: ZoneConfig,
  limits: AnswerLimits,
): DnsAnswer {
  const { labels, type } = question;
  if (type === recordType.AXFR || type === recordType.IXFR) return errorAnswer(responseCodes.REFUSED);
  if (isReverseName(labels)) return answerReverse(question, snapshot, zone);
  const labelsInZone = withoutDomain(labels, zone.domain);
  const name = labels.join('.');
  const answerHost = (host: string, aliases: readonly ResourceRecord[]): DnsAnswer | undefined => {
    // Other types are forwarded, so that a domain keeps its MX and TXT records.
    const isAddress = type === recordType.A || type === recordType.AAAA;
    const ips = isAddress ? snapshot.hostNames.addressesOf(host.toLowerCase()) : undefined;
    return (
      ips && positiveAnswer([...aliases, ...addressRecords(host, ips, type, zone.ttl).slice(0, limits.maxRecords)])
    );
  };
  if (labelsInZone === undefined) return answerHost(name, []) ?? { kind: 'forward' };
  if (labelsInZone.length === 0 && type === recordType.SOA) return positiveAnswer([soaRecord(zone, snapshot)]);
  if (labelsInZone.length === 0 && type === recordType.NS) return nsRecords(name, snapshot, zone);
  const aliases: ResourceRecord[] = [];
  let nameTarget = findNameTarget(labelsInZone, snapshot, zone);
  let owner = name;
  // The target of an ExternalName Service may be another Service of the cluster.
  while (nameTarget.kind === 'external') {
    const { target } = nameTarget;
    if (type !== recordType.A && type !== recordType.AAAA && type !== recordType.CNAME && type !== recordType.ANY)
      break;
    if (type === recordType.ANY) return positiveAnswer([minimalAnyRecord(name)]);
    aliases.push({ name: owner, type: 'CNAME', ttl: zone.ttl, data: target });
    if (type === recordType.CNAME) return positiveAnswer(aliases);
    const targetLabels = target.toLowerCase().split('.');
    const targetInZone = withoutDomain(targetLabels, zone.domain);
    if (targetInZone === undefined) return answerHost(target, aliases) ?? { kind: 'alias', answers: aliases, target };
    if (aliases.length === maxAliases) return errorAnswer(responseCodes.SERVFAIL);
    owner = target;
    nameTarget = findNameTarget(targetInZone, snapshot, zone);
  }
  if (nameTarget.kind === 'none')
    return snapshot.synced
      ? negativeAnswer(responseCodes.NXDOMAIN, snapshot, zone, aliases)
      : errorAnswer(responseCodes.SERVFAIL);
  const sections = createRecords(nameTarget, owner, type, zone, limits);
  return sections.answers.length > 0
    ? positiveAnswer([...aliases, ...sections.answers], sections.additionals)
    : negativeAnswer(responseCodes.NOERROR, snapshot, zone, aliases);
}

function answerReverse({ labels, type }: DnsQuestion, snapshot: ClusterSnapshot, zone: ZoneConfig): DnsAnswer {
  const ip = type === recordType.PTR ? ipFromReverseName(labels) : undefined;
  if (ip === undefined) return { kind: 'forward' };
  const name = labels.join('.');
  const service = snapshot.serviceOf(ip);
  const targets =
    service === undefined
      ? [...snapshot.endpointsAt(ip)].flatMap(({ service: of, hostname }) =>
          hostname === undefined ? [] : [`${hostname}.${of}`],
        )
      : [service];
  if (targets.length === 0) {
    const host = snapshot.hostNames.nameOf(ip);
    return host === undefined
      ? { kind: 'forward' }
      : positiveAnswer([{ name, type: 'PTR', ttl: zone.ttl, data: host }]);
  }
  const ptr = (target: string): ResourceRecord => ({
    name,
    type: 'PTR',
    ttl: zone.ttl,
    data: `${target}.svc.${zone.domain}`,
  });
  return positiveAnswer([...new Set(targets)].map(ptr));
}

/** Returns NS records with the Services of this DNS server, or with the server itself if it has no Service. */
function nsRecords(name: string, snapshot: ClusterSnapshot, zone: ZoneConfig): DnsAnswer {
  const services = new Set(
    zone.ownAddresses.flatMap((ip) => [...snapshot.endpointsAt(ip)].map(({ service }) => service)),
  );
  const servers = new Map<string, readonly string[]>();
  for (const key of services) {
    const [service = '', namespace = ''] = key.split('.');
    const view = snapshot.service(namespace, service);
    if (view?.kind === 'clusterIp') servers.set(`${key}.svc.${zone.domain}`, view.ips);
  }
  if (servers.size === 0) servers.set(`ns.dns.${zone.domain}`, zone.ownAddresses);
  const glue = [...servers].flatMap(([target, ips]) => dualStackRecords(target, ips, zone.ttl));
  return positiveAnswer(
    [...servers.keys()].map((data): ResourceRecord => ({ name, type: 'NS', ttl: zone.ttl, data })),
    glue,
  );
}

/** Returns the SOA record of the zone. Clients cache negative answers for the time in `minimum` (RFC 2308). */
function soaRecord({ domain, ttl }: ZoneConfig, { serial }: ClusterSnapshot): ResourceRecord {
  const mname = `ns.dns.${domain}`;
  const rname = `hostmaster.${domain}`;
  const data = { mname, rname, serial, refresh: 7_200, retry: 1_800, expire: 86_400, minimum: ttl };
  return { name: domain, type: 'SOA', ttl, data };
}

function positiveAnswer(answers: readonly ResourceRecord[], additionals: readonly ResourceRecord[] = []): DnsAnswer {
  return { kind: 'answer', rcode: responseCodes.NOERROR, answers, authorities: [], additionals };
}

function negativeAnswer(
  rcode: number,
  snapshot: ClusterSnapshot,
  zone: ZoneConfig,
  answers: readonly ResourceRecord[],
): DnsAnswer {
  return { kind: 'answer', rcode, answers, authorities: [soaRecord(zone, snapshot)], additionals: [] };
}

function errorAnswer(rcode: number): DnsAnswer {
  return { kind: 'answer', rcode, answers: [], authorities: [], additionals: [] };
}

/** Removes the domain from a name. Returns undefined if the name is not in the domain. */
function withoutDomain(labels: readonly string[], domain: string): readonly string[] | undefined {
  const zone = domain.split('.');
  const start = labels.length - zone.length;
  if (start < 0 || !zone.every((label, index) => labels[start + index] === label)) return undefined;
  return labels.slice(0, start);
}

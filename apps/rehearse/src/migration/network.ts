// Finds the address ranges and the DNS domain of a cluster. No API has all of them.
import { configMaps, deployments, isPodTerminal, nodes, pods, serviceCidrs, services } from '@wherry/api';
import { isDns1123Subdomain } from '@wherry/apimachinery';
import {
  cidrContains,
  formatCidr,
  mustParseCidr,
  networkOf,
  parseCidr,
  parseIp,
  type Cidr,
  type Ip,
} from '@wherry/basics';
import type { Network, NetworkValue } from '@wherry/rehearsal/migration/report';
import type { Objects } from '../copy/objects.ts';
import { daemonsOf, flagValues, type Daemon } from './daemon-flags.ts';

interface Candidate {
  readonly value: string | undefined;
  readonly origin: string;
}

type Family = Ip['family'];

/** A guessed range is at least as large as the usual one of its family. */
const usualPodRanges = { 4: '10.244.0.0/16', 6: 'fd00:10:244::/56' };
export const usualServiceRanges = { 4: '10.96.0.0/16', 6: 'fd00:10:96::/112' };
const usualDomain = 'cluster.local';
const noEvidence = "Wherry's default";

export function findNetwork(objects: Objects): Network {
  const daemons = daemonsOf(objects);
  const serviceRanges = findServiceRanges(objects, daemons);
  const families = rangesOf(serviceRanges).map(({ family }) => family);
  return {
    podRanges: findPodRanges(objects, daemons, families),
    serviceRanges,
    dnsDomain: findDomain(objects, daemons),
  };
}

export function rangesOf({ value }: Pick<NetworkValue, 'value'>): Cidr[] {
  return value.split(',').map(mustParseCidr);
}

function findServiceRanges(objects: Objects, daemons: readonly Daemon[]): NetworkValue {
  // The Service of the API has the primary family, which comes first.
  const used = [objects.get(services, 'kubernetes', 'default'), ...objects.list(services)]
    .flatMap((service) => service?.spec.clusterIPs ?? service?.spec.clusterIP ?? [])
    .flatMap((address) => parseIp(address) ?? []);
  const known = firstRanges([
    { value: objects.get(serviceCidrs, 'kubernetes')?.spec?.cidrs?.join(), origin: 'the ServiceCIDR kubernetes' },
    ...fromFlag(daemons, 'service-cidr'),
    ...fromFlag(daemons, 'service-cluster-ip-range'),
    ...fromConfiguration(objects, 'serviceSubnet'),
    ...fromK3sDefault(daemons, 'service-cidr', '10.43.0.0/16', used),
  ]);
  if (known !== undefined) return known;
  if (used.length === 0) return { value: usualServiceRanges[4], origin: noEvidence, isGuess: true };
  const families = [...new Set([...used, ...podAddressesOf(objects)].map(({ family }) => family))];
  const value = families.map((family) => rangeAround(used, usualServiceRanges[family])).join();
  return { value, origin: 'the addresses of the Services', isGuess: true };
}

function findPodRanges(objects: Objects, daemons: readonly Daemon[], families: readonly Family[]): NetworkValue {
  const used = podAddressesOf(objects);
  const known = firstRanges([
    ...fromFlag(daemons, 'cluster-cidr'),
    ...fromConfiguration(objects, 'podSubnet'),
    fromConfigMap(objects, 'kube-proxy', fieldPattern('clusterCIDR')),
    ...fromK3sDefault(daemons, 'cluster-cidr', '10.42.0.0/16', used),
  ]);
  const value = families.map((family) => rangeAround(used, usualPodRanges[family])).join();
  return known ?? { value, origin: used.length > 0 ? 'the pod addresses in use' : noEvidence, isGuess: true };
}

function findDomain(objects: Objects, daemons: readonly Daemon[]): NetworkValue {
  const dnsArgs = objects.get(deployments, 'cluster-dns', 'kube-system')?.spec.template.spec.containers[0]?.args;
  const candidates: Candidate[] = [
    ...fromFlag(daemons, 'cluster-domain'),
    fromConfigMap(objects, 'kubelet-config', fieldPattern('clusterDomain')),
    fromConfigMap(objects, 'coredns', /^[ \t]*kubernetes[ \t]+(?!in-addr|ip6\.)(\S+)/m),
    ...fromConfiguration(objects, 'dnsDomain'),
    { value: dnsArgs && (flagValues(dnsArgs, 'cluster-domain').at(-1) ?? usualDomain), origin: 'the add-on dns' },
    ...fromK3sDefault(daemons, 'cluster-domain', usualDomain, []),
  ];
  const known = candidates
    .map(({ value = '', origin }) => ({ value: value.toLowerCase().replace(/\.$/, ''), origin, isGuess: false }))
    .find(({ value }) => isDns1123Subdomain(value).length === 0);
  return known ?? { value: usualDomain, origin: noEvidence, isGuess: true };
}

function podAddressesOf(objects: Objects): Ip[] {
  const ofNodes = objects.list(nodes).flatMap(({ spec }) => spec.podCIDRs ?? spec.podCIDR ?? []);
  if (ofNodes.length > 0) return ofNodes.flatMap((range) => parseCidr(range) ?? []);
  return objects
    .list(pods)
    .filter((pod) => !pod.spec.hostNetwork && !isPodTerminal(pod))
    .flatMap(({ status }) => status?.podIPs ?? [])
    .flatMap(({ ip }) => parseIp(ip) ?? []);
}

function firstRanges(candidates: readonly Candidate[]): NetworkValue | undefined {
  for (const { value = '', origin } of candidates) {
    const ranges = value.split(',').map((part) => parseCidr(part.trim()));
    if (ranges.every((range) => range !== undefined))
      return { value: ranges.map(networkOf).map(formatCidr).join(), origin, isGuess: false };
  }
  return undefined;
}

function fromFlag(daemons: readonly Daemon[], name: string): Candidate[] {
  return daemons.map(({ title, words }) => ({
    value: [...new Set(flagValues(words, name))].join(),
    origin: `--${name} of ${title}`,
  }));
}

/** The default counts only if no server has the flag, and no address contradicts it. */
function fromK3sDefault(daemons: readonly Daemon[], flag: string, value: string, used: readonly Ip[]): Candidate[] {
  const servers = daemons.filter(({ isK3sServer }) => isK3sServer);
  if (servers.some(({ words }) => flagValues(words, flag).length > 0)) return [];
  if (used.some((address) => !cidrContains(mustParseCidr(value), address))) return [];
  return servers.map(({ title }) => ({ value, origin: `the default of ${title}, which has no --${flag}` }));
}

function fromConfiguration(objects: Objects, field: string): Candidate[] {
  return ['wherry-config', 'kubeadm-config'].map((name) => fromConfigMap(objects, name, fieldPattern(field)));
}

function fromConfigMap(objects: Objects, name: string, pattern: RegExp): Candidate {
  const text = Object.values(objects.get(configMaps, name, 'kube-system')?.data ?? {}).join('\n');
  return { value: pattern.exec(text)?.[1], origin: `the ConfigMap ${name}` };
}

/** Programs write these ConfigMaps, with one field on each line. */
function fieldPattern(name: string): RegExp {
  return new RegExp(`^ *${name}: *["']?([\\w.:/-]+(?:, ?[\\w.:/]+)?)`, 'm');
}

function rangeAround(addresses: readonly Ip[], usual: string): string {
  const { family, prefix } = mustParseCidr(usual);
  const [first, ...others] = addresses.filter((address) => address.family === family);
  if (first === undefined) return usual;
  let range = networkOf({ ...first, prefix });
  for (const address of others)
    while (!cidrContains(range, address)) range = networkOf({ ...range, prefix: range.prefix - 1 });
  return formatCidr(range);
}

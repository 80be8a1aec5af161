import { type Cidr, cidrsOverlap, formatCidr, mustParseCidr, networkOf, parseCidr } from '@wherry/basics';
import type { ExtraArg } from './extra-args.ts';

/** The ranges of a cluster. Each field has one range, or an IPv4 and an IPv6 range with a comma between them. */
export interface ClusterRanges {
  podSubnet: string;
  serviceSubnet: string;
}

export type Family = 4 | 6;

const podFlag = '--pod-network-cidr';
const serviceFlag = '--service-cidr';
const examples = {
  [podFlag]: { 4: '10.244.0.0/16', 6: 'fd00:10:244::/56' },
  [serviceFlag]: { 4: '10.96.0.0/16', 6: 'fd00:10:96::/112' },
} as const;
type RangeFlag = keyof typeof examples;

const nodeMaskFlag = 'node-cidr-mask-size-ipv6';
/** As in upstream, a pod range is divided into at most 2^16 ranges of nodes. */
const maxNodeBits = 16;
/** The loopback and IPv4-mapped addresses, link-local addresses and multicast. */
const reservedRanges = ['::/8', 'fe80::/10', 'ff00::/8'].map(mustParseCidr);

/** Parses a field of a valid configuration. */
export function parseRanges(text: string): Cidr[] {
  return text.split(',').map((part) => mustParseCidr(part.trim()));
}

/** Returns the IP families of a valid configuration, the primary one first. */
export function familiesOf({ serviceSubnet }: ClusterRanges): Family[] {
  return parseRanges(serviceSubnet).map(({ family }) => family);
}

/**
 * Returns the canonical form of a list of ranges, for flags and comparisons. The host bits of an IPv6 range are cleared.
 * An IPv4 range keeps them, because released versions passed them to the daemons.
 */
export function canonicalRanges(text: string): string {
  return parseRanges(text)
    .map((range) => formatCidr(range.family === 6 ? networkOf(range) : range))
    .join(',');
}

/**
 * Returns the problems of the ranges. Each message names the flag and a solution.
 * @param controllerManagerArgs may set the size of the IPv6 range of each node
 */
export function rangeProblems(ranges: ClusterRanges, controllerManagerArgs: readonly ExtraArg[] = []): string[] {
  const malformed = malformedRanges(ranges);
  if (malformed.length > 0) return malformed;
  const pods = parseRanges(ranges.podSubnet);
  const services = parseRanges(ranges.serviceSubnet);
  const nodeMask = Number(controllerManagerArgs.findLast(({ name }) => name === nodeMaskFlag)?.value ?? 64);
  return [
    ...pods.flatMap((range) => podSizeProblems(range, nodeMask)),
    ...services.flatMap(serviceSizeProblems),
    ...familyProblems(pods, services),
    ...pods.flatMap((range) =>
      services
        .filter((other) => cidrsOverlap(range, other))
        .map(
          (other) =>
            `${podFlag} ${formatCidr(range)} and ${serviceFlag} ${formatCidr(other)} overlap; choose ranges that do not overlap`,
        ),
    ),
  ];
}

/** Returns the problems that keep `parseRanges` from reading a field. */
export function malformedRanges({ podSubnet, serviceSubnet }: ClusterRanges): string[] {
  return [...listProblems(podFlag, podSubnet), ...listProblems(serviceFlag, serviceSubnet)];
}

function listProblems(flag: RangeFlag, text: string): string[] {
  const { 4: ipv4, 6: ipv6 } = examples[flag];
  const parts = text.split(',').map((part) => part.trim());
  const invalid = parts.find((part) => parseCidr(part) === undefined);
  if (invalid !== undefined) return [`${flag}: ${JSON.stringify(invalid)} is not a range such as ${ipv4} or ${ipv6}`];
  const ranges = parts.map(mustParseCidr);
  if (new Set(ranges.map(({ family }) => family)).size < ranges.length)
    return [`${flag}: ${text} has two ranges of one IP family; give one range, or one of each, as in ${ipv4},${ipv6}`];
  return ranges
    .filter((range) => reservedRanges.some((reserved) => cidrsOverlap(range, reserved)))
    .map((range) => `${flag}: ${formatCidr(range)} has reserved addresses; choose a range such as ${ipv6}`);
}

function podSizeProblems(range: Cidr, nodeMask: number): string[] {
  if (range.family === 4)
    return sizeProblems(podFlag, range, { shortest: 8, longest: 23 }, '; each node gets a /24 of it');
  if (!Number.isInteger(nodeMask) || nodeMask < 32 || nodeMask > 124)
    return [`controller-manager: --${nodeMaskFlag} must be a number from 32 to 124`];
  const reason = `; each node gets a /${nodeMask} of it, unless the controller-manager's flag --${nodeMaskFlag} sets another size`;
  return sizeProblems(podFlag, range, { shortest: nodeMask - maxNodeBits, longest: nodeMask - 1 }, reason);
}

/** A range has at most 2^20 addresses, as with kubeadm, and room for the address of the DNS Service. */
function serviceSizeProblems(range: Cidr): string[] {
  const limits = range.family === 4 ? { shortest: 12, longest: 27 } : { shortest: 108, longest: 123 };
  return sizeProblems(serviceFlag, range, limits);
}

interface PrefixLimits {
  shortest: number;
  longest: number;
}

function sizeProblems(flag: RangeFlag, range: Cidr, { shortest, longest }: PrefixLimits, reason = ''): string[] {
  if (range.prefix >= shortest && range.prefix <= longest) return [];
  const size = range.prefix > longest ? 'small' : 'large';
  const remedy = `choose an IPv${range.family} range between /${shortest} and /${longest}`;
  return [`${flag}: ${formatCidr(range)} is too ${size}: ${remedy}${reason}`];
}

function familyProblems(pods: readonly Cidr[], services: readonly Cidr[]): string[] {
  const describe = (ranges: readonly Cidr[]): string => ranges.map(({ family }) => `IPv${family}`).join(',');
  if (describe(pods) === describe(services)) return [];
  // The example changes the flag with fewer ranges, or else the one with only IPv4, which probably has its default.
  const hasOnlyIpv4Pods = pods.every(({ family }) => family === 4);
  const changesPods = services.length > pods.length || (services.length === pods.length && hasOnlyIpv4Pods);
  const flag = changesPods ? podFlag : serviceFlag;
  const keptRanges = changesPods ? services : pods;
  const example = keptRanges.map(({ family }) => examples[flag][family]).join(',');
  return [
    `${podFlag} is ${describe(pods)}, but ${serviceFlag} is ${describe(services)}; give both the same IP families in the same order, for example with ${flag}=${example}`,
  ];
}

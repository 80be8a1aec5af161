import { type Cidr, cidrsOverlap, formatCidr, mustParseCidr } from '@wherry/basics';
import { CliError } from '@wherry/command-line/errors';
import { type ClusterRanges, parseRanges } from '../../config/cluster-ranges.ts';
import type { Host } from '../../config/host.ts';
import type { ClusterRecord, NodeRecord } from './cluster-record.ts';

/** With more clusters, the range of pods would reach that of `wherry up` without a name, 10.244.0.0/16. */
const maxClusters = 40;
/** The addresses above are free for load balancers, or belong to the network itself. */
export const maxNodes = 200;
const maxControlPlanes = 7;
const mib = 1 << 20;
/** The memory of a node at rest: its daemons, its Docker engine, and a share of the add-ons. */
const memoryBytesOf: Readonly<Record<Host['role'], number>> = { 'control-plane': 700 * mib, worker: 300 * mib };

/** A range of addresses that is in use on this machine. */
export interface UsedRange {
  readonly range: Cidr;
  /** Such as `the cluster dev` or `the route on eth0`. */
  readonly owner: string;
}

export function nameProblems(name: string): string[] {
  return /^[a-z0-9]([-a-z0-9]{0,38}[a-z0-9])?$/.test(name)
    ? []
    : [
        `${JSON.stringify(name)} is not a name for a cluster; use up to 40 lower-case letters, digits and "-", such as dev`,
      ];
}

/** Returns the nodes of a new cluster. Control planes count as nodes. @throws {CliError} */
export function planNodes(controlPlanes = 1, count: number = controlPlanes): NodeRecord[] {
  if (controlPlanes < 1 || controlPlanes > maxControlPlanes)
    throw new CliError(`--control-planes must be a number from 1 to ${maxControlPlanes}`);
  if (count < 1 || count > maxNodes) throw new CliError(`--nodes must be a number from 1 to ${maxNodes}`);
  if (count < controlPlanes)
    throw new CliError(`--nodes counts the control planes too, so it must be at least ${controlPlanes}`);
  return Array.from({ length: count }, (_, index) => ({
    number: index + 1,
    role: index < controlPlanes ? 'control-plane' : 'worker',
    hasJoined: false,
  }));
}

/** Returns one more node, with the lowest free number. @throws {CliError} */
export function planNextNode(nodes: readonly NodeRecord[], role: Host['role']): NodeRecord {
  if (role === 'control-plane' && countControlPlanes(nodes) >= maxControlPlanes)
    throw new CliError(`a cluster can have at most ${maxControlPlanes} control planes`);
  const number = numbersUpTo(maxNodes).find((one) => nodes.every((node) => node.number !== one));
  if (number === undefined) throw new CliError(`a cluster can have at most ${maxNodes} nodes`);
  return { number, role, hasJoined: false };
}

export function countControlPlanes(nodes: readonly NodeRecord[]): number {
  return nodes.filter(({ role }) => role === 'control-plane').length;
}

/** @param nodes the nodes that are about to start */
export function memoryProblems(nodes: readonly NodeRecord[], availableBytes: number): string[] {
  let neededBytes = 0;
  const fitting = nodes.filter(({ role }) => (neededBytes += memoryBytesOf[role]) <= availableBytes).length;
  if (fitting === nodes.length) return [];
  const gib = (bytes: number): string => `${(bytes / 1024 / mib).toFixed(1)} GiB`;
  const subject = nodes.length === 1 ? 'the node needs' : `${nodes.length} nodes need`;
  const enough = fitting === 0 ? '' : `, which is enough for ${fitting}`;
  return [
    `${subject} about ${gib(neededBytes)} of memory, but this machine has only ${gib(availableBytes)} available${enough}; use fewer nodes, or stop other programs and clusters`,
  ];
}

/** Returns the addresses of the nodes of a cluster, without the number of the node. */
export function nodePrefixes(number: number): Record<4 | 6, string> {
  return { 4: `10.200.${number}.`, 6: `fd00:10:200:${number}::` };
}

export function nodeRange(number: number): Cidr {
  return mustParseCidr(`${nodePrefixes(number)[4]}0/24`);
}

export function defaultRanges(number: number): ClusterRanges {
  return { podSubnet: `10.${200 + number}.0.0/16`, serviceSubnet: `10.${100 + number}.0.0/16` };
}

export function rangesOf({ name, number, settings }: ClusterRecord): UsedRange[] {
  const { podSubnet, serviceSubnet } = settings.cluster.networking;
  const ranges = [nodeRange(number), ...parseRanges(podSubnet), ...parseRanges(serviceSubnet)];
  return ranges.map((range) => ({ range, owner: `the cluster ${name}` }));
}

/**
 * Returns the lowest number whose ranges are free.
 * @param given valid ranges that replace those of the number
 * @throws {CliError} if a given range is taken, or no number is free
 */
export function chooseNumber(given: Partial<ClusterRanges>, used: readonly UsedRange[]): number {
  const flags = { podSubnet: '--pod-network-cidr', serviceSubnet: '--service-cidr' } as const;
  const taken = [...used];
  for (const field of ['podSubnet', 'serviceSubnet'] as const)
    for (const range of given[field] === undefined ? [] : parseRanges(given[field])) {
      const problem = overlapOf(range, used);
      if (problem !== undefined)
        throw new CliError(`${flags[field]} ${problem}; choose another range, or omit the flag to get a free one`);
      taken.push({ range, owner: flags[field] });
    }
  const number = numbersUpTo(maxClusters).find((one) => {
    const own = Object.entries(defaultRanges(one)).filter(
      ([field]) => given[field as keyof ClusterRanges] === undefined,
    );
    const ranges = [nodeRange(one), ...own.map(([, text]) => mustParseCidr(text))];
    return ranges.every((range) => overlapOf(range, taken) === undefined);
  });
  if (number !== undefined) return number;
  throw new CliError(
    `no addresses are free for another cluster. It needs 10.200.N.0/24 for its nodes, with N up to ${maxClusters}, and by default 10.(200+N).0.0/16 for pods and 10.(100+N).0.0/16 for Services; remove a cluster or a route, or give other ranges`,
  );
}

export function overlapOf(range: Cidr, used: readonly UsedRange[]): string | undefined {
  const other = used.find((one) => cidrsOverlap(one.range, range));
  return other && `${formatCidr(range)} overlaps with ${formatCidr(other.range)} of ${other.owner}`;
}

function numbersUpTo(last: number): number[] {
  return Array.from({ length: last }, (_, index) => index + 1);
}

import { familyOf, formatIp, parseIp, unmapIp } from '@wherry/basics';
import { CliError } from '@wherry/command-line/errors';
import { waitForLink } from '@wherry/host';
import { type ClusterRanges, type Family, familiesOf } from '../../config/cluster-ranges.ts';
import type { Host } from '../../config/host.ts';
import { Progress } from '../progress.ts';
import { hasAddress, ownAddresses, whyIpv6IsOff } from './host-address.ts';

/** The addresses of a node: one for each IP family of its cluster. */
export type NodeAddresses = Pick<Host, 'nodeIp' | 'secondaryNodeIp'>;

export function listAddresses({ nodeIp, secondaryNodeIp }: NodeAddresses): string[] {
  return secondaryNodeIp === undefined ? [nodeIp] : [nodeIp, secondaryNodeIp];
}

/** Splits the value of --node-ip. Valid addresses get their canonical spelling, which the kernel and URLs have too. */
export function splitAddresses(text: string | undefined): string[] {
  return (text?.split(',') ?? []).map((part) => {
    const ip = parseIp(part.trim());
    return ip === undefined ? part : formatIp(unmapIp(ip));
  });
}

/** Returns the problems of the result of `splitAddresses` that depend neither on the host nor on the cluster. */
export function givenAddressProblems(given: readonly string[]): string[] {
  const invalid = given.find((text) => parseIp(text) === undefined || /^(0\.|::$)/.test(text));
  if (invalid !== undefined) return [`--node-ip: ${JSON.stringify(invalid)} is not an IP address`];
  if (new Set(given.map(familyOf)).size < given.length)
    return [`--node-ip: ${given.join(',')} has two addresses of one IP family; give one address, or one of each`];
  return given
    .filter((text) => /^fe[89ab].:/.test(text))
    .map((text) => `--node-ip: ${text} is a link-local address; give a global or unique local address of this host`);
}

/** @throws {CliError} if one of the families is IPv6, and this host has it switched off */
export function requireFamilies(families: readonly Family[]): void {
  const off = families.includes(6) ? whyIpv6IsOff() : undefined;
  if (off !== undefined) throw new CliError(`${off.problem}; ${off.remedy}`);
}

export const linkRemedy = 'check the cable, the switch and the configuration of that interface';

/**
 * Waits for late links: those of the given addresses, and one for each other family.
 * @throws {CliError} if a link stays late, and no other one can replace it
 */
export async function waitForAddresses(families: readonly Family[], given: readonly string[] = []): Promise<void> {
  const onWait = (delay: string): void => new Progress().warn(`${delay}; waiting for it`);
  for (const wanted of [...given, ...families.filter((family) => !given.map(familyOf).includes(family))]) {
    const { delay } = await waitForLink(wanted, { onWait });
    const isGiven = typeof wanted === 'string';
    if (delay === undefined || (isGiven ? hasAddress(wanted) : ownAddresses(wanted).length > 0)) continue;
    const effect = isGiven ? `cannot use the address ${wanted}` : `cannot use IPv${wanted}`;
    throw new CliError(`${delay}, so this host ${effect}; ${linkRemedy}, and run the command again`);
  }
}

/**
 * Chooses the addresses of this host in a cluster.
 * @param given valid addresses from a flag, which must be used
 * @param preferred addresses to use for the other families, before those of the default routes
 * @throws {CliError} if the host lacks a family of the cluster
 */
export function chooseAddresses(
  ranges: ClusterRanges,
  given: readonly string[] = [],
  preferred: readonly string[] = [],
): NodeAddresses {
  const families = familiesOf(ranges);
  requireFamilies(families);
  const detected = families.flatMap((family) => ownAddresses(family).map(({ address }) => address));
  return selectAddresses(families, given, [...preferred, ...detected]);
}

/** Takes the first address of each family: from `given`, or else from `others`. @throws {CliError} */
export function selectAddresses(
  families: readonly Family[],
  given: readonly string[],
  others: readonly string[],
): NodeAddresses {
  const foreign = given.find((address) => !families.includes(familyOf(address)));
  if (foreign !== undefined)
    throw new CliError(
      `${foreign} is an IPv${familyOf(foreign)} address, but the ranges of pods and Services are IPv${families[0]} only; give an IPv${families[0]} address of this host`,
    );
  const [nodeIp = '', secondaryNodeIp] = families.map((family) => {
    const found = [...given, ...others].find((address) => familyOf(address) === family);
    if (found === undefined) throw new CliError(missingAddress[family]);
    return found;
  });
  return { nodeIp, secondaryNodeIp };
}

const missingAddress = {
  4: 'this host has no IPv4 address on an interface with a carrier, and the cluster has IPv4 ranges; add one (a dummy interface is sufficient), or create the cluster with IPv6 ranges only',
  6: 'this host has no IPv6 address except link-local and temporary ones, and the cluster has IPv6 ranges; add one, for example with "ip address add fd00:1::1/64 dev eth0"',
};

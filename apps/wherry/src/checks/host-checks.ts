import { familyOf } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { isClusterAddress } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import type { Finding } from '../host/finding.ts';
import { hasAddress } from '../host/network/host-address.ts';
import { listAddresses, type NodeAddresses } from '../host/network/node-addresses.ts';

/** @throws {CliError} with one line for each problem, if there are any */
export function failOnProblems(problems: readonly string[]): void {
  if (problems.length === 1) throw new CliError(problems[0] as string);
  if (problems.length > 1) throw new CliError(problems.map((problem) => `\n  - ${problem}`).join(''));
}

/** Returns the fatal findings that are not ignored, with their suggested fixes. */
export function blockingProblems(findings: readonly Finding[], ignored: readonly string[] = []): string[] {
  const isIgnored = ({ check }: Finding): boolean =>
    ignored.some((name) => name === 'all' || name.toLowerCase() === check.toLowerCase());
  return findings.filter((finding) => !finding.ok && finding.fatal && !isIgnored(finding)).map(findingText);
}

/** Returns the findings that do not prevent a cluster from working. */
export function warningTexts(findings: readonly Finding[]): string[] {
  return findings.filter(({ ok, fatal }) => !ok && !fatal).map(findingText);
}

/**
 * Returns the reason why this host cannot run `init` or `join`; undefined if it can. A host that already belongs to a
 * cluster must be reset first. An interrupted command can be repeated, but only with the same role and node name.
 */
export function hostConflict(
  host: Host | undefined,
  requested: Pick<Host, 'role' | 'nodeName'> & { verb: 'init' | 'join' },
): string | undefined {
  if (host === undefined) return undefined;
  const remedy = 'run "wherry reset" first';
  if (host.complete) return `this host already belongs to a cluster, as ${host.role} ${host.nodeName}; ${remedy}`;
  const interruptedCommand = host.store?.state === 'new' ? 'init' : 'join';
  if (interruptedCommand !== requested.verb || host.role !== requested.role)
    return `an earlier "wherry ${interruptedCommand}" as ${host.role} was interrupted on this host; run it again to complete it, or ${remedy}`;
  if (host.nodeName !== requested.nodeName)
    return `an earlier "wherry ${interruptedCommand}" with the node name ${host.nodeName} was interrupted on this host; run it again with this name, or ${remedy}`;
  return undefined;
}

/**
 * Returns an error if this host cannot run `up` or `down`, because it belongs to a cluster that was created with
 * `init`.
 */
export function multiHostConflict(host: Host | undefined): string | undefined {
  if (host === undefined) return undefined;
  return `this host belongs to a cluster created with "wherry init", as ${host.role} ${host.nodeName}; run "wherry reset" to remove it from that cluster first`;
}

type PlacedHost = NodeAddresses & Pick<Host, 'cluster'>;

/** Returns the reasons why a host of a cluster cannot change to these addresses. */
export function newAddressProblems(host: PlacedHost): string[] {
  const unusable = listAddresses(host)
    .filter((address) => /^(127\.|::1$)/.test(address) || !hasAddress(address))
    .map((ip) => `--node-ip ${ip} is not an IPv${familyOf(ip)} address at which other hosts can reach this one`);
  return unusable.length > 0 ? unusable : addressesInRanges(host, 'use another network on this host');
}

/** Returns a problem for each address of a host that belongs to the pods or Services of its cluster. */
export function addressesInRanges(host: PlacedHost, remedy: string): string[] {
  return listAddresses(host)
    .filter((address) => isClusterAddress(host.cluster, address))
    .map((address) => `the address ${address} of this host is in the CIDR range of pods or Services; ${remedy}`);
}

function findingText({ problem, check, remedy }: Finding): string {
  return remedy === undefined ? (problem ?? check) : `${problem ?? check}; ${remedy}`;
}

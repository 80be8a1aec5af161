import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parseIp } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { findSigner, pemBlocks } from '@wherry/pki/cluster-keys';
import type { ClusterConfiguration } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { rotateRemedy } from './check-certificates.ts';
import { readPair } from './issue-again.ts';

function extraNamesOf({ apiServer }: ClusterConfiguration): string[] {
  return apiServer?.certSANs ?? [];
}

/** Checks only the new names, because `init` has accepted any. */
export function addedNameProblems(before: ClusterConfiguration, after: ClusterConfiguration): string[] {
  return extraNamesOf(after)
    .filter((name) => !extraNamesOf(before).includes(name) && parseIp(name) === undefined)
    .filter((name) => !/^(\*\.)?[a-z0-9-]{1,63}(\.[a-z0-9-]{1,63})*$/i.test(name))
    .map((name) => `apiServer.certSANs: ${JSON.stringify(name)} is neither a DNS name nor an IP address`);
}

/** Whether the API's certificate on this host must be issued again for a configuration. */
export function needsOtherNames(host: Pick<Host, 'role' | 'cluster'>, wanted: ClusterConfiguration): boolean {
  return host.role === 'control-plane' && !isDeepStrictEqual(extraNamesOf(host.cluster), extraNamesOf(wanted));
}

/** @throws {CliError} if a new certificate would have another authority, which clients may not trust */
export function requireOwnApiCertificate(paths: ClusterPaths): void {
  const authorities = readPair(paths, 'ca').cert;
  const signer = findSigner(readPair(paths, 'apiserver').cert, authorities);
  if (signer === undefined)
    throw new CliError(`Wherry did not issue ${join(paths.pki, 'apiserver.crt')}, so it cannot change its names`);
  if (signer !== pemBlocks(authorities)[0])
    throw new CliError(`the keys of the cluster are being replaced; first ${rotateRemedy}`);
}

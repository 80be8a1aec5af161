import { join } from 'node:path';
import { CliError } from '@wherry/command-line';
import { findSigner } from '@wherry/pki/cluster-keys';
import { readPair } from '../../certs/issue-again.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import type { ClusterPaths } from '../../host/paths.ts';

/** @throws {CliError} if daemons of this host use keys or authorities of the owner, and would lose each other */
export function requireStandardFiles(paths: ClusterPaths, host: Host): void {
  const argsOf = (one: Host): string[] =>
    hostDaemons(paths, one).flatMap(({ name, args }) => args.map((arg) => `${name} ${arg}`));
  const actual = argsOf(host);
  const replaced = argsOf({ ...host, cluster: defaultClusterConfiguration(), kubeletExtraArgs: [] })
    .filter((arg) => arg.includes(`=${paths.pki}/`) && !actual.includes(arg))
    .map((arg) => arg.split('=')[0]);
  if (replaced.length > 0)
    throw new CliError(`Wherry replaces only its own files; first remove these settings: ${replaced.join(', ')}`);
  if (host.role === 'control-plane' && !findSigner(readPair(paths, 'apiserver').cert, readPair(paths, 'ca').cert))
    throw new CliError(`Wherry did not issue ${join(paths.pki, 'apiserver.crt')}, so it cannot replace the keys`);
}

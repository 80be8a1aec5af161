import { CliError, type CommandSpec, defineCommand, string, UsageError } from '@wherry/command-line';
import { homeFlag } from '../bootstrap/admin-client.ts';
import { requireRoot } from '../host/host-defaults.ts';
import { lockHost } from '../host/host-lock.ts';
import { isSingleHost } from '../host/host.ts';
import { clusterPaths } from '../host/paths.ts';
import { requireHost } from '../host/single-host.ts';
import { failOnProblems, newAddressProblems, withPlainErrors } from '../init/host-checks.ts';
import { hasAddress } from '../host/host-address.ts';
import { findNewAddress } from './follow-address.ts';
import { completeMove, moveHost } from './move-host.ts';

export const moveCommand: CommandSpec = defineCommand({
  name: 'move',
  summary: 'Make the daemons of this host use its new IP address',
  usage: '[flags]',
  description: `Make the daemons of this host use its new IP address. On a control plane, the command also updates the certificates, the
kubeconfigs, the member of the store and cluster-info. Pods keep running. It is safe to run the command again.

A worker and a single control plane do this by themselves, unless a flag gave their address. One of several control
planes needs this command, and a majority of the others. Move them one at a time.`,
  flags: { ...homeFlag, 'node-ip': string('The new address (default: the one that this host uses to reach others)') },
  run: async ({ flags, args, out }) => {
    if (args.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}`);
    requireRoot('wherry move');
    const paths = clusterPaths(flags.home || undefined);
    if (isSingleHost(requireHost(paths)))
      throw new CliError('this cluster was started by "wherry up", which uses the current address; run it again');
    using _lock = await lockHost(paths);
    const host = requireHost(paths);
    const given = flags['node-ip'] || undefined;
    const nodeIp = given ?? (hasAddress(host.nodeIp) ? host.nodeIp : await findNewAddress(paths, host));
    if (nodeIp === undefined) throw new CliError('the new address of this host was not found; use --node-ip');
    failOnProblems(newAddressProblems(host.cluster, nodeIp));
    if (nodeIp === host.nodeIp && host.movedFrom === undefined) return out(`This host already uses ${nodeIp}.\n`);
    const options = { isRequested: true, mayStopApiserver: true };
    const move = (): Promise<string> =>
      nodeIp === host.nodeIp
        ? completeMove(paths, host)
        : moveHost(paths, { ...host, followsAddress: given === undefined }, nodeIp, options);
    out(await withPlainErrors(move));
  },
});

import { familyOf } from '@wherry/basics';
import { CliError, type CommandSpec, string } from '@wherry/command-line';
import { readAddressState } from '@wherry/host';
import { repairBeforeStart } from '../../checks/files/repair-files.ts';
import { failOnProblems, newAddressProblems } from '../../checks/host-checks.ts';
import type { Host } from '../../config/host.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { requireHost } from '../../host/host.ts';
import { requireApi, withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { hasAddress } from '../../host/network/host-address.ts';
import {
  chooseAddresses,
  givenAddressProblems,
  listAddresses,
  splitAddresses,
  waitForAddresses,
} from '../../host/network/node-addresses.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { findNewAddress, useSecondaryAddress } from '../../life-cycle/maintenance/follow-address.ts';
import { completeMove, moveHost } from '../../life-cycle/maintenance/move-host.ts';
import { homeFlag, noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const moveCommand: CommandSpec = defineClusterCommand({
  name: 'move',
  summary: 'Make the daemons of this host use its new IP address',
  usage: '[flags]',
  description: `Make the daemons of this host use its new IP address. On a control plane, the command also updates the certificates, the
kubeconfigs, the member of the store and cluster-info. Pods keep running. It is safe to run the command again.

A worker and a single control plane do this by themselves, unless a flag gave their address. One of several control
planes needs this command, and a majority of the others. Move them one at a time.`,
  flags: {
    ...homeFlag,
    'node-ip': string(
      'The new address; with dual stack, one of each family may be given (default: the one that this host uses to reach others)',
    ),
  },
  needs: ['host-of-init', 'root'],
  checkArguments: noArguments,
  run: async ({ flags, out }) => {
    const paths = clusterPaths(flags.home || undefined);
    using _lock = await lockHost(paths);
    await repairBeforeStart(paths);
    out(await move(paths, requireHost(paths), splitAddresses(flags['node-ip'] || undefined)));
  },
});

/** @returns a message for the user */
async function move(paths: ClusterPaths, host: Host, given: readonly string[]): Promise<string> {
  failOnProblems(givenAddressProblems(given));
  // After a boot, the address can be assigned before its network link is up. Without --node-ip, the host waits for it.
  const keepsAddress = given.length === 0 && (await readAddressState(host.nodeIp)).isAssigned;
  await waitForAddresses([], keepsAddress ? [host.nodeIp] : given);
  const preferred = listAddresses(host).filter(hasAddress);
  if (![...given, ...preferred].some((address) => familyOf(address) === familyOf(host.nodeIp))) {
    const found = await findNewAddress(paths, host);
    if (found === undefined && host.role === 'worker') await withHostClient(paths, requireApi);
    if (found === undefined) throw new CliError('the new address of this host was not found; use --node-ip');
    preferred.push(found);
  }
  const { nodeIp, secondaryNodeIp } = chooseAddresses(host.cluster.networking, given, preferred);
  const changed = { ...host, secondaryNodeIp, followsAddress: given.length === 0 };
  failOnProblems(newAddressProblems({ ...changed, nodeIp }));
  if (nodeIp !== host.nodeIp) return moveHost(paths, changed, nodeIp, { isRequested: true, mayStopApiserver: true });
  if (host.movedFrom !== undefined) return completeMove(paths, { ...host, secondaryNodeIp });
  if (secondaryNodeIp !== host.secondaryNodeIp) return useSecondaryAddress(paths, changed);
  return `This host already uses ${listAddresses(host).join(' and ')}.\n`;
}

import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { bool, type CommandSpec, string } from '@wherry/command-line';
import { lockAndRepair } from '../../checks/files/repair-files.ts';
import { setupOf } from '../../config/setup.ts';
import { formatVersionChange, hostVersions } from '../../daemons/managers/versions.ts';
import { requireHost } from '../../host/host.ts';
import { requireApi } from '../../host/kubeconfigs/api-problem.ts';
import { clusterPaths, type ClusterPaths } from '../../host/paths.ts';
import { up } from '../../life-cycle/create/up.ts';
import { hostAdminClient } from '../../life-cycle/steps/start-control-plane.ts';
import { upgradeHost } from '../../life-cycle/upgrade/upgrade-host.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const upgradeCommand: CommandSpec = defineClusterCommand({
  name: 'upgrade',
  summary: 'Upgrade this host to the installed version: its daemons, their flags, and the add-ons of the cluster',
  usage: '[flags]',
  description: `Upgrade this host to the installed version of Wherry: restart its daemons one at a time with the flags of this version,
and update the certificates, permissions and add-ons of the cluster. Pods keep running; only those of add-ons with a new
image are replaced.

Install the new version first, on every host. Then run this command on one host after another, control planes first. It
shows the versions before and after, and the hosts that are left. It is safe to run the command again.

The kubelet evicts pods if a disk is nearly full. The command shows the limits, and stops before it changes anything if
the disk is already too full.`,
  flags: {
    home: string('Directory of the cluster, if "up", "init" or "join" was run with --home'),
    force: bool(
      'Upgrade even if the store loses its quorum while this host restarts, or if the disk is so full that pods are evicted',
    ),
  },
  needs: ['host', 'root'],
  onNamedCluster: (name) => ['up', '--name', name],
  checkArguments: noArguments,
  run: async ({ flags, out }) => {
    const paths = clusterPaths(flags.home || undefined);
    const host = requireHost(paths);
    await lockAndRepair(paths);
    if (setupOf(host).command === 'init') return out(await upgradeHost({ paths, host, force: flags.force }));
    const before = await versionOfUp(paths);
    await up({ home: flags.home || undefined, demo: false, controlPlanes: undefined, renew: true });
    out(`\n${formatVersionChange(before, describeBuild(await buildInfo()))}\n`);
  },
});

/** Returns the version of a cluster that `wherry up` created, or undefined if its apiserver does not respond. */
async function versionOfUp(paths: ClusterPaths): Promise<string | undefined> {
  await using client = hostAdminClient(paths);
  try {
    await requireApi(client);
    return [...(await hostVersions(client)).values()][0];
  } catch {
    // The apiserver may be stopped. The upgrade starts it again.
    return undefined;
  }
}

import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { CliError, type CommandSpec, defineCommand, SilentExit, string, UsageError } from '@wherry/command-line';
import { clusterStatus, statusProblems } from '../../checks/cluster/cluster-status.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { clusterPaths } from '../../host/paths.ts';
import { outputFlags } from '../output.ts';
import { formatClusterStatus } from './status-text.ts';

export const statusCommand: CommandSpec = defineCommand({
  name: 'status',
  summary: 'Show the health of the cluster: daemons, apiservers, store members, leaders and nodes',
  usage: '[flags]',
  description: `Show the health of the cluster: the daemons of this host, the apiservers, the members of the store, the leaders of
the controller manager and scheduler, and the nodes. It also checks the certificates of this host, and tries the
cluster's DNS and the connections to the other nodes.

Components that do not respond within a few seconds are reported as a problem. The exit code is 1 if there is any
problem.`,
  flags: { ...outputFlags, home: string('Directory of the cluster, if "up", "init" or "join" was run with --home') },
  run: async ({ flags, args, out }) => {
    if (args.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}`);
    const { output } = flags;
    if (output !== '' && output !== 'json')
      throw new UsageError(`unable to match a printer suitable for the output format ${output}`);
    const paths = clusterPaths(flags.home || undefined);
    const status = await clusterStatus(paths, chooseDaemonManager(paths));
    const problems = statusProblems(status);
    const wherry = await buildInfo();
    if (output === 'json') out(`${JSON.stringify({ wherry, ...status, troubles: problems }, null, 4)}\n`);
    else out(`Wherry ${describeBuild(wherry)}\n\n${formatClusterStatus(status)}`);
    if (status.apiservers.items === undefined && (status.services.items ?? []).length === 0)
      throw new CliError(
        `${status.apiservers.problem ?? 'no daemons are running on this host'}; run "wherry init" to create a cluster, or "wherry join" to join one`,
      );
    if (problems.length > 0) throw new SilentExit(1);
  },
});

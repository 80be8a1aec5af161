import { CliError, type CommandSpec, string } from '@wherry/command-line';
import { lockHost } from '../../host/files/host-lock.ts';
import { findCompleteHost, requireHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { applyRegistries } from '../../runtimes/apply-registries.ts';
import { registriesPath } from '../../runtimes/registries-file.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const registriesCommand: CommandSpec = defineClusterCommand({
  name: 'registries',
  summary: 'Configure this host with the mirrors, logins and TLS settings in registries.yaml',
  usage: '[flags]',
  description: `Configure this host with the mirrors, logins and TLS settings in /etc/wherry/registries.yaml, which has the format of k3s.

"up", "init" and "join" do this too. Run this command after you have changed or removed the file. Nothing restarts.`,
  flags: { home: string('Directory of the cluster, if it was created with --home') },
  needs: ['host', 'root'],
  checkArguments: noArguments,
  run: async ({ flags }) => {
    const paths = clusterPaths(flags.home || undefined);
    const { runtimeEndpoint } = findCompleteHost(paths) ?? requireHost(paths);
    using _lock = await lockHost(paths);
    if (!(await applyRegistries(new Progress(), paths, runtimeEndpoint)))
      throw new CliError(`there is no file ${registriesPath(paths)}`);
  },
});

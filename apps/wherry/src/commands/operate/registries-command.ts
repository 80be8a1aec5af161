import { CliError, type CommandSpec, defineCommand, string, UsageError } from '@wherry/command-line';
import { withPlainErrors } from '../../checks/host-checks.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { findCompleteHost, requireHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { requireRoot } from '../../host/requirements.ts';
import { applyRegistries } from '../../runtimes/apply-registries.ts';
import { registriesPath } from '../../runtimes/registries-file.ts';

export const registriesCommand: CommandSpec = defineCommand({
  name: 'registries',
  summary: 'Configure this host with the mirrors, logins and TLS settings in registries.yaml',
  usage: '[flags]',
  description: `Configure this host with the mirrors, logins and TLS settings in /etc/wherry/registries.yaml, which has the format of k3s.

"up", "init" and "join" do this too. Run this command after you have changed or removed the file. Nothing restarts.`,
  flags: { home: string('Directory of the cluster, if it was created with --home') },
  run: async ({ flags, args }) => {
    if (args.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(args[0])}`);
    requireRoot('wherry registries');
    const paths = clusterPaths(flags.home || undefined);
    const { runtimeEndpoint } = findCompleteHost(paths) ?? requireHost(paths);
    using _lock = await lockHost(paths);
    if (!(await withPlainErrors(() => applyRegistries(new Progress(), paths, runtimeEndpoint))))
      throw new CliError(`there is no file ${registriesPath(paths)}`);
  },
});

import { type CommandSpec, defineCommand, duration, string } from '@wherry/command-line';
import { requireRoot } from '../host/host-defaults.ts';
import { lockHost } from '../host/host-lock.ts';
import { clusterPaths } from '../host/paths.ts';
import { withPlainErrors } from '../init/host-checks.ts';
import { prepareRestart } from '../maintenance/maintain.ts';
import { selectServices, chooseServiceManager } from './choose-manager.ts';
import { waitUntilHealthy } from './health.ts';

export const restartCommand: CommandSpec = defineCommand({
  name: 'restart',
  summary: 'Restart the daemons of this host, for example after an upgrade',
  usage: '[NAME...] [flags]',
  description: `Restart all daemons of this host, or those that are named, one at a time. Each daemon must be healthy before the next
one is restarted.

The daemons are started from the same installation as this command. After installing a new version of Wherry, run
"wherry restart" to complete the upgrade; in a cluster with several control planes, on one host at a time. Pods keep
running.

Without names, the command first does what "wherry maintain" does at a boot: it renews certificates and follows a new
address.`,
  flags: {
    home: string('Directory of the cluster, if "init" or "join" was run with --home'),
    timeout: duration('Time to wait for each daemon to become healthy', 60_000),
  },
  run: async ({ flags, args, out }) => {
    requireRoot('wherry restart');
    const paths = clusterPaths(flags.home || undefined);
    const services = chooseServiceManager(paths);
    const chosen = await selectServices(services, args);
    using _lock = await lockHost(paths);
    await services.replaceSupervisor();
    if (args.length === 0 && (await withPlainErrors(() => prepareRestart(paths, out))) === 'restarted') return;
    for (const daemon of chosen) {
      await services.restart(daemon.name);
      await withPlainErrors(() =>
        waitUntilHealthy(services, daemon, { timeoutMs: flags.timeout, maxRestarts: Infinity }),
      );
      out(`${daemon.name} restarted\n`);
    }
  },
});

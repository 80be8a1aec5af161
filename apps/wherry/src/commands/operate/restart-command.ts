import { type CommandSpec, duration, CliError } from '@wherry/command-line';
import { checkRestart } from '../../checks/check-restart.ts';
import { repairBeforeStart } from '../../checks/files/repair-files.ts';
import { daemonNames } from '../../config/extra-args.ts';
import { withRequiredStore } from '../../daemons/host-daemons.ts';
import { selectServices, chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import type { DaemonState, DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { clusterPaths, type ClusterPaths, commandFor } from '../../host/paths.ts';
import { prepareRestart } from '../../life-cycle/maintenance/maintain.ts';
import { requireStore } from '../../store/missing-store.ts';
import { homeFlag } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const restartCommand: CommandSpec = defineClusterCommand({
  name: 'restart',
  summary: 'Restart the daemons of this host',
  usage: '[NAME...] [flags]',
  description: `Restart all daemons of this host, or those that are named, one at a time. Each daemon must be healthy before the next
one is restarted. Nothing is restarted if the flags or files of a running daemon would not let it start again.

The daemons are started from the same installation as this command. After installing a new version of Wherry, run
"wherry upgrade" instead, which also updates permissions and add-ons. Pods keep running.

Without names, the command first does what "wherry maintain" does at a boot: it renews certificates and follows a new
address.`,
  flags: {
    ...homeFlag,
    timeout: duration('Time to wait for each daemon to become healthy', 60_000),
  },
  needs: ['host', 'root'],
  argumentChoices: daemonNames,
  run: async ({ flags, args, out }) => {
    const paths = clusterPaths(flags.home || undefined);
    if (args.length === 0 || args.includes('apiserver')) requireStore(paths);
    const services = chooseDaemonManager(paths);
    using _lock = await lockHost(paths);
    await repairBeforeStart(paths, args);
    const chosen = await selectServices(services, args);
    if (args.length === 0) {
      const outcome = await prepareRestart(paths, out);
      if (outcome === 'restarted') return;
    }
    await checkRestart(paths, services, chosen);
    await services.replaceSupervisor();
    await restartInOrder(paths, services, chosen, { timeoutMs: flags.timeout, out });
  },
});

async function restartInOrder(
  paths: ClusterPaths,
  services: DaemonManager,
  daemons: readonly DaemonState[],
  { timeoutMs, out }: { timeoutMs: number; out: (text: string) => void },
): Promise<void> {
  for (const [index, daemon] of daemons.entries()) {
    const stoppedLater = daemons.slice(index + 1).filter(({ state }) => state === 'stopped');
    await restartDaemon(paths, services, daemon);
    try {
      // The apiservers of `wherry up` need each other for a majority.
      const needsOthers = stoppedLater.some(({ name }) => name.startsWith('apiserver'));
      if (!needsOthers) await waitUntilHealthy(services, daemon, { timeoutMs, maxRestarts: Infinity });
    } catch (error) {
      // Stopped daemons are started in any case, so that they work as soon as the cluster does.
      for (const { name } of stoppedLater) await services.restart(name);
      throw new CliError(
        `${(error as Error).message}\nRun "${commandFor(paths, 'status')}" to see what the cluster lacks.`,
      );
    }
    out(`${daemon.name} restarted\n`);
  }
}

async function restartDaemon(paths: ClusterPaths, services: DaemonManager, daemon: DaemonState): Promise<void> {
  const { name, health, command } = daemon;
  if (name === 'apiserver') {
    // The service of an older version lacks a flag.
    const apiserver = withRequiredStore({ name, health, args: command.slice(2) });
    if (apiserver.args.some((arg) => !command.includes(arg))) {
      await services.ensure(apiserver);
      return;
    }
  }
  const isSetUp = await services.restart(name);
  if (!isSetUp) throw new CliError(`${name} is not set up; run "${commandFor(paths, 'up')}"`);
}

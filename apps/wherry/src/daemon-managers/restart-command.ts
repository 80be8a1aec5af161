import { setTimeout as sleep } from 'node:timers/promises';
import { CliError, type CommandSpec, defineCommand, duration, string } from '@wherry/command-line';
import { requireRoot } from '../host/host-defaults.ts';
import { clusterPaths } from '../host/paths.ts';
import { checkDaemons } from '../status/check-daemons.ts';
import { selectServices, chooseServiceManager } from './choose-service-manager.ts';
import type { ServiceManager } from './service-manager.ts';

const pollMs = 100;

export const restartCommand: CommandSpec = defineCommand({
  name: 'restart',
  summary: 'Restart the daemons of this host, for example after an upgrade',
  usage: '[NAME...] [flags]',
  description: `Restart all daemons of this host, or those that are named, one at a time. Each daemon must be healthy before the next
one is restarted.

The daemons are started from the same installation as this command. After installing a new version of Wherry, run
"wherry restart" to complete the upgrade; in a cluster with several control planes, on one host at a time. Pods keep
running.`,
  flags: {
    home: string('Directory of the cluster, if "init" or "join" was run with --home'),
    timeout: duration('Time to wait for each daemon to become healthy', 60_000),
  },
  run: async ({ flags, args, out }) => {
    requireRoot('wherry restart');
    const services = chooseServiceManager(clusterPaths(flags.home || undefined));
    const chosen = await selectServices(services, args);
    await services.replaceSupervisor();
    for (const name of chosen) {
      await services.restart(name);
      await waitUntilHealthy(services, name, flags.timeout);
      out(`${name} restarted\n`);
    }
  },
});

async function waitUntilHealthy(services: ServiceManager, name: string, timeoutMs: number): Promise<void> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const found = (await checkDaemons(services, [name]))[0];
    if (found?.healthy === true) return;
    if (Date.now() > deadline) {
      const message = `${name} is not healthy after ${timeoutMs / 1000} s: ${found?.problem ?? 'it is no longer installed'}`;
      throw new CliError(`${message}; last lines of its log:\n${await services.logTail(name)}`);
    }
    await sleep(pollMs);
  }
}

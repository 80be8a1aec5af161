import { type CommandSpec, defineCommand } from '@wherry/command-line';
import { selectServices, chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { clusterPaths } from '../../host/paths.ts';
import { requireRoot } from '../../host/requirements.ts';
import { homeFlag } from '../flags.ts';

export const stopCommand: CommandSpec = defineCommand({
  name: 'stop',
  summary: 'Stop the daemons of this host',
  usage: '[NAME...] [flags]',
  description: `Stop all daemons of this host, or those that are named.

Pods keep running, and the rules for Services and network policies stay in place. Stopped daemons stay stopped, even
after a reboot, until you start them with "wherry restart".`,
  flags: homeFlag,
  run: async ({ flags, args, out }) => {
    requireRoot('wherry stop');
    const services = chooseDaemonManager(clusterPaths(flags.home || undefined));
    for (const { name } of (await selectServices(services, args)).toReversed())
      out(`${name} ${(await services.stop(name)) ? 'stopped' : 'was not running'}\n`);
  },
});

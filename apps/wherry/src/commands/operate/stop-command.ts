import { type CommandSpec } from '@wherry/command-line';
import { daemonNames } from '../../config/extra-args.ts';
import { selectServices, chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { clusterPaths } from '../../host/paths.ts';
import { homeFlag } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const stopCommand: CommandSpec = defineClusterCommand({
  name: 'stop',
  summary: 'Stop the daemons of this host',
  usage: '[NAME...] [flags]',
  description: `Stop all daemons of this host, or those that are named.

Pods keep running, and the rules for Services and network policies stay in place. Stopped daemons stay stopped, even
after a reboot, until you start them with "wherry restart".`,
  flags: homeFlag,
  needs: ['host', 'root'],
  argumentChoices: daemonNames,
  run: async ({ flags, args, out }) => {
    const services = chooseDaemonManager(clusterPaths(flags.home || undefined));
    for (const { name } of (await selectServices(services, args)).toReversed())
      out(`${name} ${(await services.stop(name)) ? 'stopped' : 'was not running'}\n`);
  },
});

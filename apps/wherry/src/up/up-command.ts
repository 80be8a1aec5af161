import { bool, type CommandSpec, defineCommand, int, string } from '@wherry/command-line';
import { givenRuntime, runtimeFlags } from '../runtimes/choose-runtime.ts';
import { readUpConfiguration } from './read-up-configuration.ts';
import { up } from './up.ts';

export const upCommand: CommandSpec = defineCommand({
  name: 'up',
  summary: 'Start a cluster on this host',
  usage: '[flags]',
  description: `Start a cluster on this host: install missing packages, start the daemons, and deploy a demo application.

It is safe to run the command again at any time: it starts daemons that have stopped, and restarts daemons whose flags
have changed.`,
  flags: {
    home: string('Directory for all files of this cluster, instead of /var/lib, /etc, /run and /var/log'),
    ...runtimeFlags,
    'no-demo': bool('Do not deploy the demo application'),
    'control-planes': int(
      'Number of apiservers to run, each with its own member of the store (default 1, or the current number)',
      0,
    ),
    config: string(
      'YAML file with a ClusterConfiguration and an InitConfiguration, for flags of the daemons and backups (default: the settings of the last run)',
    ),
  },
  run: async ({ flags, changed }) =>
    up({
      settings: flags.config === '' ? undefined : readUpConfiguration(flags.config),
      home: flags.home || undefined,
      runtimeEndpoint: givenRuntime(flags),
      demo: !flags['no-demo'],
      controlPlanes: changed('control-planes') ? flags['control-planes'] : undefined,
    }),
});

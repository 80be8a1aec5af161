import { bool, type CommandSpec, int, string, UsageError } from '@wherry/command-line';
import { defaultDockerEndpoint } from '../../host/paths.ts';
import { readUpConfiguration } from '../../life-cycle/create/read-up-configuration.ts';
import { up } from '../../life-cycle/create/up.ts';
import { givenRuntime, runtimeFlags, networkFlags, readNetworkFlags, rejectOtherTarget } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

export const upCommand: CommandSpec = defineClusterCommand({
  name: 'up',
  summary: 'Start a cluster on this host',
  usage: '[flags]',
  description: `Start a cluster on this host: install missing packages, start the daemons, and deploy a demo application.

It is safe to run the command again at any time: it starts daemons that have stopped, and restarts daemons whose flags
have changed. The ranges and the proxy mode of the last run stay. The mode can be changed, and the ranges cannot.

With --name, the cluster has one or more nodes in namespaces of this machine, each with its own Docker engine. Several such
clusters can run side by side, each with its own ranges and the context wherry-NAME. The demo is not deployed. Run the command
again to start all nodes, for example after a reboot.`,
  examples: `# Start a cluster whose only node is this host
wherry up

# Create a cluster of three nodes beside it
wherry up --name dev --nodes 3

# Create a cluster of three control planes and two workers
wherry up --name large --nodes 5 --control-planes 3`,
  flags: {
    name: string('Name of a cluster whose nodes are namespaces of this machine'),
    nodes: int(
      'With --name, the number of nodes, including the control planes (default: one for each control plane)',
      0,
    ),
    'registry-port': int(
      'With --name, the port of a registry on this machine, from which nodes pull as localhost:PORT; 0 for none (default: that of the last run)',
      0,
    ),
    home: string('Directory for all files of this cluster, instead of /var/lib, /etc, /run and /var/log'),
    ...runtimeFlags,
    ...networkFlags,
    'no-demo': bool('Do not deploy the demo application'),
    'control-planes': int(
      'Number of apiservers to run, each with its own member of the store (default 1, or the current number)',
      0,
    ),
    config: string(
      'YAML file with a ClusterConfiguration and an InitConfiguration, for ranges, flags of the daemons and backups (default: the settings of the last run)',
    ),
  },
  needs: ['root'],
  checkArguments: (invocation) => {
    const { flags, changed } = invocation;
    rejectOtherTarget(invocation, 'for a named cluster, use --name');
    if (!changed('name')) {
      if (changed('registry-port')) throw new UsageError('--registry-port can only be used with --name');
      if (changed('nodes')) throw new UsageError('--nodes can only be used with --name');
      return;
    }
    if (flags.home !== '') throw new UsageError('--home and --name cannot be used together');
    if ((givenRuntime(flags) ?? defaultDockerEndpoint) !== defaultDockerEndpoint)
      throw new UsageError('with --name, --container-runtime can only be docker: each node has its own Docker engine');
  },
  run: async ({ flags, changed, out }) => {
    const options = {
      settings: flags.config === '' ? undefined : readUpConfiguration(flags.config),
      network: readNetworkFlags((name) => (changed(name) ? flags[name] : undefined)),
      controlPlanes: changed('control-planes') ? flags['control-planes'] : undefined,
    };
    const runtimeEndpoint = givenRuntime(flags);
    const nodes = changed('nodes') ? flags.nodes : undefined;
    const registryPort = changed('registry-port') ? flags['registry-port'] : undefined;
    if (!changed('name'))
      return up({ ...options, home: flags.home || undefined, runtimeEndpoint, demo: !flags['no-demo'] });
    const { upNamed } = await import('../../life-cycle/named-clusters/up-named.ts');
    out(await upNamed({ ...options, name: flags.name, nodes, registryPort }));
  },
});

import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { typedCommandAsRoot, typedCommandVariable } from '@wherry/bundle/typed-command';
import {
  alignColumns,
  bool,
  CliError,
  type CommandSpec,
  type Invocation,
  withTypedName,
  SilentExit,
  tableLayout,
  UsageError,
} from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { clusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';
import {
  addNode,
  previewNodeRemoval,
  removeNode,
  requireRunning,
  setConnected,
  startNode,
  stopNode,
} from '../../life-cycle/named-clusters/change-nodes.ts';
import {
  listClusters,
  type NodeRecord,
  readCluster,
  unknownCluster,
} from '../../life-cycle/named-clusters/cluster-record.ts';
import { nodeEnvironment } from '../../life-cycle/named-clusters/local-node.ts';
import { lockCluster, NamedCluster } from '../../life-cycle/named-clusters/named-cluster.ts';
import { nameProblems } from '../../life-cycle/named-clusters/plan.ts';
import { defineClusterCommand } from '../needs/define.ts';

type Change = (cluster: NamedCluster, node: NodeRecord) => Promise<string>;

const addCommand = defineClusterCommand({
  name: 'add',
  summary: 'Add a node to a cluster',
  usage: 'CLUSTER [flags]',
  flags: { 'control-plane': bool('Add a control plane instead of a worker') },
  needs: ['named-cluster', 'root'],
  checkArguments: ({ args }) => void onlyArgument(args, 'CLUSTER'),
  run: async ({ args, flags, out }) => {
    const name = onlyArgument(args, 'CLUSTER');
    failOnProblems(nameProblems(name));
    using _lock = await lockCluster(name);
    out(await addNode(openCluster(name), flags['control-plane'] ? 'control-plane' : 'worker'));
  },
});

const removeCommand = defineClusterCommand({
  name: 'remove',
  summary: 'Drain a node, and remove it from its cluster and from this machine',
  usage: 'NODE [flags]',
  description: `Drain a node, and remove it from its cluster and from this machine. A control plane also leaves the store.

A node that is stopped or disconnected is not drained. The data of PersistentVolumes is kept, and its directories are listed.`,
  flags: {
    'delete-volumes': bool('Delete the data of PersistentVolumes as well'),
    'dry-run': bool('Only print what would be deleted and kept'),
  },
  needs: ['named-cluster', 'root'],
  checkArguments: ({ args }) => void onlyArgument(args, 'NODE'),
  run: async (invocation) => {
    const { flags } = invocation;
    const remove = flags['dry-run'] ? previewNodeRemoval : removeNode;
    await changeNode(invocation, (cluster, node) => remove(cluster, node, flags['delete-volumes']));
  },
});

const listCommand = defineClusterCommand({
  name: 'list',
  summary: 'List the nodes of all named clusters, or of one',
  usage: '[CLUSTER]',
  flags: {},
  needs: ['root'],
  run: async ({ args, out }) => {
    const name = args.length === 0 ? undefined : onlyArgument(args, 'CLUSTER');
    failOnProblems(name === undefined ? [] : nameProblems(name));
    const rows = ['NAME\tROLE\tSTATE\tADDRESS\n'];
    for (const cluster of name === undefined ? listClusters().map((one) => new NamedCluster(one)) : [openCluster(name)])
      for (const record of cluster.record.nodes) {
        const node = cluster.node(record);
        const state = `${await node.state()}${record.hasJoined ? '' : ', not joined'}`;
        rows.push(`${node.name}\t${record.role}\t${state}\t${node.address}\n`);
      }
    out(alignColumns(rows.join(''), tableLayout));
  },
});

const execCommand = defineClusterCommand({
  name: 'exec',
  summary: 'Run a command on a node',
  usage: 'NODE -- COMMAND [args...]',
  examples: `# List the containers of a node
wherry node exec dev-2 -- docker ps

# Change a flag of the apiserver
wherry node exec dev-1 -- wherry settings set apiserver.v=4`,
  flags: {},
  needs: ['named-cluster', 'root'],
  checkArguments: ({ args, argsBeforeDash }) => {
    if (argsBeforeDash !== 1 || args.length < 2) throw new UsageError('expected NODE -- COMMAND [args...]');
  },
  run: async ({ args }) => {
    const [name = '', program = '', ...rest] = args;
    const [cluster, record] = findNode(name);
    const { host } = requireRunning(cluster.node(record));
    // This installation need not be on the PATH.
    const command = program === 'wherry' ? wherryCommandLine(clusterPaths(), ...rest) : [program, ...rest];
    const [first = '', ...others] = [...host.enter, ...command];
    // The user types the hints of that command on this machine, where they must lead to the node again.
    const typed = program === 'wherry' ? `${typedCommandAsRoot()} node exec ${name} -- wherry` : undefined;
    const env = { ...nodeEnvironment(), [typedCommandVariable]: typed };
    const { status, signal, error } = spawnSync(first, others, { stdio: 'inherit', env });
    if (error !== undefined) throw error;
    if (status !== 0) throw new SilentExit(status ?? 128 + constants.signals[signal!]);
  },
});

export const nodeCommand: CommandSpec = {
  name: 'node',
  summary: 'Add, remove, stop, start, disconnect and connect the nodes of named clusters',
  usage: 'SUBCOMMAND',
  description: 'Change the nodes of the clusters that "wherry up --name" created on this machine.',
  flags: {},
  subcommands: [
    listCommand,
    addCommand,
    removeCommand,
    simpleCommand('stop', stopNode, {
      summary: 'Turn a node off, and let its pods move to other nodes',
      details: `All its processes are killed, as by a power failure. The node gets the taint node.kubernetes.io/out-of-service, so that
its pods are replaced without the usual delay of five minutes.`,
    }),
    simpleCommand('start', startNode, { summary: 'Turn a node on, and wait until it is ready' }),
    simpleCommand('disconnect', (cluster, node) => setConnected(cluster, node, false), {
      summary: 'Disconnect a node from the network',
      details: 'Its daemons and pods keep running. The cluster has to notice the failure by itself.',
    }),
    simpleCommand('connect', (cluster, node) => setConnected(cluster, node, true), {
      summary: 'Connect a node to the network again',
    }),
    execCommand,
  ],
};

function simpleCommand(
  name: string,
  change: Change,
  { summary, details }: { summary: string; details?: string },
): CommandSpec {
  return defineClusterCommand({
    name,
    summary,
    usage: 'NODE',
    ...(details === undefined ? {} : { description: `${summary}.\n\n${details}` }),
    flags: {},
    needs: ['named-cluster', 'root'],
    checkArguments: ({ args }) => void onlyArgument(args, 'NODE'),
    run: (invocation) => changeNode(invocation, change),
  });
}

async function changeNode({ args, commands, io, out }: Invocation, change: Change): Promise<void> {
  const name = onlyArgument(args, 'NODE');
  using _lock = await lockCluster(findNode(name)[0].record.name);
  // The command that had the lock may have changed the cluster.
  out(withTypedName(await change(...findNode(name)), commands, io));
}

function findNode(name: string): [NamedCluster, NodeRecord] {
  const clusterName = name.replace(/-\d+$/, '');
  const record = nameProblems(clusterName).length === 0 ? readCluster(clusterName) : undefined;
  const node = record?.nodes.find(({ number }) => name === `${clusterName}-${number}`);
  if (record !== undefined && node !== undefined) return [new NamedCluster(record), node];
  throw new CliError(
    `there is no node named ${JSON.stringify(name)} on this machine; "wherry node list" shows the nodes`,
  );
}

function openCluster(name: string): NamedCluster {
  const record = readCluster(name);
  if (record === undefined) throw unknownCluster(name);
  return new NamedCluster(record);
}

function onlyArgument(args: readonly string[], title: string): string {
  if (args.length !== 1) throw new UsageError(`exactly one ${title} is required, got ${args.length}`);
  return args[0]!;
}

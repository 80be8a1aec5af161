import type { CommandEntry, CommandSpec, Io } from '@wherry/command-line';
import { kubectlCommands } from '@wherry/kubectl';
import { diagnosisGroup, explainCommands, simulateEntry, withHistory } from '@wherry/api-commands';

type UngroupedEntry = Omit<CommandEntry, 'group'>;

const localCommands: readonly UngroupedEntry[] = [
  {
    name: 'play',
    summary: 'Start a cluster with simulated nodes and its dashboard, without root or containers',
    load: async () => (await import('./commands/launch/play-command.ts')).playCommand,
  },
  withApi(simulateEntry),
  {
    name: 'lesson',
    summary: 'Open or verify a lesson in Markdown, on a simulated cluster with a simulated shell',
    load: async () => (await import('./commands/launch/lesson-command.ts')).lessonCommand,
  },
  {
    name: 'up',
    summary: 'Start a cluster on this host',
    load: async () => (await import('./commands/set-up/up-command.ts')).upCommand,
  },
  {
    name: 'down',
    summary: 'Stop and remove the cluster that "wherry up" started',
    load: async () => (await import('./commands/set-up/down-command.ts')).downCommand,
  },
  {
    name: 'cluster',
    summary: 'List the clusters that "wherry up --name" created',
    load: async () => (await import('./commands/set-up/cluster-command.ts')).clusterCommand,
  },
  {
    name: 'node',
    summary: 'Add, remove, stop, start, disconnect and connect the nodes of named clusters',
    load: async () => (await import('./commands/set-up/node-command.ts')).nodeCommand,
  },
  {
    name: 'envtest',
    summary: "Print a folder for KUBEBUILDER_ASSETS, so that Go's envtest runs on Wherry",
    load: async () => (await import('./commands/launch/envtest-command.ts')).envtestCommand,
  },
  {
    name: 'check-operator',
    summary: 'Find bugs in an operator by running it with crashes, lost answers and late events',
    load: async () => (await import('./commands/launch/check-operator-command.ts')).checkOperatorCommand,
  },
];

const installationCommands: readonly UngroupedEntry[] = [
  {
    name: 'init',
    summary: 'Create a cluster, with this host as its first control plane',
    load: async () => (await import('./commands/set-up/init-command.ts')).initCommand,
  },
  {
    name: 'join',
    summary: 'Join this host to a cluster, as a worker or as a control plane',
    load: async () => (await import('./commands/set-up/join-command.ts')).joinCommand,
  },
  {
    name: 'hosts',
    summary: 'Install, join and upgrade all hosts of a cluster over SSH, from one file',
    load: async () => (await import('./commands/set-up/hosts-command.ts')).hostsCommand,
  },
  {
    name: 'token',
    summary: 'Manage the bootstrap tokens that hosts use to join the cluster',
    load: async () => (await import('./commands/set-up/token-command.ts')).tokenCommand,
  },
  {
    name: 'upgrade',
    summary: 'Upgrade this host to the installed version: its daemons, their flags, and the add-ons of the cluster',
    load: async () => (await import('./commands/operate/upgrade-command.ts')).upgradeCommand,
  },
  {
    name: 'reset',
    summary: 'Remove this host from its cluster, and undo all changes that init or join made to it',
    load: async () => (await import('./commands/set-up/reset-command.ts')).resetCommand,
  },
];

const administrationCommands: readonly UngroupedEntry[] = [
  {
    name: 'settings',
    summary: 'Show or change the settings of the cluster: flags of the daemons, and backups',
    load: async () => (await import('./commands/operate/settings-command.ts')).settingsCommand,
  },
  {
    name: 'notifications',
    summary: 'Send the problems of the cluster to ntfy, Slack or Discord',
    load: async () => (await import('./commands/operate/notifications-command.ts')).notificationsCommand,
  },
  {
    name: 'addon',
    summary: 'List, enable and disable the add-ons of the cluster',
    load: async () => (await import('./commands/operate/addon-command.ts')).addonCommand,
  },
  {
    name: 'user',
    summary: 'Give out kubeconfigs to people, and revoke them',
    load: async () => (await import('./commands/operate/user-command.ts')).userCommand,
  },
  {
    name: 'certs',
    summary: 'Show and renew the certificates of this host, replace the keys of the cluster, or upload them',
    load: async () => (await import('./commands/operate/certs-command.ts')).certsCommand,
  },
  {
    name: 'image',
    summary: 'Copy images from this host to the nodes without a registry, and list the images of the nodes',
    load: async () => (await import('./commands/operate/image-command.ts')).imageCommand,
  },
  {
    name: 'registries',
    summary: 'Configure this host with the mirrors, logins and TLS settings in registries.yaml',
    load: async () => (await import('./commands/operate/registries-command.ts')).registriesCommand,
  },
  {
    name: 'volume',
    summary: 'Manage the data of persistent volumes',
    load: async () => (await import('./commands/volume/volume-command.ts')).volumeCommand,
  },
  {
    name: 'backup',
    summary: 'Save the store, the keys and the settings of the cluster to one private file',
    load: async () => (await import('./commands/operate/backup-command.ts')).backupCommand,
  },
  {
    name: 'restore',
    summary: 'Restore a backup on this empty host, or in place on a control plane',
    load: async () => (await import('./commands/operate/restore-command.ts')).restoreCommand,
  },
  {
    name: 'recover',
    summary: 'Make this control plane a cluster again after the loss of the others, or copy the store from one of them',
    load: async () => (await import('./commands/operate/recover-command.ts')).recoverCommand,
  },
  {
    name: 'etcd',
    summary: 'Manage the data store of the cluster (etcd): members, backups and alarms',
    load: async () => (await import('./commands/etcd/etcd-command.ts')).etcdCommand,
  },
  {
    name: 'move',
    summary: 'Make the daemons of this host use its new IP address',
    load: async () => (await import('./commands/operate/move-command.ts')).moveCommand,
  },
  {
    name: 'maintain',
    summary: 'Renew the certificates of this host that are due, and follow a new address',
    load: async () => (await import('./commands/operate/maintain-command.ts')).maintainCommand,
  },
  {
    name: 'stop',
    summary: 'Stop the daemons of this host',
    load: async () => (await import('./commands/operate/stop-command.ts')).stopCommand,
  },
  {
    name: 'restart',
    summary: 'Restart the daemons of this host',
    load: async () => (await import('./commands/operate/restart-command.ts')).restartCommand,
  },
  {
    name: 'supervise',
    summary: 'Run the daemons of this host and restart them when they fail, on hosts without systemd',
    load: async () => (await import('./commands/operate/supervise-command.ts')).superviseCommand,
  },
];

const diagnosisCommands: readonly UngroupedEntry[] = [
  {
    name: 'status',
    summary: 'Show the health of the cluster: daemons, apiservers, store members, leaders and nodes',
    load: async () => (await import('./commands/inspect/status-command.ts')).statusCommand,
  },
  {
    name: 'doctor',
    summary: 'Check this host for problems, and suggest how to fix them',
    load: async () => (await import('./commands/inspect/doctor-command.ts')).doctorCommand,
  },
  {
    name: 'dashboard',
    summary: 'Open the dashboard of the cluster in a web browser',
    load: async () => (await import('./commands/launch/dashboard-command.ts')).dashboardCommand,
  },
  ...explainCommands.map(withApi),
  {
    name: 'rehearse',
    summary: 'Show what a lost node, a drain or a manifest would do, on a simulated copy of the cluster',
    load: async () => (await import('./commands/rehearse/rehearse-command.ts')).rehearseCommand,
  },
];

/** Wherry's own commands, which kubectl does not have. */
export const clusterCommands: readonly CommandEntry[] = [
  ...inGroup('Local Cluster and Testing Commands', localCommands),
  ...inGroup('Installation Commands', installationCommands),
  ...inGroup('Administration Commands', administrationCommands),
  ...inGroup(diagnosisGroup, diagnosisCommands),
];

/** All commands of the program, in the order of its help. */
export const wherryCommands: readonly CommandEntry[] = [
  ...clusterCommands,
  ...withHistory(kubectlCommands).map(withVolumeMoves),
];

function inGroup(group: string, entries: readonly UngroupedEntry[]): CommandEntry[] {
  return entries.map((entry) => ({ ...entry, group, defaultKubeconfig }));
}

/** The playground has these commands too, so they do not declare their need themselves. */
function withApi(entry: CommandEntry): CommandEntry {
  const load = async (): Promise<CommandSpec> =>
    (await import('./commands/needs/define.ts')).withNeedsOfAll(await entry.load(), ['api']);
  return { ...entry, load };
}

function withVolumeMoves(entry: CommandEntry): CommandEntry {
  if (entry.name !== 'drain') return entry;
  return { ...entry, load: async () => (await import('./commands/volume/drain-command.ts')).drainCommand };
}

async function defaultKubeconfig(env: Io['env']): Promise<string> {
  return (await import('./host/kubeconfigs/default-kubeconfig.ts')).defaultKubeconfig(env);
}

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { keyOf } from '@wherry/client';
import { bool, type CommandSpec, duration, type Invocation, readInput, string, UsageError } from '@wherry/command-line';
import { Progress } from '../../host/progress.ts';
import { applyPlan, preparePlan } from '../../life-cycle/remote-hosts/apply.ts';
import { changedNames } from '../../life-cycle/remote-hosts/host-settings.ts';
import { credentialsIn, type HostsFile, parseHostsFile } from '../../life-cycle/remote-hosts/hosts-file.ts';
import type { Plan } from '../../life-cycle/remote-hosts/plan.ts';
import { prepareReboot, type Reboot } from '../../life-cycle/remote-hosts/reboot/prepare-reboot.ts';
import { rebootHosts } from '../../life-cycle/remote-hosts/reboot/reboot-hosts.ts';
import { prepareRemoval, removalWarnings, removeHost } from '../../life-cycle/remote-hosts/remove-host.ts';
import type { SshAccess } from '../../life-cycle/remote-hosts/ssh.ts';
import { requireArguments, noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { confirm, printableLine, printTable } from '../output.ts';
import { sudoPasswordFrom } from './sudo-password.ts';

const maxWaitMs = 24 * 3_600_000;

const sharedFlags = {
  filename: string('File with a HostList, and optionally a ClusterConfiguration', '', { short: 'f' }),
  'dry-run': bool('Only read the state of the hosts, and show the plan'),
  'ssh-config': string('Configuration file for ssh, instead of ~/.ssh/config'),
  'sudo-password-stdin': bool('Read the password for sudo from standard input, instead of asking for it'),
  'drain-timeout': duration('Time limit for draining one node', 300_000),
};

const applyCommand = defineClusterCommand({
  name: 'apply',
  summary: 'Create, extend or upgrade the cluster that a file describes',
  usage: '-f FILE [flags]',
  description: `Install Wherry on the hosts in a file, create the cluster, join new hosts, upgrade the others, and write the kubeconfig.

The command uses your ssh with its configuration and host keys. It needs root or sudo, and asks once if sudo needs a
password. If a host is unreachable or belongs to another cluster, nothing is changed. It is safe to run the command again
if it was interrupted.

An upgrade takes a backup, and goes host by host, control planes first. It stops at the first host that fails, and takes
that host back to its version if the formats of the data allow it. No host is ever reset.`,
  examples: `# Show the plan, and then apply it
wherry hosts apply -f hosts.yaml --dry-run
wherry hosts apply -f hosts.yaml

# Move the pods off each node before its upgrade
wherry hosts apply -f hosts.yaml --drain`,
  flags: {
    ...sharedFlags,
    drain: bool(
      'Drain each node before its upgrade, and uncordon it afterwards; this deletes the data of emptyDir volumes',
    ),
    'install-missing': bool('Install missing programs and the container runtime on new hosts, from their distribution'),
    'update-settings': bool("Apply the hosts' settings and registries in the file also to hosts that have joined"),
  },
  needs: [],
  checkArguments: noArguments,
  run: async (invocation) => {
    const { flags, out, err } = invocation;
    if (invocation.changed('drain-timeout') && !flags.drain) throw new UsageError('--drain-timeout requires --drain');
    const { file, access } = await readSharedFlags(invocation);
    const plan = await preparePlan(file, access, {
      drainTimeoutMs: flags.drain ? flags['drain-timeout'] : undefined,
      installMissing: flags['install-missing'],
      updateSettings: flags['update-settings'],
    });
    printPlan(plan, out);
    for (const warning of plan.warnings) err(`Warning: ${printableLine(warning)}\n`);
    if (!flags['dry-run']) out(await applyPlan(file, plan));
  },
});

const rebootCommand = defineClusterCommand({
  name: 'reboot',
  summary: 'Drain and reboot the hosts of a cluster, one at a time',
  usage: '[NAME...] -f FILE [flags]',
  description: `Drain a host, reboot it, and wait until its node, its member of the store and its pods are ready. Then go on with the next.

NAME is the name of a node, or the field "ssh" of a host. The default is all hosts in the file. The drain deletes the data
of emptyDir volumes. The command first lists the pods that no other node can run.

The command refuses if a pod has no controller, or if the store would lose a majority that it could keep. It stops at the
first host that does not return. If you run it again within three days, it skips the hosts that are done.`,
  examples: `# Show the plan, and then reboot all hosts
wherry hosts reboot -f hosts.yaml --dry-run
wherry hosts reboot -f hosts.yaml

# Reboot only the hosts whose updates ask for it
wherry hosts reboot -f hosts.yaml --if-required`,
  flags: {
    ...sharedFlags,
    'drain-timeout': duration('Time limit for draining one node, and for its pods to be ready again', 300_000),
    'if-required': bool(
      'Reboot only hosts that have /run/reboot-required, or on which "needs-restarting -r" asks for it',
    ),
    'return-timeout': duration('Time limit for one host to shut down, boot and have a ready node', 900_000),
  },
  needs: [],
  run: async (invocation) => {
    const { args, flags, out, err } = invocation;
    checkTimeout('--return-timeout', flags['return-timeout']);
    const limits = { drainTimeoutMs: flags['drain-timeout'], returnTimeoutMs: flags['return-timeout'] };
    const { file, access } = await readSharedFlags(invocation);
    const reboot = await prepareReboot(file, access, { names: args, ifRequired: flags['if-required'] });
    printRebootPlan(reboot, out);
    for (const warning of reboot.warnings) err(`Warning: ${printableLine(warning)}\n`);
    if (!flags['dry-run']) out(await rebootHosts(reboot, limits));
  },
});

const removeCommand = defineClusterCommand({
  name: 'remove',
  summary: 'Drain a host, reset it, and remove it from its cluster',
  usage: 'NAME -f FILE [flags]',
  description: `Drain a host, run "wherry reset" on it, and delete its Node. A control plane also leaves the store.

NAME is the name of the node, or the field "ssh" of the host. A host that is dead is removed without a drain and a reset.

The command refuses if the store would lose its majority, or if the host has the only copy of a PersistentVolume. The data
of PersistentVolumes stays on the disk of the host. It is safe to run the command again if it was interrupted.`,
  examples: `# Check whether a host can leave, and then remove it
wherry hosts remove host3 -f hosts.yaml --dry-run
wherry hosts remove host3 -f hosts.yaml`,
  flags: {
    ...sharedFlags,
    'abandon-volumes': bool('Remove the host even if it has the only copy of PersistentVolumes'),
    yes: bool('Do not ask for confirmation', false, { short: 'y' }),
  },
  needs: [],
  run: async (invocation) => {
    const [name] = requireArguments(invocation, ['NAME']);
    if (name === '') throw new UsageError('NAME is empty');
    const { flags, io, out, err } = invocation;
    const options = { abandonVolumes: flags['abandon-volumes'], drainTimeoutMs: flags['drain-timeout'] };
    const { file, access } = await readSharedFlags(invocation);
    const removal = await prepareRemoval(file, access, name, options);
    const node = printableLine(removal.facts.nodeName);
    for (const warning of removalWarnings(removal)) err(`Warning: ${printableLine(warning)}\n`);
    if (flags['dry-run']) return out(`${node} can be removed.\n`);
    const question = `This removes ${node} and its pods from the cluster. Continue?`;
    if (!flags.yes) await confirm(io, 'removal', question, 'use --yes to remove the host');
    out(await removeHost(file, removal, options));
  },
});

export const hostsCommand: CommandSpec = {
  name: 'hosts',
  summary: 'Install, join and upgrade all hosts of a cluster over SSH, from one file',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [applyCommand, rebootCommand, removeCommand],
};

async function readSharedFlags({
  flags,
  io,
  session,
}: Pick<Invocation<typeof sharedFlags>, 'flags' | 'io' | 'session'>): Promise<{ file: HostsFile; access: SshAccess }> {
  if (flags.filename === '') throw new UsageError('-f is required');
  if (session.flags.kubeconfig)
    throw new UsageError('--kubeconfig does not apply; set the field "kubeconfig" in the file');
  if (flags.filename === '-' && flags['sudo-password-stdin'])
    throw new UsageError('the file and the password cannot both come from standard input');
  checkTimeout('--drain-timeout', flags['drain-timeout']);
  const file = parseHostsFile(await readInput(flags.filename, io), resolve(io.cwd, flags.filename));
  const secrets = credentialsIn(file);
  if (flags.filename !== '-' && secrets !== undefined) warnIfReadable(resolve(io.cwd, flags.filename), secrets);
  const sudoPassword = await sudoPasswordFrom(io, flags['sudo-password-stdin']);
  return { file, access: { sshConfig: flags['ssh-config'] || undefined, sudoPassword } };
}

function checkTimeout(flag: string, timeoutMs: number): void {
  if (timeoutMs < 1_000 || timeoutMs > maxWaitMs) throw new UsageError(`${flag} must be between 1s and 24h`);
}

function warnIfReadable(path: string, secrets: string): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (process.platform === 'win32' || !stats?.isFile() || (stats.mode & 0o044) === 0) return;
  new Progress().warn(`${path} contains ${secrets}, and other users can read it; change its mode to 600`);
}

function printPlan({ hosts }: Plan, out: (text: string) => void): void {
  const rows = hosts.map(({ ssh, nodeName, role, action, previous, tarball, changes }) => {
    const from = action === 'upgrade' ? `${previous} -> ` : '';
    return [
      ssh,
      nodeName,
      role,
      action,
      from + tarball.version,
      tarball.arch,
      changedNames(changes).join(',') || '<none>',
    ];
  });
  const columns = ['HOST', 'NODE', 'ROLE', 'ACTION', 'VERSION', 'ARCH', 'NEW SETTINGS'];
  printTable({ flags: { output: '' }, out }, { columns, rows, json: rows });
}

function printRebootPlan({ hosts, waiting }: Reboot, out: (text: string) => void): void {
  const print = (columns: string[], rows: string[][]): void =>
    printTable({ flags: { output: '' }, out }, { columns, rows, json: rows });
  print(
    ['HOST', 'NODE', 'ACTION', 'REASON'],
    hosts.map(({ ssh, nodeName, action, reason }) => [ssh, nodeName, action, reason]),
  );
  if (waiting.length === 0) return;
  out('\nThese pods must wait for their node:\n');
  print(
    ['NODE', 'POD', 'REASON'],
    waiting.map(({ nodeName, pod, reason }) => [nodeName, keyOf(pod), reason]),
  );
}

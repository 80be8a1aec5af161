import { resolve } from 'node:path';
import { bool, type CommandSpec, defineCommand, readInput, string, UsageError } from '@wherry/command-line';
import { withPlainErrors } from '../../checks/host-checks.ts';
import { applyPlan, preparePlan } from '../../life-cycle/remote-hosts/apply.ts';
import { parseHostsFile } from '../../life-cycle/remote-hosts/hosts-file.ts';
import { requireArguments } from '../flags.ts';
import { printableLine, printTable } from '../output.ts';

const applyCommand = defineCommand({
  name: 'apply',
  summary: 'Create, extend or upgrade the cluster that a file describes',
  usage: '-f FILE [flags]',
  description: `Install Wherry on the hosts in a file, create the cluster, join new hosts, upgrade the others, and write the kubeconfig.

The command uses your ssh with its configuration and host keys. It needs root or sudo without a password. If a host is
unreachable or belongs to another cluster, nothing is changed. It is safe to run the command again if it was interrupted.

An upgrade takes a backup, and goes host by host, control planes first. It stops at the first host that fails, and takes
that host back to its version if the formats of the data allow it. No host is ever reset.`,
  examples: `# Show the plan, and then apply it
wherry hosts apply -f hosts.yaml --dry-run
wherry hosts apply -f hosts.yaml`,
  flags: {
    filename: string('File with a HostList, and optionally a ClusterConfiguration', '', { short: 'f' }),
    'dry-run': bool('Only read the state of the hosts, and show the plan'),
    'ssh-config': string('Configuration file for ssh, instead of ~/.ssh/config'),
  },
  run: async (invocation) => {
    requireArguments(invocation, []);
    const { flags, io, out, err } = invocation;
    if (flags.filename === '') throw new UsageError('-f is required');
    if (invocation.session.flags.kubeconfig)
      throw new UsageError('--kubeconfig does not apply; set the field "kubeconfig" in the file');
    await withPlainErrors(async () => {
      const file = parseHostsFile(await readInput(flags.filename, io), resolve(io.cwd, flags.filename));
      const plan = await preparePlan(file, flags['ssh-config'] || undefined);
      const rows = plan.hosts.map(({ ssh, nodeName, role, action, previous, tarball }) => {
        const from = action === 'upgrade' ? `${previous} -> ` : '';
        return [ssh, nodeName, role, action, from + tarball.version];
      });
      printTable(
        { flags: { output: '' }, out },
        { columns: ['HOST', 'NODE', 'ROLE', 'ACTION', 'VERSION'], rows, json: rows },
      );
      for (const warning of plan.warnings) err(`Warning: ${printableLine(warning)}\n`);
      if (!flags['dry-run']) out(await applyPlan(file, plan));
    });
  },
});

export const hostsCommand: CommandSpec = {
  name: 'hosts',
  summary: 'Install, join and upgrade all hosts of a cluster over SSH, from one file',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [applyCommand],
};

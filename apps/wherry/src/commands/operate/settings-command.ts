import { spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { programPath } from '@wherry/bundle/program-path';
import { CliError, type CommandSpec, openEditor, readInput, string, UsageError } from '@wherry/command-line';
import {
  isSameSettings,
  setSettings,
  unsetSettings,
  parseSettings,
  formatSettings,
  settingNames,
} from '../../config/change-settings.ts';
import { daemonNames } from '../../config/extra-args.ts';
import type { Host } from '../../config/host.ts';
import type { Settings } from '../../config/settings.ts';
import { clusterPaths } from '../../host/paths.ts';
import { applySettings, hasOutdatedSettings } from '../../life-cycle/settings/apply-settings.ts';
import { openSettingsTarget } from '../../life-cycle/settings/host-target.ts';
import { noArguments } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';

const flags = { home: string('Directory of the cluster, if "up", "init" or "join" was run with --home') };

/** Reads the settings, changes them, and applies the result to this host. */
async function change(
  home: string,
  out: (text: string) => void,
  edit: (current: Settings, host: Host) => Settings | undefined | Promise<Settings | undefined>,
): Promise<void> {
  const target = openSettingsTarget(clusterPaths(home || undefined));
  const current = await target.read();
  const changed = await edit(current, target.host);
  if (changed !== undefined) out(await applySettings(target, current, changed));
}

const setCommand = defineClusterCommand({
  name: 'set',
  summary: 'Set flags of the daemons, or the schedule of backups',
  usage: 'NAME=VALUE... [flags]',
  examples: `# Accept users of an OpenID Connect provider
wherry settings set apiserver.oidc-issuer-url=https://login.example.com apiserver.oidc-client-id=kubernetes

# Label the node of this host
wherry settings set kubelet.node-labels=disk=ssd,rack=r1

# Back up the store every 12 hours, and keep 10 backups
wherry settings set backup.interval=12h backup.retention=10`,
  flags,
  needs: ['host', 'root'],
  checkArguments: ({ args }) => {
    if (args.length === 0) throw new UsageError('no setting was given');
  },
  run: ({ flags: { home }, args, out }) => {
    return change(home, out, (current, { role }) => setSettings(current, args, role));
  },
});

const unsetCommand = defineClusterCommand({
  name: 'unset',
  summary: 'Remove settings, so that the defaults apply again',
  usage: 'NAME... [flags]',
  flags,
  needs: ['host', 'root'],
  checkArguments: ({ args }) => {
    if (args.length === 0) throw new UsageError('no setting was given');
  },
  run: ({ flags: { home }, args, out }) => {
    return change(home, out, (current, { role }) => unsetSettings(current, args, role));
  },
});

const addNameCommand = defineClusterCommand({
  name: 'add-api-name',
  summary: "Add DNS names or IP addresses to the API's certificate",
  usage: 'NAME... [flags]',
  flags,
  needs: ['host', 'root'],
  checkArguments: ({ args }) => {
    if (args.length === 0) throw new UsageError('no name was given');
  },
  run: ({ flags: { home }, args, out }) => {
    return change(home, out, ({ cluster, ...others }) => {
      const certSANs = [...new Set([...(cluster.apiServer?.certSANs ?? []), ...args])];
      return { ...others, cluster: { ...cluster, apiServer: { ...cluster.apiServer, certSANs } } };
    });
  },
});

const editCommand = defineClusterCommand({
  name: 'edit',
  summary: 'Edit the settings in the editor specified by KUBE_EDITOR or EDITOR',
  usage: '[flags]',
  flags,
  needs: ['host', 'root'],
  checkArguments: noArguments,
  run: ({ flags: { home }, out, io }) =>
    change(home, out, async (current) => {
      const folder = await mkdtemp(join(tmpdir(), 'wherry-settings-'));
      const file = join(folder, 'settings.yaml');
      try {
        await writeFile(file, formatSettings(current), { mode: 0o600 });
        await openEditor(io, file);
        const edited = parseSettings(await readInput(file, io), file, current);
        if (!isSameSettings(edited, current)) return edited;
        out('Edit cancelled, no changes made.\n');
        return undefined;
      } finally {
        await rm(folder, { recursive: true, force: true });
      }
    }),
});

const applyCommand = defineClusterCommand({
  name: 'apply',
  summary: 'Apply the settings of the cluster, or those in a file, to this host',
  usage: '[-f FILE] [flags]',
  description: `Apply the settings of the cluster to this host. Run it on the other hosts after a change of the cluster's settings.

With -f, the settings in the file replace those of the cluster first.`,
  flags: {
    ...flags,
    filename: string('File with a ClusterConfiguration and an InitConfiguration', '', { short: 'f' }),
  },
  needs: ['host', 'root'],
  checkArguments: noArguments,
  run: ({ flags: { home, filename }, out, io }) => {
    return change(home, out, async (current) =>
      filename === '' ? current : parseSettings(await readInput(filename, io), filename, current),
    );
  },
});

const flagsCommand = defineClusterCommand({
  name: 'flags',
  summary: 'List the flags of a daemon',
  usage: `(${daemonNames.join(' | ')})`,
  flags: {},
  needs: [],
  argumentChoices: daemonNames,
  run: async ({ args }) => {
    const daemon = daemonNames.find((name) => name === args[0]);
    if (daemon === undefined || args.length > 1) throw new UsageError(`expected one of ${daemonNames.join(', ')}`);
    const child = spawn(process.execPath, [programPath(daemon), '--help'], { stdio: 'inherit' });
    const code = await new Promise<number | null>((done, fail) => {
      child.once('error', fail);
      child.once('close', done);
    });
    if (code !== 0) throw new CliError(`${daemon} --help failed`);
  },
});

export const settingsCommand: CommandSpec = defineClusterCommand({
  name: 'settings',
  summary: 'Show or change the settings of the cluster: flags of the daemons, and backups',
  usage: '[SUBCOMMAND] [flags]',
  description: `Show the settings of the cluster and of this host, or change them.

The flag of a daemon has the name DAEMON.FLAG, such as apiserver.oidc-issuer-url. The store has the name etcd.

  Daemons:             ${settingNames.daemons.join(', ')}
  Other settings:      ${settingNames.others.join(', ')}
  Only for this host:  ${settingNames.ofHost.join(', ')}

A change restarts only the daemons of this host that it concerns, one at a time. If a daemon does not become healthy,
the old settings are restored. After a change for the whole cluster, run "wherry settings apply" on the other hosts.
New hosts get the settings when they join.`,
  flags,
  subcommands: [setCommand, unsetCommand, addNameCommand, editCommand, applyCommand, flagsCommand],
  needs: ['host', 'root'],
  checkArguments: ({ args }) => {
    if (args.length > 0) throw new UsageError(`unknown command ${JSON.stringify(args[0])}`);
  },
  run: async ({ flags: { home }, out, err }) => {
    const target = openSettingsTarget(clusterPaths(home || undefined));
    const settings = await target.read();
    out(formatSettings(settings));
    if (hasOutdatedSettings(target, settings))
      err('This host runs with other settings. Run "wherry settings apply" to apply these.\n');
  },
});

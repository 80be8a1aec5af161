import { typedCommandAsRoot } from '@wherry/bundle/typed-command';
import { type CommandSpec, type Invocation, type Io, readInput, string } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { formatOf, notificationProblems, type NotificationSettings } from '../../config/notification-settings.ts';
import { parseYamlDocuments } from '../../config/yaml-documents.ts';
import { type ClusterPaths, clusterPaths, commandFor } from '../../host/paths.ts';
import { changeNotifications, checkAndNotify, testNotifications } from '../../life-cycle/notifications/notify.ts';
import { homeFlag } from '../flags.ts';
import { defineClusterCommand } from '../needs/define.ts';
import { askForSecret } from '../output.ts';

const onThisHost = {
  needs: ['host', 'root'],
  checkArguments: ({ args }: Pick<Invocation, 'args'>): void => {
    // The error must not repeat a URL.
    if (args.length > 0)
      failOnProblems(['the command takes no arguments, because other users of the host could see a URL there']);
  },
} as const;

const enableCommand = defineClusterCommand({
  name: 'enable',
  summary: 'Set the URL that gets the messages of this host, and start the checks',
  usage: '[-f FILE] [flags]',
  description: `Set the URL that gets the messages of this host, and start the checks. Run it on every host.

The URL is a credential, so it is no argument. The command asks for it, or reads it from a file or standard input. In place
of the URL, the input can be YAML with the fields url, format, heartbeatUrl, excludedNamespaces, interval and delay.
It replaces all earlier settings.`,
  examples: `# Ask for the URL
sudo wherry notifications enable

# Read the settings from a file
sudo wherry notifications enable -f notifications.yaml`,
  flags: { ...homeFlag, filename: string('File with the URL or the settings', '-', { short: 'f' }) },
  ...onThisHost,
  run: async (invocation) => {
    const paths = pathsOf(invocation);
    const settings = await readSettings(invocation.flags.filename, invocation.io);
    await changeNotifications(paths, settings);
    const test = commandFor(paths, 'notifications test', typedCommandAsRoot());
    invocation.out(`This host sends notifications to ${formatOf(settings)}. To try them, run: ${test}\n`);
  },
});

const disableCommand = defineClusterCommand({
  name: 'disable',
  summary: 'End the checks of this host, and delete its URLs',
  usage: '[flags]',
  flags: homeFlag,
  ...onThisHost,
  run: async (invocation) => {
    const paths = pathsOf(invocation);
    await changeNotifications(paths, undefined);
    invocation.out('This host sends no notifications.\n');
  },
});

const testCommand = defineClusterCommand({
  name: 'test',
  summary: 'Send a test message, and call the heartbeat URL',
  usage: '[flags]',
  flags: homeFlag,
  ...onThisHost,
  run: (invocation) => testNotifications(pathsOf(invocation), invocation.io, invocation.out),
});

const checkCommand = defineClusterCommand({
  name: 'check',
  summary: 'Look for problems once, and send the messages that are due; each host runs this by itself',
  usage: '[flags]',
  flags: homeFlag,
  ...onThisHost,
  run: (invocation) => checkAndNotify(pathsOf(invocation), invocation.io, invocation.out),
});

export const notificationsCommand: CommandSpec = {
  name: 'notifications',
  summary: 'Send the problems of the cluster to ntfy, Slack or Discord',
  usage: 'SUBCOMMAND',
  flags: {},
  subcommands: [enableCommand, disableCommand, testCommand, checkCommand],
};

function pathsOf({ flags }: Pick<Invocation<typeof homeFlag>, 'flags'>): ClusterPaths {
  return clusterPaths(flags.home || undefined);
}

async function readSettings(filename: string, io: Io): Promise<NotificationSettings> {
  const isAsked = filename === '-' && io.stdin.isTTY === true;
  const text = await (isAsked ? askForSecret(io, 'URL of ntfy, Slack or Discord: ') : readInput(filename, io));
  const [value = '', ...others] = parseYamlDocuments(text);
  const settings = typeof value === 'string' ? { url: value } : value;
  failOnProblems(others.length > 0 ? ['the input has more than one document'] : notificationProblems(settings));
  return settings as NotificationSettings;
}

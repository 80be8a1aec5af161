import { type CommandSpec, type Flag, type Flags, globalFlags } from '@wherry/command-line';
import { commonFlags, flagDefaultText, flagName, type FlagTable } from '@wherry/daemon';
import { certificateFlags } from '../../apps/ingress-certificates/src/flags.ts';
import { autoscalerFlags } from '../../apps/vertical-pod-autoscaler/src/flags.ts';
import { wherryCommands } from '../../apps/wherry/src/command-list.ts';
import { escapeMarkdown, type FlagRow, flagTable, SharedFlags } from './flag-tables.ts';
import { daemons } from './released/daemons.ts';

const generated =
  'This page is generated from the code. `npx vitest run --project integration reference -u` updates it.';

const ownDefaults = 'A value after the name, as in `--flag=value`, replaces the default shown here.';

const minSharingCommands = 3;
const minSharingDaemons = 2;
const flagSets = {
  File: ['filename', 'kustomize', 'recursive'],
  Output: ['allow-missing-template-keys', 'output', 'show-managed-fields', 'template'],
  Creation: ['dry-run', 'field-manager', 'save-config', 'validate'],
  etcd: ['cacert', 'cert', 'command-timeout', 'endpoints', 'key'],
};

/** Returns the text of docs/commands.md. */
export async function commandReference(): Promise<string> {
  const commands = await Promise.all(
    wherryCommands.map(async (entry) => ({ group: entry.group, spec: await entry.load() })),
  );
  const rows = commands.flatMap(({ spec }) => rowsWithSubcommands(spec));
  const shared = new SharedFlags(rows, minSharingCommands, flagSets);
  const sections = [...Map.groupBy(commands, ({ group }) => group)].flatMap(([group, entries]) => [
    `## ${group}`,
    ...entries.flatMap(({ spec }) => describeCommand(spec, 'wherry', shared)),
  ]);
  return page([
    '# Commands of wherry',
    "The first four groups have Wherry's own commands, and the others have those of kubectl. The [flags of all commands](#flags-of-all-commands) are at the end.",
    `\`wherry COMMAND --help\` also has examples. ${generated}`,
    ...sections,
    '## Flags of all commands',
    flagTable(rowsOf(globalFlags)),
    '## Shared flags',
    `Each command names the shared flags that it has. ${ownDefaults}`,
    ...shared.describeShared(),
  ]);
}

/** Returns the text of docs/daemon-flags.md. */
export function daemonReference(): string {
  const tables: Record<string, FlagTable> = {
    ...Object.fromEntries(Object.entries(daemons).map(([name, { present }]) => [name, present])),
    'vertical-pod-autoscaler': autoscalerFlags,
    'ingress-certificates': certificateFlags,
  };
  const shared = new SharedFlags(Object.values(tables).flatMap(rowsOfDaemon), minSharingDaemons);
  return page([
    '# Flags of the daemons',
    `The defaults are those of the programs. \`wherry\` passes other values for some flags, and [settings.md](settings.md) shows how to change them. ${generated}`,
    '## All daemons',
    flagTable(rowsOfDaemon(commonFlags)),
    '## Shared flags',
    `Each daemon names the shared flags that it has. ${ownDefaults}`,
    ...shared.describeShared(),
    ...Object.entries(tables).flatMap(([name, flags]) => [`## ${name}`, ...shared.describe(rowsOfDaemon(flags))]),
  ]);
}

function describeCommand(spec: CommandSpec, parent: string, shared: SharedFlags): string[] {
  const path = `${parent} ${spec.name}`;
  const aliases = spec.aliases?.length ? ` Aliases: ${spec.aliases.join(', ')}.` : '';
  // Without arguments, the usage would repeat the heading.
  const usage =
    spec.run === undefined || ['', '[flags]'].includes(spec.usage) ? '' : ` Usage: \`${path} ${spec.usage}\``;
  return [
    `### ${path}`,
    `${escapeMarkdown(spec.summary).replace(/\.?$/, '.')}${aliases}${usage}`,
    ...shared.describe(rowsOf(spec.flags)),
    ...(spec.subcommands ?? []).flatMap((subcommand) => describeCommand(subcommand, path, shared)),
  ];
}

function rowsWithSubcommands({ flags, subcommands = [] }: CommandSpec): FlagRow[] {
  return [...rowsOf(flags), ...subcommands.flatMap(rowsWithSubcommands)];
}

function rowsOf(flags: Flags): FlagRow[] {
  const shown = Object.entries(flags).filter(([, { hidden }]) => hidden !== true);
  return shown.map(([name, flag]) => ({ name, short: flag.short, initial: defaultOf(flag), help: flag.help }));
}

function rowsOfDaemon(flags: FlagTable): FlagRow[] {
  return Object.entries(flags).map(([key, flag]) => ({
    name: flagName(key, flag),
    initial: flagDefaultText(flag),
    help: flag.description,
  }));
}

function defaultOf({ kind, initial }: Flag<unknown>): string {
  if (initial === false) return '';
  return kind === 'duration' ? `${Number(initial) / 1000}s` : String(initial);
}

function page(parts: readonly string[]): string {
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

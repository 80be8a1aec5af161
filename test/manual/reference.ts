import { type CommandSpec, type Flag, type Flags, globalFlags } from '@wherry/command-line';
import { commonFlags, flagDefaultText, flagName, type FlagTable } from '@wherry/daemon';
import { cloudFlags } from '../../apps/cloud-controller-manager/src/flags.ts';
import { dashboardFlags } from '../../apps/dashboard/src/flags.ts';
import { certificateFlags } from '../../apps/ingress-certificates/src/flags.ts';
import { metricsFlags } from '../../apps/metrics-server/src/flags.ts';
import { autoscalerFlags } from '../../apps/vertical-pod-autoscaler/src/flags.ts';
import { wherryCommands } from '../../apps/wherry/src/command-list.ts';
import { daemons } from './released/daemons.ts';

const generated =
  'This page is generated from the code. `npx vitest run --project integration reference -u` updates it.';

/** A flag is described only once if at least this many commands have it, with the same default and help. */
const minSharingCommands = 10;

type Row = readonly [name: string, initial: string, help: string];

/** Returns the text of docs/commands.md. */
export async function commandReference(): Promise<string> {
  const commands = await Promise.all(
    wherryCommands.map(async (entry) => ({ group: entry.group, spec: await entry.load() })),
  );
  const shared = sharedRows(commands.map(({ spec }) => spec));
  const parts = ['# Commands of wherry', `\`wherry COMMAND --help\` also has examples. ${generated}`];
  parts.push('## Flags of all commands', table(rowsOf(globalFlags)));
  parts.push('## Shared flags', 'Each command names those that it has.', table(shared));
  for (const [group, entries] of Map.groupBy(commands, (entry) => entry.group))
    parts.push(`## ${group}`, ...entries.flatMap(({ spec }) => describeCommand(spec, 'wherry', shared)));
  return page(parts);
}

/** Returns the text of docs/daemon-flags.md. */
export function daemonReference(): string {
  const tables: Record<string, FlagTable> = {
    'All daemons': commonFlags,
    ...Object.fromEntries(Object.entries(daemons).map(([name, { present }]) => [name, present])),
    'cloud-controller-manager': cloudFlags,
    'metrics-server': metricsFlags,
    'vertical-pod-autoscaler': autoscalerFlags,
    'ingress-certificates': certificateFlags,
    dashboard: dashboardFlags,
  };
  const introduction = `The defaults are those of the programs. \`wherry\` passes other values for some flags, and [settings.md](settings.md) shows how to change them. ${generated}`;
  const sections = Object.entries(tables).flatMap(([name, flags]) => [
    `## ${name}`,
    table(Object.entries(flags).map(([key, flag]) => [flagName(key, flag), flagDefaultText(flag), flag.description])),
  ]);
  return page(['# Flags of the daemons', introduction, ...sections]);
}

/** Returns the frequent flags. Of several with one name, only the most frequent is shared. */
function sharedRows(specs: readonly CommandSpec[]): Row[] {
  const allRows = (spec: CommandSpec): Row[] => [...rowsOf(spec.flags), ...(spec.subcommands ?? []).flatMap(allRows)];
  const frequent = [...Map.groupBy(specs.flatMap(allRows), String).values()]
    .filter((uses) => uses.length >= minSharingCommands)
    .toSorted((a, b) => a.length - b.length);
  return [...new Map(frequent.flat().map((row) => [row[0], row])).values()];
}

function describeCommand(spec: CommandSpec, parent: string, shared: readonly Row[]): string[] {
  const path = `${parent} ${spec.name}`;
  const aliases = spec.aliases?.length ? ` Aliases: ${spec.aliases.join(', ')}.` : '';
  const usage = spec.run === undefined ? '' : ` Usage: \`${`${path} ${spec.usage}`.trim()}\``;
  const isShared = (row: Row): boolean => shared.some((other) => String(other) === String(row));
  const rows = rowsOf(spec.flags);
  const names = rows.filter(isShared).map(([name]) => `\`--${name}\``);
  const alsoTakes = names.length === 0 ? '' : `. [Shared flags](#shared-flags): ${names.toSorted().join(', ')}`;
  return [
    `### ${path}`,
    `${escape(spec.summary).replace(/\.?$/, '.')}${aliases}${usage}${alsoTakes}`,
    table(rows.filter((row) => !isShared(row))),
    ...(spec.subcommands ?? []).flatMap((subcommand) => describeCommand(subcommand, path, shared)),
  ];
}

function rowsOf(flags: Flags): Row[] {
  const shown = Object.entries(flags).filter(([, { hidden }]) => hidden !== true);
  return shown.map(([name, flag]) => [flag.short ? `${name}, -${flag.short}` : name, defaultOf(flag), flag.help]);
}

function defaultOf({ kind, initial }: Flag<unknown>): string {
  if (initial === false) return '';
  return kind === 'duration' ? `${Number(initial) / 1000}s` : String(initial);
}

function table(rows: readonly Row[]): string {
  const lines = rows
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, initial, help]) => `| \`--${name}\` | ${initial && `\`${initial}\``} | ${escape(help)} |`);
  return lines.length === 0 ? '' : ['| flag | default | description |', '|---|---|---|', ...lines].join('\n');
}

function escape(text: string): string {
  return text.replace(/[|<*[\\]/g, '\\$&').replace(/\s+/g, ' ');
}

function page(parts: readonly string[]): string {
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

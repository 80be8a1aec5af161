import { type CommandSpec, type Flag, type Flags, globalFlags } from '@wherry/command-line';
import { commonFlags, flagDefaultText, flagName, type FlagTable } from '@wherry/daemon';
import { cloudFlags } from '../../apps/cloud-controller-manager/src/flags.ts';
import { dashboardFlags } from '../../apps/dashboard/src/flags.ts';
import { metricsFlags } from '../../apps/metrics-server/src/flags.ts';
import { autoscalerFlags } from '../../apps/vertical-pod-autoscaler/src/flags.ts';
import { wherryCommands } from '../../apps/wherry/src/commands/command-list.ts';
import { daemons } from './released/daemons.ts';

const generated =
  'This page is generated from the code. `npx vitest run --project integration reference -u` updates it.';

/** Returns the text of docs/commands.md. */
export async function commandReference(): Promise<string> {
  const parts = ['# Commands of wherry', `\`wherry COMMAND --help\` also has examples. ${generated}`];
  parts.push('## Flags of all commands', commandFlagTable(globalFlags));
  for (const [group, entries] of Map.groupBy(wherryCommands, (entry) => entry.group)) {
    parts.push(`## ${group}`);
    for (const entry of entries) parts.push(...describeCommand(await entry.load(), 'wherry'));
  }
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
    dashboard: dashboardFlags,
  };
  const introduction = `The defaults are those of the programs. \`wherry\` passes other values for some flags, and [settings.md](settings.md) shows how to change them. ${generated}`;
  const sections = Object.entries(tables).flatMap(([name, flags]) => [
    `## ${name}`,
    table(Object.entries(flags).map(([key, flag]) => [flagName(key, flag), flagDefaultText(flag), flag.description])),
  ]);
  return page(['# Flags of the daemons', introduction, ...sections]);
}

function describeCommand(spec: CommandSpec, parent: string): string[] {
  const path = `${parent} ${spec.name}`;
  const aliases = spec.aliases?.length ? ` Aliases: ${spec.aliases.join(', ')}.` : '';
  const usage = spec.run === undefined ? '' : ` Usage: \`${`${path} ${spec.usage}`.trim()}\``;
  return [
    `### ${path}`,
    `${escape(spec.summary).replace(/\.?$/, '.')}${aliases}${usage}`,
    commandFlagTable(spec.flags),
    ...(spec.subcommands ?? []).flatMap((subcommand) => describeCommand(subcommand, path)),
  ];
}

function commandFlagTable(flags: Flags): string {
  const shown = Object.entries(flags).filter(([, { hidden }]) => hidden !== true);
  return table(
    shown.map(([name, flag]) => [flag.short ? `${name}, -${flag.short}` : name, defaultOf(flag), flag.help]),
  );
}

function defaultOf({ kind, initial }: Flag<unknown>): string {
  if (initial === false) return '';
  return kind === 'duration' ? `${Number(initial) / 1000}s` : String(initial);
}

function table(rows: readonly (readonly [name: string, initial: string, help: string])[]): string {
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

import type { CommandEntry, CommandSpec } from './command.ts';
import type { Flag, Flags } from './flags.ts';
import type { Io } from './io.ts';

const howToStart = `To get started:
  wherry play        Try a cluster with simulated nodes, without root or containers
  sudo wherry up     Run a real cluster on this Linux host
  sudo wherry init   Create a cluster that other hosts can join
  wherry why         Find out why something does not work
`;

export function programHelp(entries: readonly CommandEntry[]): string {
  const groups = [...new Set(entries.map((e) => e.group))];
  const width = Math.max(...entries.map((e) => e.name.length)) + 3;
  const sections = groups.map((group) => {
    const lines = entries.filter((e) => e.group === group).map((e) => `  ${e.name.padEnd(width)}${e.summary}`);
    return `${group}:\n${lines.join('\n')}\n`;
  });
  return [
    'wherry runs a small Kubernetes cluster, and controls any Kubernetes cluster.\n',
    // The playground has no commands that start a cluster.
    ...(entries.some(({ name }) => name === 'play') ? [howToStart] : []),
    ...sections,
    'Usage:\n  wherry [flags] [options]\n',
    'Use "wherry <command> --help" for more information about a given command.',
    'Use "wherry options" for a list of global command-line options (applies to all commands).\n',
  ].join('\n');
}

export function commandHelp(spec: CommandSpec, path: string): string {
  const parts = [`${spec.description ?? spec.summary}\n`];
  if (spec.aliases?.length) parts.push(`Aliases:\n${[spec.name, ...spec.aliases].join(', ')}\n`);
  if (spec.examples) parts.push(`Examples:\n${indent(spec.examples.trim())}\n`);
  if (spec.subcommands?.length) {
    const width = Math.max(...spec.subcommands.map((s) => s.name.length)) + 3;
    parts.push(
      `Available Commands:\n${spec.subcommands.map((s) => `  ${s.name.padEnd(width)}${s.summary}`).join('\n')}\n`,
    );
  }
  const flags = flagsHelp(spec.flags);
  if (flags) parts.push(`Options:\n${flags}`);
  const usage = [path, spec.subcommands ? 'SUBCOMMAND' : spec.usage, '[options]'].filter(Boolean).join(' ');
  parts.push(`Usage:\n  ${usage}\n`);
  if (spec.subcommands) parts.push(`Use "${path} <command> --help" for more information about a given command.`);
  parts.push('Use "wherry options" for a list of global command-line options (applies to all commands).\n');
  return parts.join('\n');
}

/** Writes the commands in a help text or a message with the name that the user typed. */
export function withTypedName(text: string, entries: readonly CommandEntry[], { typedName }: Io): string {
  if (typedName === undefined) return text;
  const nextWords = ['options', '<command>', '[flags]', ...entries.map(({ name }) => name)];
  // The name stays in `node exec NODE -- wherry`, and in descriptions such as `a cluster of "wherry init"`.
  const name = /(?<![\w./=-]|-- | of ")(sudo )?wherry(?= ([\w<>[\]-]+))/g;
  const replace = (found: string, sudo = '', next = ''): string => {
    if (!nextWords.includes(next)) return found;
    return typedName.startsWith('sudo ') ? typedName : sudo + typedName;
  };
  // A hint in double quotes gets single ones if the typed name has double quotes itself.
  const quoted = typedName.includes('"') ? text.replace(/(?<! of )"(wherry [^"'\n]+)"/g, "'$1'") : text;
  // Some hints have the typed name already, which may contain `wherry`.
  const parts = quoted.split(typedName).map((part) => part.replace(name, replace));
  return parts.join(typedName);
}

/** Formats the descriptions of flags with kubectl's layout. */
export function flagsHelp(flags: Flags): string {
  return Object.entries(flags)
    .filter(([, flag]) => !flag.hidden)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, flag]) => {
      const short = flag.short ? `-${flag.short}, ` : '';
      return `    ${short}--${name}=${initialText(flag)}:\n\t${flag.help}\n`;
    })
    .join('\n');
}

function initialText(flag: Flag<unknown>): string {
  if (flag.kind === 'string') return `'${String(flag.initial)}'`;
  if (flag.kind === 'list' || flag.kind === 'array') return '[]';
  if (flag.kind === 'duration') return `${Number(flag.initial) / 1000}s`;
  return String(flag.initial);
}

function indent(text: string): string {
  return text
    .split('\n')
    .map((line) => `  ${line}`)
    .join('\n');
}

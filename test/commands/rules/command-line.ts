import { type CommandSpec, type Flags, globalFlags } from '@wherry/command-line';
import { parseFlagValue, splitArguments } from '../../../packages/command-line/src/flags.ts';

/** A command or a group of commands. */
export interface Command {
  /** Such as `etcd member list`. */
  readonly name: string;
  readonly flags: Flags;
  /** The part of each example that calls Wherry, and the whole example. */
  readonly examples: readonly { readonly line: string; readonly printed: string }[];
}

/** A command line that calls Wherry. */
export interface Call {
  /** The text before the command's name, such as `sudo env "PATH=$PATH" wherry`. */
  readonly launcher: string;
  /** For a command of kubectl, this is the first word. */
  readonly name: string;
  readonly args: readonly string[];
  readonly flags: Flags;
}

/** Matches the ways to start Wherry: with sudo, variables, npx, Node or a path. */
export const launcherPattern: string =
  String.raw`(?:sudo (?:-\S+ )*)?(?:env )?(?:"?[A-Z_]+=\S+ )*` +
  String.raw`(?:npx (?:--\S+ )*|[\w./-]*node )?(?:[\w./-]*/)?wherry(?:\.cjs)?`;

/** Returns the commands with all their subcommands. */
export function commandsOf(specs: readonly CommandSpec[], parent = ''): Command[] {
  return specs.flatMap(({ name, flags, examples = '', subcommands = [] }) => [
    { name: parent + name, flags, examples: examplesIn(examples) },
    ...commandsOf(subcommands, `${parent}${name} `),
  ]);
}

export function parseCall(line: string, commands: readonly Command[]): Call {
  const [, launcher = '', rest = line] = new RegExp(`^(${launcherPattern}) (.*)`).exec(line) ?? [];
  const words = (rest.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) => word.replaceAll(/['"]/g, ''));
  // A subcommand comes after its group in the list.
  const command = commands.findLast(({ name }) => `${words.join(' ')} `.startsWith(`${name} `));
  const name = command?.name ?? words[0] ?? '';
  return { launcher, name, args: words.slice(name.split(' ').length), flags: { ...globalFlags, ...command?.flags } };
}

/** Returns the call of Wherry after `--`, as in `wherry node exec dev-1 -- wherry status`, or else the call itself. */
export function innermostCall(call: Call, commands: readonly Command[]): Call {
  if (!call.args.includes('--')) return call;
  const inner = parseCall(call.args.slice(call.args.indexOf('--') + 1).join(' '), commands);
  return inner.launcher === '' ? call : inner;
}

/** Returns the reason if the command would reject the flags. */
export function flagError({ args, flags }: Call): string | undefined {
  try {
    for (const [name, text] of splitArguments(args, flags).given) parseFlagValue(name, flags[name]!, text, undefined);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Returns the operands, and each flag as `--name=value`. */
export function normalizedArguments(call: Call): readonly string[] {
  if (flagError(call) !== undefined) return call.args;
  const { given, operands } = splitArguments(call.args, call.flags);
  return [...given.map(([name, value]) => `--${name}=${value}`), ...operands];
}

/** Returns whether the line has an IP address, a host name, a URL or a call of ssh. An address range is no address. */
export function namesOutsideAddress(line: string): boolean {
  const patterns = [
    /\b(?!127\.)\d{1,3}(\.\d{1,3}){3}(?![\d/])/,
    /[\da-f]*::[\da-f]+(?![\da-f/])/,
    /\w\.(com|org|net|io|dev|sh|example|internal|local|lan)\b/,
    /\w:\/\//,
    /(^|\s)(ssh|scp)\s/,
  ];
  return patterns.some((pattern) => pattern.test(line));
}

/** Returns whether the line has a word that the reader must replace, such as `NAME` or `...`. */
export function hasPlaceholder({ args }: Call): boolean {
  return args.some((word) => /(^|[=/:])[A-Z][A-Z_]+\b|\.\.\.(?!\/)|<.+>/.test(word));
}

/** Other programs, `sudo` and redirections are left out of `line`. */
function examplesIn(text: string): Command['examples'] {
  const lines = text.replaceAll(/\\\n\s*/g, '').split('\n');
  return lines
    .filter((printed) => !printed.trimStart().startsWith('#'))
    .flatMap((printed) => {
      const line = /(?<![\w./-])wherry [^|)>#&;]*/.exec(printed)?.[0].trim();
      return line === undefined ? [] : [{ line, printed }];
    });
}

import type { CommandSpec, Flag, Flags } from '@wherry/command-line';
import { type FlagTable, parseFlags } from '@wherry/daemon';
import { stringify } from 'yaml';
import { parseFlagValue, splitArguments } from '../../../packages/command-line/src/flags.ts';

/**
 * Lists the flags of a released command, by name, value and position, that this version's parser refuses or reads
 * differently.
 */
export function refusedFlags(releasedFlags: Flags, present: Flags): string[] {
  const released = renamed(releasedFlags);
  return Object.entries(released).flatMap(([name, flag]) => {
    const value = valueOf(flag);
    const forms = [
      [`--${name}=${value}`, 'word'],
      ...[`--${name}`, ...(flag.short ? [`-${flag.short}`] : [])].map((word) => [word, value, 'word']),
    ];
    return forms.flatMap((argv) => {
      try {
        const { given, operands } = splitArguments(argv, present);
        for (const [key, text] of given) parseFlagValue(key, present[key] as Flag<unknown>, text, undefined);
        const expected = splitArguments(argv, released).operands;
        return operands.join() === expected.join() ? [] : [`${argv.join(' ')}: other operands: ${operands.join()}`];
      } catch (error) {
        return [`${argv.join(' ')}: ${(error as Error).message}`];
      }
    });
  });
}

/** The first version has `noOptDefault` under the name `bare`. */
function renamed(flags: Readonly<Record<string, Flag<unknown> & { bare?: string }>>): Flags {
  return Object.fromEntries(
    Object.entries(flags).map(([name, flag]) => [name, { ...flag, noOptDefault: flag.bare ?? flag.noOptDefault }]),
  );
}

function valueOf({ kind, initial }: Flag<unknown>): string {
  const samples = {
    bool: 'true',
    int: '1',
    duration: '1m30s',
    list: 'a,b',
    array: 'a,b',
    string: String(initial) || 'a',
  };
  return samples[kind];
}

/** Returns the command that these words select, by name or alias. */
export function subcommand(spec: CommandSpec, words: readonly string[]): CommandSpec | undefined {
  return words.reduce<CommandSpec | undefined>(
    (found, word) => found?.subcommands?.find(({ name, aliases }) => name === word || aliases?.includes(word)),
    spec,
  );
}

/**
 * Lists the flags of a released daemon that this version's parser refuses, on the command line or in the file of
 * --config.
 */
export async function refusedDaemonFlags(released: FlagTable, present: FlagTable): Promise<string[]> {
  const program = { name: 'daemon', description: '', version: '' };
  const refused: string[] = [];
  const attempt = async (what: string, argv: string[], file: string): Promise<void> => {
    try {
      await parseFlags(program, present, argv, () => file);
    } catch (error) {
      refused.push(`${what}: ${(error as Error).message}`);
    }
  };
  for (const [key, spec] of Object.entries(released)) {
    const flag = spec.flag ?? key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    // The parser reads the file of this flag, unless its name is empty.
    for (const value of key === 'tracingConfigFile' ? [''] : valuesOf(spec)) {
      await attempt(`--${flag}=${value}`, [`--${flag}=${value}`], '');
      if (spec.short !== undefined) await attempt(`-${spec.short} ${value}`, [`-${spec.short}`, value], '');
      if (key !== 'config') await attempt(`${key}: ${value}`, ['--config=file'], stringify({ [key]: value }));
    }
  }
  return refused;
}

function valuesOf({
  type,
  choices,
  default: initial,
  min = -Infinity,
  separator = '=',
}: FlagTable[string]): readonly string[] {
  if (choices !== undefined) return choices;
  const given = typeof initial === 'object' || initial === undefined ? undefined : String(initial);
  const samples = {
    string: given ?? 'a',
    integer: String(Math.max(Number(given ?? 1), min)),
    boolean: given ?? 'true',
    duration: `${Number(initial ?? 1_000)}ms`,
    list: Array.isArray(initial) && initial.length > 0 ? initial.join(',') : 'a,b',
    map: `a${separator}b`,
  };
  return [samples[type]];
}

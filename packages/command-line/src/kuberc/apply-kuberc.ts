import { getOwn } from '@wherry/apimachinery';
import { type CommandEntry, type CommandSpec, subcommandNamed } from '../command.ts';
import { type Flags, parseFlagValue, type SplitArguments } from '../flags.ts';
import { globalFlags } from '../global-flags.ts';
import type { Io } from '../io.ts';
import { type KubercLocation, PreferenceError } from './location.ts';
import type { PluginPolicy } from './plugin-policy.ts';
import { emptyPreference, type FlagDefault, type Preference, preferenceProblem } from './preference.ts';
import { readKuberc } from './read-kuberc.ts';

/** The effect of a kuberc on one command line. */
export interface AppliedKuberc {
  /** The command line, with an alias replaced by its command and arguments. */
  readonly argv: readonly string[];
  readonly pluginPolicy: PluginPolicy;
  /** Adds the preferred flags that the command line lacks. @param path the names of the command and its subcommands */
  addFlags(path: readonly string[], flags: Flags, split: SplitArguments): SplitArguments;
}

/** The flags of an alias, or of an entry of `defaults`. */
interface FlagSource {
  readonly isAlias: boolean;
  readonly name: string;
  readonly path: readonly string[];
  readonly options: readonly FlagDefault[];
}

const quote = JSON.stringify;

/**
 * Reads a kuberc and applies it to a command line.
 * @param at the index of the command's name in `argv`
 * @throws {PreferenceError}
 */
export async function applyKuberc(
  location: KubercLocation,
  { argv, at }: { argv: readonly string[]; at: number },
  entries: readonly CommandEntry[],
  io: Io,
): Promise<AppliedKuberc> {
  const preference = await loadPreference(location, io);
  const problem = preferenceProblem(preference);
  if (problem !== undefined) throw new PreferenceError(problem);

  const isCommand = entries.some(({ name }) => name === argv[at]);
  const alias = isCommand ? undefined : preference.aliases.find(({ name }) => name === argv[at]);
  const sources: FlagSource[] = [];
  let expanded = argv;
  if (alias !== undefined) {
    const { name, command, prependArgs = [], appendArgs = [], options = [] } = alias;
    const entry = entries.find((candidate) => candidate.name === wordsOf(command)[0]);
    if (entry === undefined)
      throw new PreferenceError(`command ${quote(command)} not found to set alias ${quote(name)}: [${command}]`);
    const path = pathOf(await entry.load(), command);
    expanded = [...argv.toSpliced(at, 1, ...path, ...prependArgs), ...appendArgs];
    sources.push({ isAlias: true, name, path, options });
  }

  for (const { command, options = [] } of preference.defaults) {
    const [first = ''] = wordsOf(command);
    if (first === alias?.name) throw new PreferenceError(`alias ${first} can not be overridden`);
    const entry = entries.find(({ name, usesKuberc }) => usesKuberc && name === first);
    if (entry === undefined) io.stderr.write(`Warning: command ${quote(command)} not found to set kuberc override\n`);
    else if (first === expanded[at])
      sources.push({ isAlias: false, name: command, path: pathOf(await entry.load(), command), options });
  }

  return {
    argv: expanded,
    pluginPolicy: preference.pluginPolicy,
    addFlags(path, flags, split) {
      const values = sourcesFor(path, sources).flatMap((source) => missingFlags(source, flags, split));
      // Shell completion parses the output, so it takes only flags such as the namespace.
      const added = io.env['WHERRY_COMPLETING'] ? values.filter(([name]) => name in globalFlags) : values;
      return { ...split, given: [...added, ...split.given] };
    },
  };
}

/** As in kubectl, an unreadable file is an error only if the user has named it. */
async function loadPreference({ path, isExplicit }: KubercLocation, io: Io): Promise<Preference> {
  try {
    const { preference, strictError } = await readKuberc(path, io.cwd);
    if (strictError) io.stderr.write(`kuberc: ignoring strict decoding error in ${path}: ${strictError}\n`);
    return preference;
  } catch (error) {
    const { message } = error as Error;
    if (isExplicit) throw new PreferenceError(`kuberc error kuberc: ${message}`);
    io.stderr.write(`kuberc: no preferences loaded from ${path}: ${message}\n`);
    return emptyPreference;
  }
}

/** Returns the full names in a text such as `create deploy`. As in kubectl, words after the last name are ignored. */
function pathOf(root: CommandSpec, command: string): string[] {
  const path = [root.name];
  let spec: CommandSpec | undefined = root;
  for (const word of wordsOf(command).slice(1)) {
    spec = subcommandNamed(spec, word);
    if (spec === undefined) break;
    path.push(spec.name);
  }
  return path;
}

function wordsOf(command: string): string[] {
  return command.trim().split(/\s+/);
}

/** An alias replaces the defaults of its command, but not those of a subcommand that follows the alias. */
function sourcesFor(path: readonly string[], sources: readonly FlagSource[]): FlagSource[] {
  const matches = (source: FlagSource): boolean => source.path.join(' ') === path.join(' ');
  const aliases = sources.filter(({ isAlias }) => isAlias);
  return aliases.some(matches) ? aliases : [...sources.filter(matches), ...aliases];
}

function missingFlags(source: FlagSource, flags: Flags, { given }: SplitArguments): [string, string][] {
  const missing: [string, string][] = [];
  for (const { name: written, default: value } of source.options) {
    const name = written.replaceAll('_', '-');
    const flag = getOwn(flags, name);
    if (flag === undefined && source.isAlias)
      throw new PreferenceError(`invalid alias flag ${written} in alias ${source.name}`);
    if (flag === undefined) throw new PreferenceError(`invalid flag ${written} for command ${source.name}`);
    if (given.some(([other]) => other === name)) continue;
    try {
      parseFlagValue(name, flag, value, undefined);
    } catch (error) {
      const setting = `value ${value} to flag ${written}`;
      const subject = source.isAlias ? `${setting} in alias` : `override ${setting} in command`;
      throw new PreferenceError(`could not apply ${subject} ${source.name} err: ${(error as Error).message}`);
    }
    missing.push([name, value]);
  }
  return missing;
}

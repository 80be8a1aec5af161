import { array, bool, CliError, defineCommand, type FlagValues, globalFlags, string } from '@wherry/command-line';
import {
  emptyPreference,
  type FlagDefault,
  type Preference,
  preferenceProblem,
  requireKuberc,
} from '@wherry/command-line/kuberc';
import { readPreference, savePreference } from './kuberc-file.ts';

const setFlags = {
  'allowlist-entry': array('A credential plugin that may run, as command=PROGRAM. This flag can be repeated.'),
  appendarg: array('An argument that the alias adds at the end. This flag can be repeated.'),
  command: string("The command that gets the defaults or the alias, such as 'get' or 'set env'."),
  kuberc: globalFlags.kuberc,
  name: string('The name of the alias.'),
  option: array('The default of a flag, as name=value. This flag can be repeated.'),
  overwrite: bool('If true, change an alias or defaults that already exist.'),
  policy: string('The credential plugins that may run: AllowAll, DenyAll or Allowlist.'),
  prependarg: array('An argument that the alias adds after the name of the command. This flag can be repeated.'),
  section: string('The part of the file to change: defaults, aliases or credentialplugin.'),
};
type SetFlags = FlagValues<typeof setFlags>;

const quote = JSON.stringify;
const commandRequired = '--command is required when --section=aliases or --section=defaults';

export const setCommand = defineCommand({
  name: 'set',
  summary: 'Add or change a preference in the kuberc file',
  usage: '--section=(defaults|aliases|credentialplugin) [flags]',
  examples: `# Ask before each deletion
wherry kuberc set --section=defaults --command=delete --option=interactive=true
# Make "wherry pods" list the pods of all namespaces
wherry kuberc set --section=aliases --name=pods --command=get --prependarg=pods --option=all-namespaces=true
# Let kubeconfigs run only one credential plugin
wherry kuberc set --section=credentialplugin --policy=Allowlist --allowlist-entry=command=kubelogin`,
  flags: setFlags,
  run: async (invocation) => {
    const { flags, session, io } = invocation;
    if (!invocation.changed('section')) throw new CliError('required flag(s) "section" not set');
    const { path } = requireKuberc(session.flags.kuberc, io.env);
    const preference = changeSection((await readPreference(path, io)) ?? emptyPreference, flags);
    const problem = preferenceProblem(preference);
    if (problem !== undefined) throw new CliError(problem);
    await savePreference(path, preference, invocation);
  },
});

function changeSection(old: Preference, flags: SetFlags): Preference {
  switch (flags.section) {
    case 'defaults':
      return { ...old, defaults: changeDefaults(old, flags) };
    case 'aliases':
      return { ...old, aliases: changeAliases(old, flags) };
    case 'credentialplugin':
      return { ...old, pluginPolicy: parsePolicy(flags) };
    default:
      throw new CliError(`--section must be "defaults", "aliases", or "credentialplugin", got: ${flags.section}`);
  }
}

function changeDefaults({ defaults }: Preference, flags: SetFlags): Preference['defaults'] {
  const { command } = flags;
  if (flags.name) throw new CliError('--name should not be specified when --section=defaults');
  if (flags.prependarg.length > 0 || flags.appendarg.length > 0)
    throw new CliError('--prependarg and --appendarg are only valid for --section=aliases');
  if (!command) throw new CliError(commandRequired);
  const old = defaults.find((entry) => entry.command === command);
  const entry = { command, options: givenOrOld(flags.option.map(parseOption), old?.options) };
  if (old === undefined) return [...defaults, entry];
  if (!flags.overwrite)
    throw new CliError(`defaults for command ${quote(command)} already exist, use --overwrite to replace`);
  return defaults.with(defaults.indexOf(old), entry);
}

function changeAliases({ aliases }: Preference, flags: SetFlags): Preference['aliases'] {
  const { name, command } = flags;
  if (!name) throw new CliError('--name is required when --section=aliases');
  if (!command) throw new CliError(commandRequired);
  const old = aliases.find((entry) => entry.name === name);
  const alias = {
    name,
    command,
    prependArgs: givenOrOld(flags.prependarg, old?.prependArgs),
    appendArgs: givenOrOld(flags.appendarg, old?.appendArgs),
    options: givenOrOld(flags.option.map(parseOption), old?.options),
  };
  if (old === undefined) return [...aliases, alias];
  if (!flags.overwrite) throw new CliError(`alias ${quote(name)} already exists, use --overwrite to replace`);
  return aliases.with(aliases.indexOf(old), alias);
}

function givenOrOld<T>(given: readonly T[], old: readonly T[] = []): T[] {
  return [...(given.length > 0 ? given : old)];
}

function parseOption(text: string): FlagDefault {
  const [name = '', value] = text.split(/=(.*)/s);
  if (value === undefined) throw new CliError(`invalid option format ${quote(text)}, expected flag=value`);
  return { name: name.replace(/^-+/, ''), default: value };
}

function parsePolicy(flags: SetFlags): Preference['pluginPolicy'] {
  const type = flags.policy;
  const entries = flags['allowlist-entry'].flatMap((text) => text.split(','));
  const condition = 'when --section=credentialplugin and --policy=Allowlist';
  switch (type) {
    case '':
      throw new CliError('--policy is required when --section=credentialplugin');
    case 'AllowAll':
    case 'DenyAll':
      if (entries.length > 0) throw new CliError(`--allowlist-entry may only be used ${condition}`);
      return { type };
    case 'Allowlist':
      if (entries.length === 0) throw new CliError(`--allowlist-entry is required ${condition}`);
      return { type, allowlist: entries.map(parseAllowlistEntry) };
    default:
      throw new CliError(`--policy must be "AllowAll", "DenyAll", or "Allowlist", got: ${type}`);
  }
}

function parseAllowlistEntry(text: string): string {
  const [field, value] = text.split(/=(.*)/s);
  if (value === undefined) throw new CliError(`improperly formatted allowlist entry: ${quote(text)}`);
  if (field === 'name') throw new CliError('allowlist entry field "name" is deprecated, use "command" instead');
  if (field !== 'command') throw new CliError(`unrecognized allowlist entry field: ${quote(field)}`);
  if (value.trim() === '') throw new CliError('empty value in allowlist entry for field "command"');
  return value;
}

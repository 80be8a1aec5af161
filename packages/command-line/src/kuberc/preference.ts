import { list, object, optional, required, type Static, string } from '@wherry/apimachinery';
import { type PluginPolicy, pluginPolicyProblem } from './plugin-policy.ts';

/** The value of a flag, for command lines that do not have the flag. */
const FlagDefault = object('CommandOptionDefault', { name: required(string), default: required(string) });
export type FlagDefault = Static<typeof FlagDefault>;

const typeFields = { apiVersion: required(string), kind: required(string) };
const command = required(string);
const options = optional(list(FlagDefault));
const aliasFields = {
  name: required(string),
  command,
  prependArgs: optional(list(string)),
  appendArgs: optional(list(string)),
};
const Alias = object('AliasOverride', { ...aliasFields, options });
const CommandDefaults = object('CommandDefaults', { command, options });
/** `name` is the former name of `command`. */
const AllowlistEntry = object('AllowlistEntry', { name: optional(string), command: optional(string) });

export const preferenceVersion = 'kubectl.config.k8s.io/v1beta1';
/** The version of kubectl 1.38. It has no field that v1beta1 lacks. */
export const stablePreferenceVersion = 'kubectl.config.k8s.io/v1';
export const BetaPreference = object('Preference', {
  ...typeFields,
  defaults: optional(list(CommandDefaults)),
  aliases: optional(list(Alias)),
  credentialPluginPolicy: optional(string),
  credentialPluginAllowlist: optional(list(AllowlistEntry)),
});

export const alphaPreferenceVersion = 'kubectl.config.k8s.io/v1alpha1';
export const AlphaPreference = object('Preference', {
  ...typeFields,
  overrides: optional(list(object('CommandDefaults', { command, flags: options }))),
  aliases: optional(list(object('AliasOverride', { ...aliasFields, flags: options }))),
});

/** The content of a kuberc of any version. */
export interface Preference {
  readonly defaults: readonly Static<typeof CommandDefaults>[];
  readonly aliases: readonly Static<typeof Alias>[];
  readonly pluginPolicy: PluginPolicy;
}

export const emptyPreference: Preference = { defaults: [], aliases: [], pluginPolicy: { type: '' } };

/** Returns kubectl's message for the first mistake that makes all preferences unusable. */
export function preferenceProblem({ defaults, aliases, pluginPolicy }: Preference): string | undefined {
  const names = new Set<string>();
  for (const { name } of aliases) {
    if (!/^[a-zA-Z]+$/.test(name)) return 'invalid alias name, can only include alphabetical characters';
    if (names.has(name)) return `duplicate alias name ${name}`;
    names.add(name);
  }
  const flags = [...aliases, ...defaults].flatMap((entry) => entry.options ?? []);
  const dashed = flags.find(({ name }) => name.startsWith('-'));
  if (dashed) return `flag name ${dashed.name} should be in long form without dashes`;
  return pluginPolicyProblem(pluginPolicy);
}

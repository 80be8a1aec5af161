import { CliError, type CommandSpec, defineCommand, type Flags, globalFlags } from '@wherry/command-line';

const scriptBuilders = { bash: bashCompletion, zsh: zshCompletion };

export const completion = defineCommand({
  name: 'completion',
  summary: 'Output shell completion code for the specified shell (bash or zsh)',
  usage: 'SHELL',
  examples: `# Enable completion in the current bash session
source <(wherry completion bash)`,
  flags: {},
  run: async ({ args, commands, out }) => {
    const [shell] = args;
    if (shell === undefined)
      throw new CliError("Shell not specified.\nSee 'wherry completion -h' for help and examples");
    if (args.length > 1)
      throw new CliError(
        "Too many arguments. Expected only the shell type.\nSee 'wherry completion -h' for help and examples",
      );
    const write = Object.hasOwn(scriptBuilders, shell)
      ? scriptBuilders[shell as keyof typeof scriptBuilders]
      : undefined;
    if (!write)
      throw new CliError(
        `Unsupported shell type ${JSON.stringify(shell)}.\nSee 'wherry completion -h' for help and examples`,
      );
    out(write(await Promise.all(commands.map(async (entry) => await entry.load())), globalFlags));
  },
});

/** Subcommands and flags that can follow a command. */
interface CompletionEntry {
  readonly path: string;
  readonly subcommands: readonly string[];
  readonly flags: readonly string[];
  /** The flags that take the next word as their value. */
  readonly withValue: readonly string[];
  readonly choices: readonly string[];
}

function completionEntries(spec: CommandSpec, prefix: string): CompletionEntry[] {
  const path = prefix ? `${prefix} ${spec.name}` : spec.name;
  const own: CompletionEntry = {
    path,
    subcommands: (spec.subcommands ?? []).map((s) => s.name),
    flags: completionFlags(spec.flags),
    withValue: flagsWithValue(spec.flags),
    choices: spec.argumentChoices ?? [],
  };
  return [own, ...(spec.subcommands ?? []).flatMap((s) => completionEntries(s, path))];
}

export function completionFlags(flags: Flags): string[] {
  const visible = Object.entries(flags).filter(([, flag]) => !flag.hidden);
  return visible.flatMap(([name, { short }]) => (short ? [`--${name}`, `-${short}`] : [`--${name}`]));
}

export function flagsWithValue(flags: Flags): string[] {
  return completionFlags(
    Object.fromEntries(
      Object.entries(flags).filter(([, { kind, noOptDefault }]) => kind !== 'bool' && noOptDefault === undefined),
    ),
  );
}

/** Commands whose arguments are a resource type and names, with the verb that the type must support. */
const typeCommands = {
  get: ['get', 'describe', 'wait', 'explain', 'why', 'trace'],
  patch: ['edit', 'label', 'annotate', 'patch'],
  delete: ['delete'],
};
/** Commands that take only some types. */
const fewTypes = {
  'scale|autoscale': 'deployment replicaset replicationcontroller statefulset',
  expose: 'deployment pod replicaset replicationcontroller service',
  'rollout*': 'daemonset deployment statefulset',
};

/** Returns the completion script for bash. It runs the program to complete resource types and names. */
export function bashCompletion(specs: readonly CommandSpec[], globals: Flags): string {
  const tree = specs.flatMap((spec) => completionEntries(spec, ''));
  const cases = tree.map(({ path, subcommands, flags, withValue, choices }) => {
    return `    "${path}") subcommands="${subcommands.join(' ')}"; flags="${flags.join(' ')}"; valued="${withValue.join(' ')}"; choices="${choices.join(' ')}" ;;`;
  });
  return `# bash completion for wherry
_wherry_command() {
  case $1 in
    "") subcommands="${specs.map(({ name }) => name).join(' ')}" ;;
${cases.join('\n')}
  esac
}
_wherry_types() {
  case $1 in
${Object.entries(typeCommands)
  .map(([verb, names]) => `    ${names.join('|')}) _wherry_ask api-resources -o name --verbs=${verb} ;;`)
  .join('\n')}
${Object.entries(fewTypes)
  .map(([pattern, types]) => `    ${pattern}) echo ${types} ;;`)
  .join('\n')}
  esac
}
_wherry() {
  local globals="${completionFlags(globals).join(' ')}" global_valued="${flagsWithValue(globals).join(' ')}"
${bashFunctions}
complete -o default -F _wherry wherry
`;
}

/** The rest of `_wherry`, and its helpers. Bash splits `--flag=value` into three words. */
const bashFunctions = `  local cur=\${COMP_WORDS[COMP_CWORD]} path="" subcommands="" flags="" valued="" choices="" flag="" word i
  local -a operands=() connection=()
  _wherry_command ""
  for ((i = 1; i < COMP_CWORD; i++)); do
    word=\${COMP_WORDS[i]}
    if [[ $word == --*=* ]]; then flag=\${word%%=*}; word=\${word#*=}; fi
    if [[ $word == = ]]; then continue
    elif [[ -n $flag ]]; then
      case $flag in -n|--namespace|--context|--cluster|--kubeconfig|--user|-s|--server) connection+=("$flag" "\${word/#\\~/$HOME}") ;; esac
      flag=""
    elif [[ $word == -* ]]; then [[ " $valued $global_valued " == *" $word "* ]] && flag=$word
    elif [[ " $subcommands " == *" $word "* ]]; then path=\${path:+$path }$word; _wherry_command "$path"
    else operands+=("$word")
    fi
  done
  [[ $cur == = ]] && cur=""
  COMPREPLY=()
  while IFS= read -r word; do
    [[ -n $word && $word == "$cur"* ]] && COMPREPLY+=("$word")
  done < <(_wherry_words | tr ' ' '\\n')
  # Without a match, bash would offer files. compopt fails in zsh, which offers none.
  [[ -n $choices && -z $flag ]] && compopt +o default 2> /dev/null
  return 0
}
_wherry_words() {
  case $flag in
    -n|--namespace) _wherry_names namespaces; return ;;
    --context) _wherry_ask config get-contexts -o name; return ;;
    ?*) return ;;
  esac
  if [[ $cur == -* ]]; then echo "$flags $globals"; return; fi
  if [[ -n $subcommands ]]; then echo "$subcommands"; return; fi
  if [[ -n $choices ]]; then echo "$choices"; return; fi
  case $path in
    logs|exec|attach|port-forward) ((\${#operands[@]})) || _wherry_names pods ;;
    cordon|uncordon|drain) _wherry_names nodes ;;
    "config use-context"|"config delete-context") _wherry_ask config get-contexts -o name ;;
    *)
      local types=$(_wherry_types "$path") type=\${operands[*]:0:1}
      if [[ -z $types ]]; then return
      elif [[ $cur == */* ]]; then for word in $(_wherry_names "\${cur%%/*}"); do echo "\${cur%%/*}/$word"; done
      elif [[ -z $type ]]; then echo "$types"
      elif [[ $type != */* && $path != explain ]]; then _wherry_names "$type"
      fi ;;
  esac
}
_wherry_names() {
  _wherry_ask get "$1" -o jsonpath='{.items[*].metadata.name}{"\\n"}'
}
_wherry_ask() {
  WHERRY_COMPLETING=1 wherry "$@" "\${connection[@]}" --request-timeout=2s 2>/dev/null
}`;

/** Returns the completion script for zsh, which runs the bash script with zsh's bash emulation. */
export function zshCompletion(specs: readonly CommandSpec[], globals: Flags): string {
  return `#compdef wherry
autoload -U +X bashcompinit && bashcompinit
${bashCompletion(specs, globals)}`;
}

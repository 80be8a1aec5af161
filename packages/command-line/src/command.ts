import type { Flags, FlagValues } from './flags.ts';
import type { Io } from './io.ts';
import type { Session } from './session.ts';

/** Parsed command line of one command: its flags by name, its arguments, and the connection to the cluster. */
export interface Invocation<F extends Flags = Flags> {
  readonly flags: FlagValues<F>;
  /** Returns whether the command line contains the flag, even if only with its default value. */
  changed(name: keyof F & string): boolean;
  readonly args: readonly string[];
  /** Number of arguments before `--`, or -1 if the command line has no `--`. */
  readonly argsBeforeDash: number;
  /** Full name of the command, such as `wherry rollout status`. */
  readonly path: string;
  /** The words after the program's name, as the user has typed them. */
  readonly argv: readonly string[];
  readonly io: Io;
  readonly session: Session;
  out(text: string): void;
  err(text: string): void;
  /** All commands of the program, for shell completion and help. */
  readonly commands: readonly CommandEntry[];
}

/** The definition of a command. */
export interface CommandSpec {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  /** Text after the command's name in the usage line. */
  readonly usage: string;
  readonly description?: string;
  readonly examples?: string;
  readonly flags: Flags;
  /** The words that shell completion offers as arguments, in place of files. */
  readonly argumentChoices?: readonly string[];
  /** Rejects a wrong command line before `run`, without a look at the host or the cluster. */
  readonly checkArguments?: (invocation: Invocation) => void;
  readonly run?: (invocation: Invocation) => Promise<void>;
  readonly subcommands?: readonly CommandSpec[];
}

/**
 * Name and summary of a command, which are enough for the program's help. The command's module is loaded only when the
 * command runs, so that the program starts fast.
 */
export interface CommandEntry {
  readonly name: string;
  readonly group: string;
  readonly summary: string;
  load(): Promise<CommandSpec>;
  /** Whether the user's kuberc applies to the command. Otherwise the file is not even read. */
  readonly usesKuberc?: boolean;
  /** Returns the path of the kubeconfig for a user who has none. By default, the command behaves like kubectl. */
  readonly defaultKubeconfig?: (env: Io['env']) => Promise<string>;
}

export interface TypedCommand<F extends Flags> extends Omit<CommandSpec, 'flags' | 'checkArguments' | 'run'> {
  readonly flags: F;
  readonly checkArguments?: (invocation: Invocation<F>) => void;
  readonly run: (invocation: Invocation<F>) => Promise<void>;
}

/** Defines a command. The parameter types of its `run` function follow from its flags. */
export function defineCommand<F extends Flags>(spec: TypedCommand<F>): CommandSpec {
  return spec as unknown as CommandSpec;
}

export function subcommandNamed({ subcommands }: CommandSpec, word: string): CommandSpec | undefined {
  return subcommands?.find(({ name, aliases }) => name === word || aliases?.includes(word));
}

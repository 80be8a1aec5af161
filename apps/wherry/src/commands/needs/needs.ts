import type { Flags, Invocation } from '@wherry/command-line';

/** Something without which a command cannot work. check-needs.ts checks these in the order of this list. */
export type Need =
  /** This host has a cluster of `up`, `init` or `join`, even a stopped or damaged one. */
  | 'host'
  /** Like `host`, but no worker. */
  | 'control-plane'
  /** Like `host`, but not of `up`. */
  | 'host-of-init'
  /** This machine has a cluster of `up --name`. */
  | 'named-cluster'
  /** Root on Linux. */
  | 'root'
  /** Permission to read the private files of this host's cluster. Root has it, and so has the owner of a `--home`. */
  | 'host-files'
  /** These files, or else a context of the user that leads to this host's apiserver. It replaces the session. */
  | 'host-files-or-context'
  /** A working API in the current context, as for kubectl. */
  | 'api'
  /** The working API of this control plane, unless the user chooses another cluster. It replaces the session. */
  | 'admin-api'
  /** Like `admin-api`, in a cluster that hosts can join. */
  | 'joinable-api';

export interface NeedsDeclaration<F extends Flags = Flags> {
  /** An empty list means that the command works anywhere. */
  readonly needs: readonly Need[] | ((invocation: Invocation<F>) => readonly Need[]);
  /** Returns the arguments that do the same for a named cluster. By default, the command runs on one of its nodes. */
  readonly onNamedCluster?: (name: string) => readonly string[];
}

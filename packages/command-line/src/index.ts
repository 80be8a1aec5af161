export { ageOf, shortDuration } from './age.ts';
export { type CommandEntry, type CommandSpec, defineCommand, type Invocation, type TypedCommand } from './command.ts';
export { openEditor } from './editor.ts';
export {
  CliError,
  fileErrorReason,
  isStatusReason,
  UnprefixedError,
  SilentExit,
  statusOf,
  throwCollected,
  UsageError,
  addSourceToError,
} from './errors.ts';
export { explainError, isBug } from './explain-error.ts';
export {
  array,
  bool,
  duration,
  type Flag,
  type Flags,
  type FlagValues,
  int,
  list,
  string,
} from './flags.ts';
export { globalFlags } from './global-flags.ts';
export { withTypedName } from './help.ts';
export { type Io, readInput } from './io.ts';
export { Session } from './session.ts';
export { describeSystemErrors } from './system-errors.ts';
export { descriptionLayout, alignColumns, plainLayout, tableLayout } from './tab-writer.ts';

import { clusterCommands } from '../../apps/wherry/src/command-list.ts';
import type { AccountName } from './accounts.ts';
import { creating, destructive, furtherLines, reachingOutside, tooLarge, untilInterrupted } from './exceptions.ts';
import { type Command, commandsOf, namesOutsideAddress, parseCall } from './rules/command-line.ts';

export interface Step {
  readonly account: AccountName;
  readonly line: string;
}

export const commands: readonly Command[] = commandsOf(await Promise.all(clusterCommands.map((entry) => entry.load())));

/** The lines of all examples, including those that are only parsed. */
export const examples: readonly string[] = commands.flatMap((command) => command.examples.map(({ line }) => line));

/**
 * Returns the steps of a situation: first the ordinary commands, then those that create a cluster, then the destructive
 * ones. In each phase the user goes first, and so meets the cluster before root has changed it.
 * @param only the start of the names of the wanted commands
 */
export function plan(only = ''): Step[] {
  const lines = [...new Set([...commands.flatMap(linesOf), ...furtherLines])].filter(
    (line) => !reachesOutside(line) && `${nameOf(line)} `.startsWith(`${only} `.trimStart()),
  );
  const ordered = (names: readonly string[]) => names.flatMap((name) => lines.filter((line) => nameOf(line) === name));
  const creates = ordered(Object.keys(creating));
  const destroys = ordered(destructive);
  const ordinary = lines.filter((line) => !creates.includes(line) && !destroys.includes(line));
  return [ordinary, creates, destroys].flatMap((phase): Step[] => [
    ...phase.map((line) => ({ account: 'user' as const, line })),
    ...phase.filter((line) => !startsWithOneOf(line, tooLarge)).map((line) => ({ account: 'root' as const, line })),
  ]);
}

export function reachesOutside(line: string): boolean {
  return namesOutsideAddress(line) || reachingOutside.some((start) => line.includes(start));
}

/** Returns the rows of exceptions.ts that match no command or example. */
export function staleExceptions(): string[] {
  const names = [...destructive, ...untilInterrupted, ...Object.keys(creating)];
  const called = [...furtherLines, ...Object.values(creating)].map(nameOf);
  return [
    ...[...names, ...called].filter((name) => !commands.some((command) => command.name === name)),
    ...[...reachingOutside, ...tooLarge].filter((start) => !examples.some((line) => line.startsWith(start))),
  ];
}

/** A dry run comes first, while there is still something to do. */
function linesOf({ name, flags, examples: own }: Command): string[] {
  return [
    ...('dry-run' in flags ? [`wherry ${name} --dry-run`] : []),
    `wherry ${name}`,
    ...own.filter(({ printed }) => !namesOutsideAddress(printed)).map(({ line }) => line),
  ];
}

function nameOf(line: string): string {
  return parseCall(line, commands).name;
}

function startsWithOneOf(line: string, starts: readonly string[]): boolean {
  return starts.some((start) => line.startsWith(start));
}

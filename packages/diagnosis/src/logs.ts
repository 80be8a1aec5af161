// Finds the lines of a log that explain a problem.
import type { Container, Pod } from '@wherry/api';
import type { ClusterView } from './cluster-view.ts';
import { logKey } from './snapshot.ts';

const shownLines = 5;
const recentWarningMs = 120_000;
const failure =
  /\b(error|fatal|panic|emerg|failed|cannot|can't|could not|unable to|refused|denied|forbidden|unauthorized|timed out|not found|no such|no response|bad address|unreachable|not set)\b(?!=|":)|[a-z](error|exception):/i;
const variable = '\\b([A-Z][A-Z0-9_]{2,60})\\b';
const missingVariablePatterns = [
  `${variable}.{0,3} (?:env\\w* |var\\w* |parameter |is ){0,3}(?:not set|not defined|unset|undefined|unbound|required|must be set|missing|empty)`,
  `(?:[Mm]issing|\\b[Ss]et|specify|KeyError)(?: the| required| env\\w*| var\\w*){0,4}:? ['"$]?${variable}`,
].map((text) => new RegExp(text));

/** Returns the end of the log of a container. Only one replica of a workload has one in the snapshot. */
export function logOf(view: ClusterView, pod: Pod, container: string): readonly string[] {
  return view.snapshot.logs[logKey(pod, container)] ?? [];
}

export function failuresIn(log: readonly string[]): string[] {
  return log.filter((line) => failure.test(line) && !isSimulationNotice(line));
}

/** Whether a line is a past warning in the format of Wherry's add-ons. Each restart of an apiserver leaves some. */
export function isOldWarning(view: ClusterView, line: string): boolean {
  const time = /^\{"level":40,"time":"([^"]+)"/.exec(line)?.[1];
  return view.ageMs(time) > recentWarningMs;
}

export function isSimulationNotice(line: string): boolean {
  return line.includes('Wherry does not simulate ');
}

/** Returns the last lines, without repetitions. A stack trace often follows an error, so earlier errors are added. */
export function logEvidence(log: readonly string[]): string[] {
  const lines = [...failuresIn(log.slice(0, -shownLines)).slice(-2), ...log.slice(-shownLines)];
  return [...new Set(lines)].map((line) => `Log: ${line}`);
}

/** Returns the name of an environment variable that a program asks for at the end of its log. */
export function missingVariable(log: readonly string[], { env = [] }: Container): string | undefined {
  const isSet = (name: string): boolean => env.some((one) => one.name === name && (one.value || one.valueFrom));
  return logEvidence(log)
    .flatMap((line) => missingVariablePatterns.flatMap((pattern) => pattern.exec(line)?.[1] ?? []))
    .findLast((name) => !/^(ERR(OR)?|FATAL|CRITICAL|WARN(ING)?|INFO|DEBUG)$/.test(name) && !isSet(name));
}

import { type Call, launcherPattern, normalizedArguments } from './command-line.ts';
import { type Finding, type Outcome, refusalOf, summaryOf } from './outcome.ts';

/** A command of Wherry that a message advises. */
export interface Hint {
  readonly line: string;
  /** Whether the message advises it for another host, or says in words that it needs root. */
  readonly isForElsewhere: boolean;
}

const call = `${launcherPattern} [a-z]`;
const quoted = new RegExp(`(["'\`])(${call}.*?)\\1(?![\\w/])`, 'g');
const afterColon = new RegExp(`(?<!^error|^warning): +(${call}(?:(?![.:;] ).)*)$`, 'i');
const indented = new RegExp(`^\\s+(${call}.*)$`);
/** A quoted command is advice after one of these verbs, or as the subject of a clause in the present tense. */
const adviceBefore = /(?<!not )\b(run|try|use|see|type|(start|create|install|remove|enable) [\w ]*with)\b[^.;]*$/i;
const adviceAfter = /^ (shows|lists|prints|creates|starts|changes|generates)\b/;
const mentionBefore = /\b(of|that|by|from|after|before|for|while) $/;
const elsewhere = /\bon (a|an|another|each|every|the|these|its)\b|\bthere\b(?! is| are)|\bas root\b|\bwith sudo\b/;

/** Returns the hints in quotes, after a colon at the end of a line, and on indented lines. */
export function hintsIn(output: string): Hint[] {
  // The help of a group has examples, which run as commands of their own.
  if (/^Usage:$/m.test(output)) return [];
  const lines = output.replaceAll(/\\\n\s*/g, '').split('\n');
  const hints = lines.flatMap((text) => {
    const line = (indented.exec(text) ?? afterColon.exec(text))?.[1]?.replace(/\s+#.*|\s{2,}.*/, '');
    return line === undefined ? quotedHintsIn(text) : [{ line, isForElsewhere: false }];
  });
  return hints.filter((hint, index) => hints.findIndex(({ line }) => line === hint.line) === index);
}

/**
 * Judges a hint that repeats the command. It may leave out an argument that the rest of the message names, because
 * that argument is then the problem.
 */
export function judgeArguments(original: Call, hinted: Call, hint: Hint, output: string): Finding[] {
  if (hinted.name !== original.name || asksForHelp(hinted)) return [];
  const kept = normalizedArguments(hinted);
  const message = output.replaceAll(hint.line, '').replaceAll(/wherry [^"\n]* needs/g, '');
  const isNamed = (argument: string): boolean => {
    const [flag = '', value] = argument.split(/=(.*)/);
    return message.includes(flag) || (value !== undefined && message.includes(`"${value}"`));
  };
  const dropped = normalizedArguments(original).filter((argument) => !kept.includes(argument) && !isNamed(argument));
  if (dropped.length === 0) return [];
  return [{ rule: 'hint drops an argument', evidence: `"${hint.line}" lacks ${dropped.join(' ')}` }];
}

/** @param help the outcome of the hint's launcher with `--help` */
export function judgeLauncher(hint: Hint, help: Outcome): Finding[] {
  if (help.code === 0) return [];
  return [{ rule: 'hint cannot be started', evidence: `"${hint.line}": ${help.output.trim().split('\n')[0]}` }];
}

/** Judges the outcome of a hint that was typed as printed. */
export function judgeFollowed(hint: Hint, original: Outcome, followed: Outcome): Finding[] {
  const refusal = refusalOf(followed);
  if (refusal === undefined) return [];
  const evidence = `"${hint.line}": ${summaryOf(followed)}`;
  if (/unknown (command|flag|shorthand flag)/.test(refusal)) return [{ rule: 'hint cannot be started', evidence }];
  if (failsAlike(original, followed)) return [{ rule: 'hint leads back', evidence }];
  const needsRoot = /needs root|try sudo|EACCES|permission denied/i.test(summaryOf(followed));
  return needsRoot && !hint.line.startsWith('sudo ') ? [{ rule: 'hint lacks sudo', evidence }] : [];
}

/** @param again the outcome of the original command after all its remedies have succeeded */
export function judgeRemedies(remedies: readonly Hint[], original: Outcome, again: Outcome): Finding[] {
  if (!failsAlike(original, again)) return [];
  const lines = remedies.map(({ line }) => `"${line}"`).join(' and ');
  return [{ rule: 'hint leads back', evidence: `after ${lines}, again: ${summaryOf(again)}` }];
}

/** Judges the flags that a refusal offers on lines of their own. */
export function judgeOfferedFlags({ flags }: Call, outcome: Outcome): Finding[] {
  const offered = refusalOf(outcome)?.match(/(?<=^ +['"]?--)[\w-]+/gm) ?? [];
  return offered
    .filter((name) => !(name in flags))
    .map((name) => ({ rule: 'hint cannot be started', evidence: `the command has no flag --${name}` }));
}

/** Judges a refusal that advises creating a cluster, while the named cluster `name` exists. */
export function judgeCreationAdvice(name: string, outcome: Outcome): Finding[] {
  if (refusalOf(outcome) === undefined || new RegExp(`(?<!/)\\b${name}\\b`).test(outcome.output)) return [];
  return [{ rule: 'hint ignores the cluster', evidence: summaryOf(outcome) }];
}

export function asksForHelp({ name, args }: Call): boolean {
  return name === 'help' || args.includes('--help') || args.includes('-h');
}

function quotedHintsIn(text: string): Hint[] {
  return [...text.matchAll(quoted)].flatMap(({ 0: whole, 2: line = '', index }) => {
    const before = text.slice(0, index);
    const after = text.slice(index + whole.length);
    if (mentionBefore.test(before) || !(adviceBefore.test(before) || adviceAfter.test(after))) return [];
    const context = `${before.split(/[.;,] /).at(-1)} ${after.split(/[.;,] /)[0]}`;
    return [{ line, isForElsewhere: elsewhere.test(context) }];
  });
}

/** Numbers do not count, because messages contain ports and durations. */
function failsAlike(first: Outcome, second: Outcome): boolean {
  const [one, other] = [first, second].map((outcome) => refusalOf(outcome)?.replaceAll(/\d+/g, '0'));
  return one !== undefined && one === other;
}

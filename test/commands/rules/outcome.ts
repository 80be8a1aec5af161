import { getSystemErrorMap } from 'node:util';

/** The result of one command line. */
export interface Outcome {
  /** Undefined if a signal has ended the command. */
  readonly code: number | undefined;
  /** Standard output and standard error, in the order of their arrival. */
  readonly output: string;
  readonly stderr: string;
  /** `killed` means that the command did not end after SIGINT. */
  readonly end: 'by itself' | 'interrupted' | 'killed';
  /** Whether the command had printed nothing when it got SIGINT. */
  readonly wasSilent: boolean;
}

/** A broken rule. */
export interface Finding {
  readonly rule:
    | 'JavaScript error'
    | 'system error'
    | 'silent hang'
    | 'ignores Ctrl+C'
    | 'leaves something behind'
    | 'hint drops an argument'
    | 'hint cannot be started'
    | 'hint leads back'
    | 'hint lacks sudo'
    | 'hint ignores the cluster';
  /** One line that shows the fault. */
  readonly evidence: string;
}

const systemErrorCodes = new Set([...Array.from(getSystemErrorMap().values(), ([code]) => code), 'ENOTFOUND']);
const javaScriptError = new RegExp(
  [
    String.raw`\b(Type|Reference|Range|Syntax|Aggregate|Assertion|Abort)Error\b`,
    'is not (iterable|a function|a constructor|defined)',
    'Cannot (read|set) propert',
    String.raw`\b(undefined|NaN|Invalid Date|ERR_[A-Z_]+)\b`,
    String.raw`\[object \w+\]`,
    String.raw`^\s+at .*:\d+:\d+\)?$`,
    'bug of Wherry',
  ].join('|'),
);

/** Returns the faults that the output and the end of a command show. */
export function judgeOutcome({ output, end, wasSilent }: Outcome): Finding[] {
  const lines = output.split('\n');
  const findings: Finding[] = [];
  const fromJavaScript = lines.find((line) => javaScriptError.test(line));
  if (fromJavaScript) findings.push({ rule: 'JavaScript error', evidence: fromJavaScript });
  const fromSystem = lines.find((line) => line.match(/\bE[A-Z_]+\b/g)?.some((word) => systemErrorCodes.has(word)));
  if (fromSystem) findings.push({ rule: 'system error', evidence: fromSystem });
  if (wasSilent) findings.push({ rule: 'silent hang', evidence: 'no output and no end' });
  if (end === 'killed') findings.push({ rule: 'ignores Ctrl+C', evidence: 'no end after SIGINT' });
  return findings;
}

/** Returns the error message of a command that has refused its work, or undefined for other commands. */
export function refusalOf({ code, end, stderr }: Outcome): string | undefined {
  if (code === 0 || end !== 'by itself' || stderr.trim() === '') return undefined;
  const start = stderr.search(/^error\b/im);
  return stderr.slice(Math.max(start, 0)).trim();
}

/** Returns the files, processes and objects that a refusal has added or changed. */
export function judgeLeftovers(outcome: Outcome, added: readonly string[]): Finding[] {
  if (refusalOf(outcome) === undefined || added.length === 0) return [];
  return [{ rule: 'leaves something behind', evidence: `${added.slice(0, 5).join(', ')}; ${summaryOf(outcome)}` }];
}

/** Returns the first line of the error, or else of the output. */
export function summaryOf(outcome: Outcome): string {
  const text = refusalOf(outcome) ?? outcome.output.trim();
  // A list of errors begins on the second line.
  return text.replace(/^error:\s+/, 'error: ').split('\n')[0] ?? '';
}

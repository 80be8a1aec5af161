import { shellWord } from '@wherry/basics';

export interface CheckReport {
  /** `finding` if any plan has one, and `passed` only if all plans have passed. */
  readonly outcome: PlanResult['outcome'];
  readonly results: readonly PlanResult[];
  /** The objects and fields that were not compared, because they differ between the runs without faults. */
  readonly unstable: readonly string[];
  /** The report as the command prints it. */
  readonly text: string;
}

export interface PlanResult {
  /** The name of the plan, for the option `plans`. The runs without faults have the name `none`. */
  readonly plan: string;
  readonly fault: string;
  readonly outcome: 'passed' | 'finding' | 'undecided';
  /** The finding, or the reason why the plan is undecided. */
  readonly message: string;
  readonly differences: readonly StateDifference[];
  /** The operator's writes around the fault and its last changes, with a line for each step and for the fault. */
  readonly writes: readonly string[];
  /** The last lines that the operator has printed. */
  readonly output: readonly string[];
  /** Additional pods, Jobs and claims on the way to the right state. */
  readonly warnings: readonly string[];
  /** The time of all runs of the plan; 0 if it did not finish. */
  readonly durationMs: number;
}

export interface StateDifference {
  /** The kind and the name, such as `Job default/backup-*`. */
  readonly object: string;
  /** The path of the field. Without it, `expected` and `actual` are numbers of objects. */
  readonly field?: string;
  /** In a report, the data and the annotations of a Secret have placeholders here and in `actual`. */
  readonly expected: string;
  readonly actual: string;
}

const maxSectionLines = 14;

/** @param uncovered the lines about the plans that did not finish */
export function createReport(
  found: readonly PlanResult[],
  unstable: readonly string[],
  uncovered: readonly string[] = [],
): CheckReport {
  const results = found.map((result) => ({ ...result, differences: result.differences.map(hideSecret) }));
  const { passed = [], finding = [], undecided = [] } = Object.groupBy(results, ({ outcome }) => outcome);
  const alike = Map.groupBy([...finding, ...undecided], ({ message, differences }) =>
    [message, ...differences.flatMap(({ field }) => field ?? [])].join(),
  );
  const warnings = passed.flatMap(({ plan, warnings }) => warnings.map((text) => `${plan}: ${text}`));
  const totals = `Plans: ${passed.length} passed, ${finding.length} with a finding, ${undecided.length} undecided.`;
  const paragraphs = [
    ...alike.values().map(describeAlike),
    uncovered,
    section('Warning: these plans reached the right state, but with additional objects on the way:', warnings),
    [results.length === 0 ? 'The scenario works without faults.' : totals],
  ];
  const text = paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
  const worst = finding[0] ?? undecided[0];
  return { outcome: worst?.outcome ?? 'passed', results, unstable, text };
}

export function describeDifference(difference: StateDifference): string {
  const { object, field, expected, actual } = hideSecret(difference);
  if (field !== undefined) return `${field} of ${object} is ${actual} instead of ${expected}`;
  if (actual === '0') return `${object} is missing`;
  if (expected === '0') return `${object} exists, but should not`;
  const times = (count: string): string => (count === '1' ? 'once' : `${count} times`);
  return `${object} exists ${times(actual)} instead of ${times(expected)}`;
}

/** Returns a title with indented lines, or nothing if there are no lines. */
export function section(title: string, lines: readonly string[], maxLines: number = maxSectionLines): string[] {
  if (lines.length === 0) return [];
  const shown = lines.slice(0, maxLines);
  if (lines.length > maxLines) shown.push(`and ${lines.length - maxLines} more`);
  return [title, ...shown.map((line) => `    ${line}`)];
}

/** Formats a report as JUnit XML, in which an undecided plan is a skipped test. */
export function formatJunit({ results }: CheckReport): string {
  const count = (outcome: string): number => results.filter((result) => result.outcome === outcome).length;
  const cases = results.map((result) => {
    const attributes = `classname="check-operator" name="${escapeXml(result.plan)}" time="${result.durationMs / 1_000}"`;
    return `  <testcase ${attributes}>${junitBody(result)}</testcase>\n`;
  });
  const totals = `tests="${results.length}" failures="${count('finding')}" skipped="${count('undecided')}"`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuite name="check-operator" ${totals}>\n${cases.join('')}</testsuite>\n`;
}

/** Reports end up in the logs of CI. Annotations are hidden too, because tools keep a copy of the object in them. */
function hideSecret(difference: StateDifference): StateDifference {
  const { object, field = '', expected, actual } = difference;
  if (!object.startsWith('Secret ') || !/^(data|metadata\.annotations)\./.test(field)) return difference;
  if (expected === 'absent') return { ...difference, actual: '<hidden value>' };
  return { ...difference, expected: '<hidden value>', actual: actual === 'absent' ? actual : '<other hidden value>' };
}

function junitBody(result: PlanResult): string {
  if (result.outcome === 'passed') return '';
  const tag = result.outcome === 'finding' ? 'failure' : 'skipped';
  const details = describeResult(result).join('\n');
  return `<${tag} message="${escapeXml(result.message)}">${escapeXml(details)}</${tag}>`;
}

/** Describes the first of several equal results, and only names the plans of the others. */
function describeAlike([first, ...others]: readonly PlanResult[]): string[] {
  if (first === undefined) return [];
  const finished = others.filter(({ durationMs }) => durationMs > 0).map(({ plan }) => plan);
  return [...describeResult(first), ...section('  Plans with the same result:', finished)];
}

function describeResult(result: PlanResult): string[] {
  const { plan, fault, outcome, message, differences, writes, output, durationMs } = result;
  if (outcome === 'undecided' && durationMs === 0) return [`Undecided: ${message}.`];
  return [
    `${outcome === 'finding' ? 'Finding' : 'Undecided'}: ${message}.`,
    `  Fault: ${fault}.`,
    ...section(
      '  Differences (without the fault -> with it):',
      differences.map(
        ({ object, field = 'count', expected, actual }) => `${object} ${field}: ${expected} -> ${actual}`,
      ),
    ),
    ...section("  The operator's writes:", writes, writes.length),
    ...section("  The operator's last output:", output),
    `  Repeat it with --plan=${shellWord(plan)}`,
  ];
}

/** XML has no way to write most control characters. */
function escapeXml(text: string): string {
  return text
    .replaceAll(/[^\P{Cc}\n\t]|[\uFFFE\uFFFF]/gu, '')
    .replaceAll(/[<>&"]/g, (char) => `&#${char.charCodeAt(0)};`);
}

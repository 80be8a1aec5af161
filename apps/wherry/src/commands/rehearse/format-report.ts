import { plainText, wrapText } from '@wherry/api-commands/text';
import { alignColumns, tableLayout } from '@wherry/command-line';
import { countOf, formatRef, listNames, type ObjectRef } from '@wherry/diagnosis';
import type { Forecast, NodeVolume, Problem, RehearsalReport, Scenario } from '@wherry/rehearsal/report';
import { describeBackup, describeStore, describeUnknown, describeVerdict } from '@wherry/rehearsal/wording';
import { humanDuration } from '@wherry/basics/duration';

const width = 120;
const labelWidth = 15;
const maxUnaffected = 25;

/** Formats the report of one change. */
export function formatScenario(report: RehearsalReport): string {
  const scenario = report.scenarios[0]!;
  const { action, nodes, forecasts, store, volumes, preempted, blockers, newProblems, notes } = scenario;
  const change = { lose: `the loss of ${listNames(nodes)}`, drain: `the drain of ${nodes[0]}`, apply: 'the manifest' }[
    action
  ];
  const affected = forecasts.filter(({ verdict }) => verdict !== 'unaffected');
  const rows = affected.map((one) => [...objectCells(one.object), describeVerdict(one), podsCell(one)]);
  return joinParts([
    heading(report, change),
    store && paragraph(`${action === 'drain' ? 'If you then switch the node off: ' : ''}${describeStore(store)}`),
    ...blockers.map((one) => details(`The drain is blocked by ${nameOf(one.object)}`, one)),
    table(['NAMESPACE', 'NAME', 'VERDICT', 'PODS BEFORE/LOWEST/AFTER'], rows) ||
      `No workload or Service is affected${blockers.length > 0 ? ' while the drain is blocked' : ''}.\n`,
    ...explain(affected),
    section('Other problems of the manifest', newProblems.map(describeProblem)),
    section(
      'Preempted to make room',
      preempted.map(({ object, node }) => `${nameOf(object)} on ${node}`),
    ),
    section(`Data that exists only on ${listNames(nodes)}`, volumes.map(describeVolume)),
    formatUnaffected(scenario),
    ...notes.map((note) => paragraph(note)),
    ...closingParts(report),
  ]);
}

/** Formats the loss of each node as one table. */
export function formatOverview(report: RehearsalReport): string {
  const { scenarios, notRehearsed } = report;
  const rows = scenarios.flatMap((one) => failuresOf(one).map((cells) => [one.nodes.join(), ...cells]));
  const safe = scenarios.filter((one) => failuresOf(one).length === 0).flatMap(({ nodes }) => nodes);
  const isDegraded = scenarios.some(({ forecasts }) => forecasts.some((one) => one.verdict === 'degraded'));
  return joinParts([
    heading(report, 'the loss of each node'),
    table(['NODE', 'NAMESPACE', 'NAME', 'IF THE NODE IS LOST', 'CAUSE'], rows),
    [
      safe.length > 0 ? paragraph(`No single point of failure: ${listNames(safe)}.`) : '',
      isDegraded ? 'Workloads and Services that keep some of their pods are not listed.\n' : '',
      `For all verdicts, their causes and their prevention, run: wherry rehearse lose ${rows[0]?.[0] ?? safe[0]}\n`,
    ].join(''),
    notRehearsed.length > 0 ? paragraph(`Not rehearsed, because --timeout expired: ${listNames(notRehearsed)}.`) : '',
    ...closingParts(report),
  ]);
}

function failuresOf({ isApiAway, store, forecasts, volumes }: Scenario): string[][] {
  const causeOf = ({ dependsOn, reason = '' }: Forecast): string => {
    if (dependsOn === undefined) return reason;
    return `depends on ${dependsOn[0]}${dependsOn.length > 1 ? ', and more' : ''}`;
  };
  const backupOf = ({ backup }: NodeVolume): string =>
    backup ? `its backup is ${humanDuration(backup.ageSeconds * 1_000)} old` : 'no backup is known';
  const members =
    store?.hasMajority === false
      ? `${store.left} of ${countOf(store.members, 'store member')} left`
      : 'no control plane left';
  return [
    ...(isApiAway ? [['', 'the API', 'away for good', members]] : []),
    ...forecasts.filter(mayBeAway).map((one) => [...objectCells(one.object), describeVerdict(one), causeOf(one)]),
    ...volumes.map((one) => [...objectCells(one.object), `${one.hostPath ?? 'its data'} is lost`, backupOf(one)]),
  ];
}

function mayBeAway({ verdict }: Forecast): boolean {
  return verdict !== 'unaffected' && verdict !== 'degraded';
}

/** Objects with the same explanation share it. */
function explain(affected: readonly Forecast[]): string[] {
  const explained = affected.map((one) => ({ ...one, unknown: one.dependsOn && describeUnknown(one) }));
  const groups = Map.groupBy(explained, ({ unknown, cause, prevention }) => [unknown, cause, prevention].join('\n'));
  return [...groups.values()].map((alike) => details(alike.map(({ object }) => nameOf(object)).join(', '), alike[0]!));
}

function details(
  title: string,
  texts: Partial<Record<'unknown' | 'cause' | 'prevention', string | undefined>>,
): string {
  const { unknown, cause, prevention } = texts;
  const wrap = (text: string): string[] => wrapText(plainText(text), width - labelWidth);
  const field = (label: string, lines: readonly string[]): string =>
    `${`  ${label}:`.padEnd(labelWidth)}${lines.join(`\n${' '.repeat(labelWidth)}`)}\n`;
  return [
    paragraph(title),
    unknown && field('Unknown', wrap(unknown)),
    cause && field('Cause', wrap(cause)),
    // Commands are not wrapped, so that they can be copied.
    prevention && field('Prevention', prevention.split('\n').map(plainText)),
  ].join('');
}

function formatUnaffected({ forecasts }: Scenario): string {
  const objects = forecasts.filter(({ verdict }) => verdict === 'unaffected').map(({ object }) => object);
  if (objects.length > maxUnaffected)
    return `Unaffected: ${objects.length} workloads and Services, which -o json lists.\n`;
  const byNamespace = [...Map.groupBy(objects, ({ namespace }) => namespace)];
  return section(
    'Unaffected',
    byNamespace.map(([namespace, refs]) => `in ${namespace}: ${refs.map(formatRef).join(', ')}`),
  );
}

function closingParts({ brokenBefore, gaps, assumptions }: RehearsalReport): string[] {
  return [
    section('Broken before (see "wherry why")', brokenBefore.map(describeProblem)),
    section('Missing in the copy', gaps),
    section('Assumed', assumptions),
  ];
}

function heading({ copied }: RehearsalReport, change: string): string {
  return paragraph(
    `Rehearsed ${change} on a copy with ${countOf(copied.nodes, 'node')} and ${countOf(copied.pods, 'pod')}.`,
  );
}

function describeProblem({ object, cause }: Problem): string {
  return `${nameOf(object)}: ${cause}`;
}

function describeVolume(volume: NodeVolume): string {
  const folder = volume.hostPath ? `the folder ${volume.hostPath} of ` : '';
  return `${folder}${nameOf(volume.object)}: ${describeBackup(volume)}`;
}

function podsCell({ verdict, inCopy, pods: { before, lowest, after } }: Forecast): string {
  if (before + after === 0) return '-';
  return `${before}/${lowest}/${verdict === 'unknown' && inCopy === undefined ? '?' : after}`;
}

function objectCells(object: ObjectRef): string[] {
  return [object.namespace ?? '', formatRef(object)];
}

function nameOf(object: ObjectRef): string {
  return object.namespace ? `${formatRef(object)} in ${object.namespace}` : formatRef(object);
}

function table(header: readonly string[], rows: readonly string[][]): string {
  if (rows.length === 0) return '';
  return alignColumns([header, ...rows].map((cells) => `${cells.map(plainText).join('\t')}\n`).join(''), tableLayout);
}

function section(title: string, items: readonly string[]): string {
  return items.length === 0 ? '' : `${plainText(title)}:\n${items.map((item) => `  - ${paragraph(item, 4)}`).join('')}`;
}

function paragraph(text: string, margin = 0): string {
  return `${wrapText(plainText(text), width - margin).join(`\n${' '.repeat(margin)}`)}\n`;
}

function joinParts(parts: readonly (string | undefined)[]): string {
  return parts.filter(Boolean).join('\n');
}

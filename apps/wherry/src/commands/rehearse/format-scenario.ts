import { countOf, formatRef, listNames, type ObjectRef } from '@wherry/diagnosis';
import { outline, type Entry } from '@wherry/rehearsal/outline';
import type { Forecast, NodeVolume, Problem, RehearsalReport } from '@wherry/rehearsal/report';
import {
  clusterPartLabels,
  describeBackup,
  describeClusterPart,
  describeFailing,
  describeNeed,
  describeStore,
  describeUnknown,
  describeVerdict,
} from '@wherry/rehearsal/wording';
import {
  closingParts,
  commandText,
  field,
  describeProblem,
  firstOf,
  heading,
  joinParts,
  labelled,
  maxRows,
  nameOf,
  paragraph,
  section,
  table,
} from './report-parts.ts';

const maxDependents = 3;
const maxSimilarPreventions = 2;
const maxListedWorkloads = 12;

/** Formats the report of one change. */
export function formatScenario(report: RehearsalReport): string {
  const scenario = report.scenarios[0]!;
  const { action, nodes, store, volumes, preempted, blockers, newProblems, notes } = scenario;
  const changes = { lose: `the loss of ${listNames(nodes)}`, drain: `the drain of ${nodes[0]}`, apply: 'the manifest' };
  const { main, passing, dependent, unaffected } = outline(scenario);
  const nothing = `No workload or Service is affected${blockers.length > 0 ? ' while the drain is blocked' : ''}.\n`;
  return joinParts([
    heading(report, changes[action]),
    store && paragraph(`${action === 'drain' ? 'If you then switch the node off: ' : ''}${describeStore(store)}`),
    ...notes.map((note) => paragraph(note)),
    ...blockers.map(formatBlocker),
    main.length + passing.length === 0 ? nothing : '',
    table(['NAMESPACE', 'NAME', 'VERDICT', 'PODS BEFORE/LOWEST/AFTER'], main.map(rowOf)),
    ...explain(withoutRepeatedAdvice(main.slice(0, maxRows))),
    section('Keep some of their pods', describePassing(passing)),
    section('Other problems of the manifest', newProblems.map(describeProblem)),
    section(
      'Preempted to make room',
      preempted.map(({ object, node }) => `${nameOf(object)} on ${node}`),
    ),
    section(`Data that exists only on ${listNames(nodes)}`, volumes.map(describeVolume)),
    listWorkloads('Affected through a dependency', dependent),
    listWorkloads('Unaffected', unaffected),
    ...closingParts(report),
  ]);
}

function rowOf({ object, forecast, clusterParts: [part] }: Entry): string[] {
  const name = `${formatRef(object)}${part ? ` (${clusterPartLabels[part.type]})` : ''}`;
  return [
    object.namespace ?? '',
    name,
    describeVerdict({ ...forecast, failingRequests: undefined }),
    podsCell(forecast),
  ];
}

function podsCell({ verdict, inCopy, unknownRecovery, pods: { before, lowest, after } }: Forecast): string {
  if (before + after === 0) return '-';
  const isOpen = unknownRecovery !== undefined || (verdict === 'unknown' && inCopy === undefined);
  return `${before}/${lowest}/${isOpen ? '?' : after}`;
}

/** Most charts get the same long advice, which has no change to paste. */
function withoutRepeatedAdvice(entries: readonly Entry[]): Entry[] {
  const adviceOf = ({ forecast }: Entry) => forecast.managedBy && forecast.prevention?.split('\n')[0];
  const byAdvice = Map.groupBy(entries, adviceOf);
  return entries.map((entry) => {
    const similar = byAdvice.get(adviceOf(entry))!;
    if (!adviceOf(entry) || similar.length <= maxSimilarPreventions || entry === similar[0]) return entry;
    const prevention = `As for ${similar[0]!.object.name}, in ${entry.forecast.managedBy}. Details: -o json`;
    return { ...entry, forecast: { ...entry.forecast, prevention } };
  });
}

/** Objects with the same explanation share it. */
function explain(entries: readonly Entry[]): string[] {
  return [...Map.groupBy(entries, formatDetails)].map(
    ([details, alike]) => paragraph(alike.map(({ object }) => nameOf(object)).join(', ')) + details,
  );
}

function formatDetails({
  object,
  forecast,
  clusterParts,
  services,
  hostNames,
  dependents,
  isIncomplete,
}: Entry): string {
  const shortNameOf = (ref: ObjectRef) => (ref.namespace === object.namespace ? formatRef(ref) : nameOf(ref));
  const clients = dependents.map((one) => `${shortNameOf(one.object)}${describeNeed(one.needs)}`);
  const failing = forecast.failingRequests ? `: ${describeFailing(forecast.failingRequests)}` : '';
  return [
    ...clusterParts.map((part) => field(clusterPartLabels[part.type], describeClusterPart(part))),
    field('Cause', forecast.cause),
    field('Unknown', describeUnknown(forecast)),
    field('Services', services.length > 0 ? listNames(services.map(({ name }) => name)) + failing : undefined),
    field('Hosts', listNames(hostNames)),
    field('Needed by', ...firstOf(clients, maxDependents)),
    isIncomplete ? field('Not listed', 'More hosts or workloads need it.') : '',
    formatPrevention(forecast.prevention),
  ].join('');
}

function formatBlocker({ object, cause, prevention }: Problem): string {
  return paragraph(`The drain is blocked by ${nameOf(object)}`) + field('Cause', cause) + formatPrevention(prevention);
}

function formatPrevention(prevention: string | undefined): string {
  return labelled('Prevention', prevention?.split('\n').map(commandText) ?? []);
}

function describePassing(entries: readonly Entry[]): string[] {
  return [...Map.groupBy(entries, ({ forecast }) => describeVerdict(forecast))].map(
    ([verdict, alike]) => `${verdict}: ${listNames(alike.map(({ object }) => nameOf(object)))}`,
  );
}

function listWorkloads(title: string, forecasts: readonly Forecast[]): string {
  if (forecasts.length > maxListedWorkloads)
    return `${title}: ${countOf(forecasts.length, 'workload')}, which -o json lists.\n`;
  const byNamespace = [...Map.groupBy(forecasts, ({ object }) => object.namespace)];
  return section(
    title,
    byNamespace.map(([namespace, own]) => `in ${namespace}: ${own.map(({ object }) => formatRef(object)).join(', ')}`),
  );
}

function describeVolume(volume: NodeVolume): string {
  const folder = volume.hostPath ? `the folder ${volume.hostPath} of ` : '';
  return `${folder}${nameOf(volume.object)}: ${describeBackup(volume)}`;
}

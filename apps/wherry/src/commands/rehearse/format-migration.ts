import { countOf } from '@wherry/diagnosis';
import type {
  MigratedVolume,
  MigrationFinding,
  MigrationReport,
  NetworkValue,
} from '@wherry/rehearsal/migration/report';
import { commandText, field, firstOf, joinParts, labelled, nameOf, paragraph, section } from './report-parts.ts';

const maxEntries = 50;
const maxNames = 8;

export function formatMigration(report: MigrationReport): string {
  const { source, findings, replaced, volumes, gaps, assumptions } = report;
  const problems = formatFindings(findings.filter(({ level }) => level === 'problem'));
  const notes = formatFindings(findings.filter(({ level }) => level === 'note'));
  const results = {
    ready: 'No problem was found.',
    unknown: 'The result is unknown: no problem was found, but parts of the cluster were not checked.',
    'needs-changes': `Found ${countOf(problems.length, 'problem')}.`,
  };
  return joinParts([
    paragraph(
      `Rehearsed the migration of ${countOf(source.checkedObjects, 'object')} from Kubernetes ${source.version} to Wherry.`,
    ),
    ...chapter('PROBLEMS', firstOf(problems, maxEntries)),
    ...chapter('NOTES', firstOf(notes, maxEntries)),
    ...chapter('VOLUMES', formatVolumes(volumes)),
    ...chapter('THE NEW CLUSTER', [formatSetup(report)]),
    section(
      'Leave out, because Wherry replaces them',
      replaced.map(({ name, by }) => `${name}: ${by}`),
    ),
    section('Not checked', gaps),
    section('Assumed', assumptions),
    paragraph(results[report.verdict]),
  ]);
}

function chapter(title: string, entries: readonly string[]): string[] {
  return entries.length === 0 ? [] : [title, ...entries].map((text) => `${text.trimEnd()}\n`);
}

/** Objects with the same cause and change share an entry. */
function formatFindings(findings: readonly MigrationFinding[]): string[] {
  const detailsOf = ({ cause, change, commands = [] }: MigrationFinding): string =>
    field('Cause', cause) + field('Change', change) + labelled('Run', commands.map(commandText));
  return [...Map.groupBy(findings, detailsOf)].map(([details, alike]) => {
    const names = alike.map(({ object }) => (object ? nameOf(object) : 'The cluster'));
    const places = alike
      .filter(({ managedBy }) => managedBy !== undefined)
      .map(({ object, managedBy, changeIn }) => `${object?.name} is managed by ${managedBy}. Change ${changeIn}.`);
    const title = firstOf(names, maxNames).map((name) => paragraph(name));
    return title.join('') + details + field('Where', ...firstOf(places, maxNames));
  });
}

/** This list is never shortened, because the user could leave data behind. */
function formatVolumes(volumes: readonly MigratedVolume[]): string[] {
  return [...Map.groupBy(volumes, ({ advice }) => advice)].map(
    ([advice, alike]) => paragraph(advice) + alike.map(formatVolume).join(''),
  );
}

function formatVolume({ object, claim, type, size, node, path, importCommand }: MigratedVolume): string {
  const host = node ?? (type === 'hostPath' || type === 'local' ? 'an unknown node' : undefined);
  const facts = [type, size, host && `on ${host}`, importCommand ? undefined : path].filter(Boolean);
  const line = `  - ${commandText(`${nameOf(claim ?? object)}: ${facts.join(', ')}`)}\n`;
  return importCommand ? `${line}    ${commandText(importCommand)}\n` : line;
}

function formatSetup({ initCommand, network, replaced }: MigrationReport): string {
  const describe = ({ value, origin, isGuess }: NetworkValue): string =>
    isGuess
      ? `${value} is a guess from ${origin}. Check it in the old cluster's settings.`
      : `${value}, from ${origin}`;
  return [
    field('Pods', describe(network.podRanges)),
    field('Services', describe(network.serviceRanges)),
    field('DNS domain', describe(network.dnsDomain)),
    labelled('Run', [initCommand, ...replaced.flatMap(({ command }) => command ?? [])]),
  ].join('');
}

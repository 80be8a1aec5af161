import { humanDuration } from '@wherry/basics';
import { alignColumns, describeSystemErrors, tableLayout } from '@wherry/command-line';
import type { ClusterStatus, StatusSection } from '../../checks/cluster/cluster-status.ts';
import type { Finding } from '../../host/finding.ts';
import type { MemberHealth } from '../../store/check-store.ts';
import { formatBytes, printableLine } from '../output.ts';

/** Formats the status, with one table for each part of the cluster. */
export function formatClusterStatus({
  at,
  services,
  apiservers,
  store,
  leaders,
  nodes,
  backups,
  checks,
  outage,
}: ClusterStatus): string {
  // A time can be later than `at`, which is the start of the checks.
  const ageText = (date: Date | string | undefined): string =>
    date === undefined ? '' : humanDuration(Math.max(0, at.getTime() - new Date(date).getTime()));
  return [
    table('DAEMONS OF THIS HOST', services, ['NAME', 'STATE', 'PID', 'UP', 'RESTARTS', 'VERSION', 'HEALTH'], (s) => [
      s.name,
      s.state,
      `${s.pid ?? ''}`,
      ageText(s.startedAt),
      `${s.restarts}`,
      s.version ?? '',
      s.problem ?? 'ok',
    ]),
    table('APISERVERS', apiservers, ['SERVER', 'READY', 'VERSION', 'TOOK', 'PROBLEM'], (a) => [
      a.server,
      yesOrNo(a.ready),
      a.version ?? '',
      `${a.tookMs}ms`,
      a.problem ?? '',
    ]),
    table('STORE', store, ['MEMBER', 'ENDPOINT', 'ROLE', 'TERM', 'LAG', 'SIZE', 'PROBLEM'], (m) => [
      m.name || m.id,
      m.endpoint,
      roleOf(m),
      `${m.term ?? ''}`,
      `${m.lag ?? ''}`,
      m.sizeBytes === undefined ? '' : formatBytes(m.sizeBytes),
      m.problem ?? '',
    ]),
    table('LEADERS', leaders, ['NAME', 'HOLDER', 'RENEWED', 'PROBLEM'], (l) => [
      l.name,
      l.holder,
      ageText(l.renewedAt),
      l.expired ? 'no leader' : '',
    ]),
    table('NODES', nodes, ['NAME', 'READY', 'ROLES', 'VERSION', 'WHERRY', 'ADDRESS', 'LEASE', 'PROBLEM'], (n) => [
      n.name,
      `${yesOrNo(n.ready)}${n.schedulable ? '' : ',unschedulable'}`,
      n.roles.join(',') || '<none>',
      n.version,
      n.wherryVersion,
      n.address,
      n.leaseAgeMs === undefined ? '' : humanDuration(n.leaseAgeMs),
      n.problem ?? '',
    ]),
    ...(checks.items?.length === 0
      ? []
      : [table('CHECKS OF THIS HOST', checks, ['CHECK', 'RESULT', 'FOUND'], findingRow)]),
    ...(backups.items?.length === 0 ? [] : [backupsText(backups, ageText)]),
    ...(outage === undefined ? [] : [`WHAT TO DO\n${outage.replace(/^.*/gm, (line) => `  ${printableLine(line)}`)}\n`]),
  ].join('\n');
}

function backupsText(backups: ClusterStatus['backups'], ageText: (date: Date | undefined) => string): string {
  const text = table('BACKUPS ON THIS HOST', backups, ['DIRECTORY', 'COUNT', 'LATEST', 'SIZE', 'PROBLEM'], (b) => [
    b.directory,
    `${b.count}`,
    ageText(b.latest),
    b.sizeBytes === undefined ? '' : formatBytes(b.sizeBytes),
    b.problem ?? '',
  ]);
  const notes = (backups.items ?? []).flatMap(({ note }) => note?.split('\n') ?? []);
  return text + notes.map((note) => `  ${note}\n`).join('');
}

function findingRow({ check, ok, fatal, found, problem, remedy }: Finding): string[] {
  if (ok) return [check, 'ok', found ?? ''];
  return [check, fatal ? 'FAIL' : 'warn', `${problem}; ${remedy}`];
}

/** Returns the role of a member. Only the member itself reports whether it is the leader. */
function roleOf({ leader, learner }: MemberHealth): string {
  if (learner) return 'learner';
  if (leader === undefined) return '';
  return leader ? 'leader' : 'follower';
}

function table<T>(
  title: string,
  part: StatusSection<T>,
  columns: readonly string[],
  rowOf: (item: T) => string[],
): string {
  if (part.items === undefined) return `${title}\n  ${plainCell(part.problem)}\n`;
  if (part.items.length === 0) return `${title}\n  none\n`;
  const lines = [columns, ...part.items.map(rowOf)].map((cells) => cells.map(plainCell));
  const text = alignColumns(lines.map((cells) => cells.join('\t')).join('\n'), tableLayout);
  return `${title}\n${text
    .split('\n')
    .map((line) => `  ${line.trimEnd()}\n`)
    .join('')}`;
}

function plainCell(text: string): string {
  return printableLine(describeSystemErrors(text));
}

function yesOrNo(value: boolean): string {
  return value ? 'yes' : 'no';
}

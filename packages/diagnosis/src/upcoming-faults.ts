// An upcoming fault, such as a certificate near its end, is a finding. Its object still works, so it explains nothing else.
import { keyOf, type AffectedObject, type Fault, type Finding } from './finding.ts';

const maxEvidence = 6;

/**
 * Adds upcoming faults to the findings that already have their cause.
 * @returns those findings, and the upcoming faults that need findings of their own
 */
export function foldUpcoming(
  findings: readonly Finding[],
  faults: readonly Fault[],
): { current: Finding[]; upcoming: Fault[] } {
  const happened = new Set(faults.filter(({ level }) => level === undefined).map(identityOf));
  const upcoming = new Set(faults.filter((one) => one.level === 'upcoming' && !happened.has(identityOf(one))));
  const byPreventer = Map.groupBy(upcoming, ({ preventedBy }) => preventedBy && keyOf(preventedBy));
  const current = findings.map((finding) => {
    const consequences = finding.affected.flatMap((one) => byPreventer.get(keyOf(one)) ?? []);
    for (const one of consequences) upcoming.delete(one);
    return consequences.length === 0 ? finding : withConsequences(finding, consequences);
  });
  return { current, upcoming: [...upcoming] };
}

/** Objects of different owners can share a cause, such as one wildcard certificate. */
export function groupUpcoming(faults: readonly Fault[]): Fault[][] {
  return [...Map.groupBy(faults, ({ cause }) => cause).values()];
}

export function markAsWorking(finding: Finding): Finding {
  return { ...finding, affected: finding.affected.map((one) => ({ ...one, isIndirect: true })) };
}

function withConsequences(finding: Finding, faults: readonly Fault[]): Finding {
  const affected = new Map<string, AffectedObject>(finding.affected.map((one) => [keyOf(one), one]));
  for (const { object, preventedBy: because } of faults)
    if (!affected.has(keyOf(object))) affected.set(keyOf(object), { ...object, because, isIndirect: true });
  const causes = [...new Set(faults.map(({ cause }) => cause))].slice(0, maxEvidence);
  return { ...finding, affected: [...affected.values()], evidence: [...finding.evidence, ...causes] };
}

function identityOf({ reason, object, part }: Fault): string {
  return `${reason} ${keyOf(object)} ${part}`;
}

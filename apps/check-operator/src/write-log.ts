import type { Change } from './cluster-state.ts';
import type { Write } from './traffic.ts';

/** The course of a run that has failed. */
export interface WriteLog {
  readonly writes: readonly Write[];
  readonly changes: ReadonlyMap<number, Change>;
  /** The steps that have begun, each with the number of writes before it. */
  readonly steps: readonly { readonly title: string; readonly start: number }[];
  /** The step of the fault, and the number of writes before the fault. */
  readonly fault: { readonly step: number; readonly at: number };
  /** The labels of the objects that have a wrong state. */
  readonly wrongObjects: ReadonlySet<string>;
}

const writesBeforeFault = 4;
const writesAfterFault = 8;
const lastChanges = 3;
const maxPaths = 3;

/** Returns a line for each step, for the fault, and for the writes that can explain the failure. */
export function describeWrites(log: WriteLog): string[] {
  const { writes, changes, steps, fault } = log;
  const shown = chooseWrites(log);
  const lines: string[] = [];
  for (const [step, { title, start }] of steps.entries()) {
    const end = steps[step + 1]?.start ?? writes.length;
    const hasFault = step === fault.step;
    // Step 0 is the start of the operator, which has no file in the scenario.
    if (step === 0 && start === end && !hasFault) continue;
    const split = hasFault ? fault.at : end;
    lines.push(`-- ${title} --`, ...listWrites(writes.slice(start, split), shown, changes));
    if (hasFault) lines.push('-- the fault begins --', ...listWrites(writes.slice(split, end), shown, changes));
  }
  return lines;
}

/** The damage can come long after the fault, so the last changes are chosen too. */
function chooseWrites({ writes, changes, fault, wrongObjects }: WriteLog): Set<Write> {
  const effective = writes.filter(({ revision = 0 }) => changes.has(revision));
  return new Set([
    ...writes.slice(Math.max(0, fault.at - writesBeforeFault), fault.at + writesAfterFault),
    ...effective.slice(-lastChanges),
    ...effective.filter(({ label }) => wrongObjects.has(label)).slice(-lastChanges),
  ]);
}

function listWrites(writes: readonly Write[], shown: ReadonlySet<Write>, changes: WriteLog['changes']): string[] {
  const lines: string[] = [];
  let skipped = 0;
  for (const [index, write] of writes.entries()) {
    if (shown.has(write)) {
      const result = describeResult(write, changes);
      lines.push(`${write.verb} ${write.label}${result && ` (${result})`}`);
      continue;
    }
    skipped++;
    const next = writes[index + 1];
    if (next !== undefined && !shown.has(next)) continue;
    lines.push(skipped === 1 ? '(1 write is not shown)' : `(${skipped} writes are not shown)`);
    skipped = 0;
  }
  return lines;
}

/** Names the changed fields. Their values are left out, because they can be secret. */
function describeResult({ verb, revision, error }: Write, changes: WriteLog['changes']): string {
  if (error !== undefined) return error;
  if (revision === undefined) return 'no change';
  if (verb === 'create' || verb === 'deletecollection') return '';
  const { type = 'updated', paths = [] } = changes.get(revision) ?? {};
  const fields = paths.slice(0, maxPaths).join(', ') + (paths.length > maxPaths ? ', ...' : '');
  switch (type) {
    case 'created':
      return 'the object is new';
    case 'updated':
      return fields || 'only fields that are not compared';
    case 'terminating':
      return 'the deletion has begun';
    case 'gone':
      return fields ? `${fields}; the object is gone` : 'the object is gone';
  }
}

import { planKinds, type PlanKind } from './coverage.ts';
import { common } from './expected-state.ts';
import { withoutName } from './fields.ts';
import {
  disturbEvents,
  disturbWrite,
  recreate,
  restartWithOldList,
  type Disturbance,
  type WriteFault,
} from './disturbances.ts';
import { CheckInputError } from './options.ts';
import type { StepRecord } from './reference.ts';
import type { Write } from './traffic.ts';

/** One fault at one point of the scenario. */
export interface Plan {
  /** The kind of fault, the step and the target, such as `kill:1:create:Job:default/backup-*:1`. */
  readonly name: string;
  readonly kind: PlanKind;
  readonly step: number;
  readonly description: string;
  readonly disturb: Disturbance;
  /** The same actions without the fault, if the plan adds actions to the scenario. */
  readonly control?: Disturbance;
}

const writeFaults: Record<WriteFault, (write: string) => string> = {
  kill: (write) => `the operator was killed after ${write}, and started again`,
  'lost-answer': (write) => `${write} was done, but the answer was lost and the watch event was late`,
  timeout: (write) => `${write} was done, but answered with 504`,
  conflict: (write) => `${write} was rejected with 409 Conflict`,
  error: (write) => `${write} was rejected with 500`,
};

/** Returns the plans that all runs without faults allow, or those that `wanted` selects. */
export function choosePlans(references: readonly (readonly StepRecord[])[], wanted: readonly string[]): Plan[] {
  const labels = common(
    references.map((records) => records.flatMap(({ changes }) => changes.map(({ label }) => label))),
  );
  // A name that only some runs have written is random, and cannot identify a write.
  const identify = ({ verb, label }: Write): string => `${verb} ${labels.has(label) ? label : withoutName(label)}`;
  const ofRuns = references.map((records) =>
    records.flatMap((record, step) => [...writePlans(record, step, identify), ...watchPlans(record, step)]),
  );
  const certain = common(ofRuns.map((plans) => plans.map(({ name }) => name)));
  const byName = new Map(ofRuns.flat().map((plan) => [plan.name, plan]));
  const all = [...byName.values()];
  // A plan that only some runs allow must be asked for by its full name.
  const selects = (start: string, { name }: Plan): boolean =>
    name === start || (certain.has(name) && name.startsWith(`${start}:`));
  const unknown = wanted.find((start) => start !== 'none' && !all.some((plan) => selects(start, plan)));
  if (unknown !== undefined) {
    throw new CheckInputError(
      `no plan matches "${unknown}", because the operator sent no such request in the runs without faults`,
    );
  }
  const starts = wanted.length > 0 ? wanted : planKinds;
  return all.filter((plan) => starts.some((start) => selects(start, plan)));
}

/** Returns a plan for each fault of each write in a step. */
function writePlans({ changes }: StepRecord, step: number, identify: (write: Write) => string): Plan[] {
  const plans: Plan[] = [];
  for (const [identity, writes] of Map.groupBy(changes, identify)) {
    for (const [earlier, { canConflict }] of writes.entries()) {
      const title = earlier > 0 ? `"${identity}" number ${earlier + 1}` : `"${identity}"`;
      for (const fault of Object.keys(writeFaults) as WriteFault[]) {
        if (fault === 'conflict' && !canConflict) continue;
        plans.push({
          ...identityOf(fault, step, `${identity} ${earlier + 1}`),
          description: writeFaults[fault](title),
          disturb: disturbWrite(fault, (write) => identify(write) === identity, earlier),
        });
      }
    }
  }
  return plans;
}

/** Returns the plans that let the operator's cache fall behind in a step. */
function watchPlans(record: StepRecord, step: number): Plan[] {
  if (step === 0) return [];
  const kinds = [...record.kindsWithEvents];
  const late = kinds.map((kind) => ({
    ...identityOf('late-events', step, kind),
    description: `the watch events of the kind ${kind} were late`,
    disturb: disturbEvents(kind, 'late'),
  }));
  const lost = kinds.map((kind) => ({
    ...identityOf('lost-events', step, kind),
    description: `the watch of the kind ${kind} missed its events, and ended with 410 Gone`,
    disturb: disturbEvents(kind, 'lost'),
  }));
  const oldLists = kinds
    .filter((kind) => record.kindsOfAnyAge.has(kind))
    .map((kind) => ({
      ...identityOf('old-list', step, kind),
      description: `the operator was restarted at the end, and its list of the kind ${kind} was from before the step`,
      disturb: restartWithOldList(kind),
    }));
  const recreated = [...record.replaceable].map(([label, manifest]) => ({
    ...identityOf('recreate', step, label),
    description: `${label} was deleted and created again while the operator's watches were interrupted`,
    disturb: recreate(manifest, 'unseen'),
    control: recreate(manifest, 'seen'),
  }));
  return [...late, ...lost, ...oldLists, ...recreated];
}

function identityOf(kind: PlanKind, step: number, target: string): Pick<Plan, 'name' | 'kind' | 'step'> {
  return { name: `${kind}:${step}:${target.replaceAll(' ', ':')}`, kind, step };
}

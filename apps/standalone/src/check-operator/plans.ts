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
export const planKinds: readonly string[] = [
  ...Object.keys(writeFaults),
  'late-events',
  'lost-events',
  'recreate',
  'old-list',
];

/**
 * Returns the plans that all runs without faults allow, or those that `wanted` selects. The kinds alternate, so that a
 * short budget covers all of them.
 */
export function choosePlans(references: readonly (readonly StepRecord[])[], wanted: readonly string[]): Plan[] {
  const labels = common(
    references.map((records) => records.flatMap(({ changes }) => changes.map(({ label }) => label))),
  );
  const identify = ({ verb, label }: Write): string => `${verb} ${labels.has(label) ? label : withoutName(label)}`;
  const ofRuns = references.map((records) =>
    records.flatMap((record, step) => [...writePlans(record, step, identify), ...watchPlans(record, step)]),
  );
  const certain = common(ofRuns.map((plans) => plans.map(({ name }) => name)));
  const all = [...new Map(ofRuns.flat().map((plan) => [plan.name, plan])).values()];
  const selects = (start: string, { name }: Plan): boolean =>
    name === start || (certain.has(name) && name.startsWith(`${start}:`));
  const unknown = wanted.find((start) => start !== 'none' && !all.some((plan) => selects(start, plan)));
  if (unknown !== undefined)
    throw new CheckInputError(
      `no plan matches "${unknown}", because the operator sent no such request in the runs without faults`,
    );
  const chosen = all.filter((plan) => (wanted.length > 0 ? wanted : planKinds).some((start) => selects(start, plan)));
  const byKind = planKinds.map((kind) => chosen.filter(({ name }) => name.startsWith(`${kind}:`)));
  return chosen.flatMap((_plan, index) => byKind.flatMap((plans) => plans[index] ?? []));
}

function writePlans({ changes }: StepRecord, step: number, identify: (write: Write) => string): Plan[] {
  return [...Map.groupBy(changes, identify)].flatMap(([identity, writes]) =>
    writes.flatMap(({ canConflict }, earlier) =>
      (Object.keys(writeFaults) as WriteFault[])
        .filter((fault) => fault !== 'conflict' || canConflict)
        .map((fault) => ({
          name: nameOf(fault, step, `${identity} ${earlier + 1}`),
          step,
          description: writeFaults[fault](`"${identity}"${earlier > 0 ? ` number ${earlier + 1}` : ''}`),
          disturb: disturbWrite(fault, (write) => identify(write) === identity, earlier),
        })),
    ),
  );
}

function watchPlans(record: StepRecord, step: number): Plan[] {
  if (step === 0) return [];
  const plan = (kind: string, target: string, disturb: Disturbance, description: string): Plan => ({
    name: nameOf(kind, step, target),
    step,
    description,
    disturb,
  });
  const kinds = [...record.kindsWithEvents];
  return [
    ...kinds.map((kind) =>
      plan('late-events', kind, disturbEvents(kind, 'late'), `the watch events of the kind ${kind} were late`),
    ),
    ...kinds.map((kind) =>
      plan(
        'lost-events',
        kind,
        disturbEvents(kind, 'lost'),
        `the watch of the kind ${kind} missed its events, and ended with 410 Gone`,
      ),
    ),
    ...kinds
      .filter((kind) => record.kindsOfAnyAge.has(kind))
      .map((kind) =>
        plan(
          'old-list',
          kind,
          restartWithOldList(kind),
          `the operator was restarted at the end, and its list of the kind ${kind} was from before the step`,
        ),
      ),
    ...[...record.replaceable].map(([label, manifest]) => ({
      ...plan(
        'recreate',
        label,
        recreate(manifest, 'unseen'),
        `${label} was deleted and created again while the operator's watches were interrupted`,
      ),
      control: recreate(manifest, 'seen'),
    })),
  ];
}

function nameOf(kind: string, step: number, target: string): string {
  return `${kind}:${step}:${target.replaceAll(' ', ':')}`;
}

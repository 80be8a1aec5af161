import { namespaces, nodes, pods, type Resource } from '@wherry/api';
import type { Random } from '../../world/random.ts';
import { faultSteps } from './fault-steps.ts';
import { companions, workloads, type Kind } from './kinds.ts';
import type { Step } from './step.ts';
import { dependentStep, namespaceStep, nodeStep, objectStep } from './user-steps.ts';

export interface PlannedStep extends Step {
  readonly index: number;
  readonly round: number;
  /** The time from the start of the round. */
  readonly atMs: number;
}

/** A later step would repair a missed wake-up, so there are many short rounds, each with its own check. */
const rounds = 14;

/**
 * Returns the steps of a seed. Each run uses only a few kinds, so that its steps meet each other, and a fault is aimed at
 * the action that follows it.
 */
export function planSteps(random: Random, only: readonly string[] | undefined): PlannedStep[] {
  const chosen = Array.from({ length: 1 + random.below(2) }, () => random.pick(workloads));
  const kinds = only?.flatMap(kindsCalled) ?? [
    ...chosen,
    ...chosen,
    ...companions.filter(() => random.chance(0.3)).flat(),
  ];
  const weights = {
    object: 12,
    dependent: random.pick([1, 3, 8]),
    node: random.pick([0, 0.5, 2]),
    namespace: random.pick([0, 0, 0.3]),
  };
  const restarts = random.pick([0, 0.3, 1]);
  const busyNodes = new Set<string>();
  const steps: PlannedStep[] = [];
  let kind = kinds[0]!;
  for (let round = 0; round < rounds; round++) {
    const actions = 2 + random.below(8);
    let atMs = 0;
    for (let count = 0; count < actions; count++) {
      if (random.chance(0.4)) kind = random.pick(kinds);
      const { step, targets } = planAction(random, random.weighted(weights), kind, busyNodes);
      const faults = count === 0 || random.chance(0.3) ? faultSteps(random, targets as Resource[], restarts) : [];
      for (const one of [...faults, step]) steps.push({ ...one, index: steps.length, round, atMs });
      atMs += random.between(0, random.pick([50, 500, 2_000, 8_000]));
    }
  }
  return steps;
}

/** Returns a step of the user, and the resources at which a fault before it is aimed. */
function planAction(
  random: Random,
  type: 'object' | 'dependent' | 'node' | 'namespace',
  kind: Kind,
  busyNodes: Set<string>,
) {
  const related = [kind.resource, ...kind.related];
  switch (type) {
    case 'object':
      return { step: objectStep(random, kind), targets: related };
    case 'dependent':
      return { step: dependentStep(random, random.pick(related)), targets: related };
    case 'node':
      return { step: nodeStep(random, busyNodes), targets: [nodes, pods] };
    case 'namespace':
      return { step: namespaceStep(), targets: [namespaces, kind.resource] };
  }
}

function kindsCalled(name: string): Kind[] {
  const found = [...workloads, ...companions.flat()].filter(({ resource }) => resource.kind === name);
  if (found.length === 0) throw new Error(`the simulation has no kind ${name}`);
  return found;
}

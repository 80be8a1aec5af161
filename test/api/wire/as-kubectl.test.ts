import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { oldAndNew } from '../../harness/programs.ts';
import { apply } from './command-lines/apply.ts';
import { change } from './command-lines/change.ts';
import { create } from './command-lines/create.ts';
import { describe as descriptions } from './command-lines/describe.ts';
import { read } from './command-lines/read.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';
import { runBothSides } from './side-by-side.ts';

/** Compares `wherry` with the newest kubectl: the same commands on the same server must have the same output. */
let plane: ControlPlane;
/** These controllers are disabled, because their changes of the objects could appear between the two commands. */
const atRest = [
  'cronjob',
  'daemonset',
  'disruption',
  'horizontal-pod-autoscaler',
  'job',
  'persistentvolume-binder',
  'replicationcontroller',
  'statefulset',
];
beforeAll(async () => {
  const off = atRest.map((name) => `-${name}-controller`);
  plane = await startControlPlane([], [`--controllers=*,${off.join(',')}`]);
});
afterAll(() => plane?.stop());

const newest = oldAndNew.at(-1);
const scenarios = [...apply, ...change, ...create, ...descriptions, ...read];

describe('wherry has the same output as kubectl 1.36', () => {
  test.for(scenarios)('$name', { timeout: 600_000 }, async (scenario) => {
    expect(newest?.name).toBe('kubectl 1.36');
    const { theirs, ours } = await runBothSides(plane, newest?.path ?? '', scenario);
    expect(ours).toEqual(theirs);
  });
});

import { containers } from './containers.ts';
import { creation } from './creation.ts';
import { deletions } from './deletions.ts';
import { questions } from './questions.ts';
import { rollouts } from './rollouts.ts';
import { scheduling } from './scheduling.ts';
import type { SetUp } from './set-up.ts';
import { traffic } from './traffic.ts';

export const setUps: readonly SetUp[] = [
  ...containers,
  ...scheduling,
  ...creation,
  ...rollouts,
  ...traffic,
  ...questions,
  ...deletions,
];

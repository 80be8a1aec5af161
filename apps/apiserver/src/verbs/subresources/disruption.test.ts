import { expect, test } from 'vitest';
import { refusal } from '../../testing/objects.ts';
import { decrementBudget } from './disruption.ts';

const disruptedPods = Object.fromEntries(Array.from({ length: 2001 }, (_, i) => [`pod-${i}`, '2020-01-01T00:00:00Z']));

test.each([
  ['pdb disruptions allowed is negative', { disruptionsAllowed: -1 }],
  ['too many pending evictions not confirmed by PDB controller', { disruptionsAllowed: 1, disruptedPods }],
])('a forbidden eviction names the budget as its cause: %s', async (why, status) => {
  const evict = async () => decrementBudget({ metadata: { name: 'web' }, spec: {}, status }, 'a', new Date(0));
  const message = `The disruption budget web does not allow evicting pods currently: ${why}`;
  expect((await refusal(evict())).status).toMatchObject({
    code: 403,
    details: { name: 'web', causes: [{ reason: 'DisruptionBudget', message }] },
  });
});

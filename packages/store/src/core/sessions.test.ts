import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { admitBatch, maxUnsettledBatches, wasApplied } from './sessions.ts';
import { createState } from './state.ts';

describe('a batch that arrives more than once', () => {
  test('is applied once, whatever the order of batches and their duplicates', () => {
    fc.assert(
      fc.property(
        fc.array(fc.record({ origin: fc.integer({ min: 1, max: 5 }), sequence: fc.integer({ min: 1, max: 30 }) })),
        (arrivals) => {
          const state = createState();
          const admitted = new Set<string>();
          for (const { origin, sequence } of arrivals) {
            const name = `${origin}/${sequence}`;
            expect(wasApplied(state, origin, sequence)).toBe(admitted.has(name));
            expect(admitBatch(state, { origin, sequence, settledBelow: 0 })).toBe(!admitted.has(name));
            admitted.add(name);
          }
        },
      ),
    );
  });

  test('is refused after it is settled, even if it never arrived before', () => {
    const state = createState();
    expect(admitBatch(state, { origin: 1, sequence: 3, settledBelow: 3 })).toBe(true);
    expect(admitBatch(state, { origin: 1, sequence: 2, settledBelow: 1 })).toBe(false);
    expect(admitBatch(state, { origin: 1, sequence: 4, settledBelow: 2 })).toBe(true);
    expect(state.sessions).toEqual([{ origin: 1, settledBelow: 3, applied: [3, 4] }]);
    expect(admitBatch(state, { origin: 1, sequence: 9, settledBelow: 5 })).toBe(true);
    expect(state.sessions).toEqual([{ origin: 1, settledBelow: 5, applied: [9] }]);
  });

  test('is detected for the last 64 active proposers', () => {
    const state = createState();
    for (let origin = 1; origin <= 64; origin++) admitBatch(state, { origin, sequence: 1, settledBelow: 1 });
    admitBatch(state, { origin: 1, sequence: 2, settledBelow: 1 });
    admitBatch(state, { origin: 65, sequence: 1, settledBelow: 1 });
    expect(state.sessions).toHaveLength(64);
    expect(wasApplied(state, 1, 1)).toBe(true);
    expect(wasApplied(state, 2, 1)).toBe(false);
    expect(state.sessions.at(-1)).toMatchObject({ origin: 65 });
  });

  test('is detected within a limit, even if the proposer settles nothing', () => {
    const state = createState();
    for (let sequence = 1; sequence <= maxUnsettledBatches + 10; sequence++) {
      expect(admitBatch(state, { origin: 1, sequence, settledBelow: 0 })).toBe(true);
    }
    expect(state.sessions[0]?.applied).toHaveLength(maxUnsettledBatches);
    for (const sequence of [1, 10, 11, maxUnsettledBatches]) {
      expect(admitBatch(state, { origin: 1, sequence, settledBelow: 0 })).toBe(false);
    }
  });
});

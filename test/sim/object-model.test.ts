import { describe, expect, test } from 'vitest';
import { checkLinearizability, type Operation } from '../harness/store/linearizability.ts';
import { objectModel, type ObjectInput, type ObjectOutput } from '../harness/store/object-model.ts';

type Op = Omit<Operation<ObjectInput, ObjectOutput>, 'called' | 'returned'>;

const read = (value: string, version: number): Op => ({
  input: { type: 'read' },
  output: { outcome: 'read', value, version },
});
const readNothing: Op = { input: { type: 'read' }, output: { outcome: 'missing' } };
const create = (value: string, version: number): Op => ({
  input: { type: 'create', value },
  output: { outcome: 'done', version },
});
const update = (value: string, version: number, from?: number): Op => ({
  input: { type: 'update', value, from },
  output: { outcome: 'done', version },
});
const remove: Op = { input: { type: 'delete' }, output: { outcome: 'done' } };
const refused = (input: ObjectInput, outcome: 'missing' | 'exists' | 'conflict'): Op => ({
  input,
  output: { outcome },
});
const unanswered = (input: ObjectInput): Op => ({ input });

/** Checks operations that are executed one after another. */
function inTurn(...operations: Op[]): boolean | undefined {
  const timed = operations.map((operation, i) => ({ ...operation, called: 2 * i, returned: 2 * i + 1 }));
  return checkLinearizability(objectModel, timed).linearizable;
}

/** Checks concurrent operations: all are called before the first one returns. */
function together(...operations: Op[]): boolean | undefined {
  const timed = operations.map((operation, i) => ({ ...operation, called: i, returned: operations.length + i }));
  return checkLinearizability(objectModel, timed).linearizable;
}

describe('good histories', () => {
  test('an object from its creation to its deletion', () =>
    expect(
      inTurn(
        readNothing,
        create('a', 3),
        read('a', 3),
        update('b', 5, 3),
        update('c', 6),
        remove,
        readNothing,
        create('d', 9),
      ),
    ).toBe(true));
  test('rejected operations change nothing', () =>
    expect(
      inTurn(
        refused({ type: 'update', value: 'x' }, 'missing'),
        refused({ type: 'delete' }, 'missing'),
        create('a', 3),
        refused({ type: 'create', value: 'x' }, 'exists'),
        update('b', 4),
        refused({ type: 'update', value: 'x', from: 3 }, 'conflict'),
        read('b', 4),
      ),
    ).toBe(true));
  test('one of two updates of the same version succeeds', () =>
    expect(
      together(create('a', 3), update('b', 4, 3), refused({ type: 'update', value: 'c', from: 3 }, 'conflict')),
    ).toBe(true));
  test('a write without a response has an effect later, or never', () => {
    const lost = unanswered({ type: 'update', value: 'b' });
    expect(inTurn(create('a', 3), lost, read('b', 4), update('c', 5, 4))).toBe(true);
    expect(inTurn(create('a', 3), lost, read('a', 3), read('a', 3))).toBe(true);
    expect(inTurn(create('a', 3), lost, read('a', 3), read('b', 4))).toBe(true);
  });
  test('a deletion without a response', () =>
    expect(inTurn(create('a', 3), unanswered({ type: 'delete' }), readNothing, create('b', 5))).toBe(true));
});

describe('bad histories', () => {
  test('a stale read', () => expect(inTurn(create('a', 3), update('b', 4, 3), read('a', 3))).toBe(false));
  test('a stale read of a deleted object', () => expect(inTurn(create('a', 3), remove, read('a', 3))).toBe(false));
  test('a lost write', () => expect(inTurn(create('a', 3), readNothing)).toBe(false));
  test('a newer value is read before an older one during a write', () => {
    const operations: Operation<ObjectInput, ObjectOutput>[] = [
      { ...create('a', 3), called: 1, returned: 2 },
      { ...update('b', 4), called: 3, returned: 10 },
      { ...read('b', 4), called: 4, returned: 5 },
      { ...read('a', 3), called: 6, returned: 7 },
    ];
    expect(checkLinearizability(objectModel, operations).linearizable).toBe(false);
  });
  test('two updates of the same version succeed', () =>
    expect(together(create('a', 3), update('b', 4, 3), update('c', 5, 3))).toBe(false));
  test('a conflict without another write', () =>
    expect(inTurn(create('a', 3), refused({ type: 'update', value: 'b', from: 3 }, 'conflict'))).toBe(false));
  test('a rejected update has an effect', () =>
    expect(
      inTurn(
        create('a', 3),
        update('b', 4),
        refused({ type: 'update', value: 'c', from: 3 }, 'conflict'),
        read('c', 5),
      ),
    ).toBe(false));
  test('a version that decreases', () => {
    expect(inTurn(create('a', 3), update('b', 2))).toBe(false);
    expect(inTurn(create('a', 3), remove, create('b', 3))).toBe(false);
    expect(inTurn(create('a', 3), unanswered({ type: 'update', value: 'b' }), read('b', 2))).toBe(false);
  });
  test('the right value with a wrong version', () => expect(inTurn(create('a', 3), read('a', 4))).toBe(false));
  test('two creations without a deletion', () => expect(inTurn(create('a', 3), create('b', 4))).toBe(false));
});

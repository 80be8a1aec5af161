import { describe, expect, test } from 'vitest';
import { initialInformerState, stepInformer, type InformerInput, type InformerState } from './informer-state.ts';

/** Applies inputs at the given times and returns the states as text. */
function runInputs(inputs: readonly (readonly [atMs: number, input: InformerInput])[], jitter = 0): string[] {
  const currentState = [describeState(initialInformerState)];
  let state = initialInformerState;
  for (const [atMs, input] of inputs) {
    state = stepInformer(state, input, atMs, jitter);
    currentState.push(describeState(state));
  }
  return currentState;
}
function describeState(state: InformerState): string {
  const version = state.resourceVersion === '' ? 'newest' : state.resourceVersion;
  if (state.name !== 'waiting') return `${state.name} ${version}`;
  return `waiting ${state.delayMs} to ${state.next} ${version}`;
}

test('lists from the cache of the apiserver, watches from there, and resumes a lost watch', () => {
  expect(
    runInputs([
      [0, { type: 'listed', resourceVersion: '5' }],
      [10, { type: 'progress', resourceVersion: '9' }],
      [300_000, { type: 'watchEnded' }],
      [300_001, { type: 'progress', resourceVersion: '12' }],
      [300_002, { type: 'watchEnded', failure: 'unavailable' }],
      [300_102, { type: 'waited' }],
    ]),
  ).toEqual([
    'listing 0',
    'watching 5',
    'watching 9',
    'watching 9',
    'watching 12',
    'waiting 100 to watch 12',
    'watching 12',
  ]);
});

test('lists the newest objects when its resourceVersion has expired', () => {
  expect(
    runInputs([
      [0, { type: 'listed', resourceVersion: '5' }],
      [1, { type: 'watchEnded', failure: 'expired' }],
      [2, { type: 'listed', resourceVersion: '90' }],
    ]),
  ).toEqual(['listing 0', 'watching 5', 'listing newest', 'watching 90']);
});

test('retries an expired list immediately once, and then with back-off', () => {
  expect(
    runInputs([
      [0, { type: 'listFailed', failure: 'expired' }],
      [1, { type: 'listFailed', failure: 'expired' }],
    ]),
  ).toEqual(['listing 0', 'listing newest', 'waiting 100 to list newest']);
});

test('doubles the back-off up to 30 s and resets it after a working watch', () => {
  let state = stepInformer(initialInformerState, { type: 'listed', resourceVersion: '5' }, 0, 0);
  const delays: number[] = [];
  for (let i = 0; i < 12; i++) {
    state = stepInformer(state, { type: 'watchEnded', failure: 'unavailable' }, i, 0);
    delays.push(state.name === 'waiting' ? state.delayMs : -1);
    state = stepInformer(state, { type: 'waited' }, i, 0);
  }
  expect(delays.slice(0, 3)).toEqual([100, 200, 400]);
  expect(delays.at(-1)).toBe(30_000);
  state = stepInformer(state, { type: 'progress', resourceVersion: '6' }, 100, 0);
  state = stepInformer(state, { type: 'watchEnded', failure: 'unavailable' }, 101, 0.5);
  expect(describeState(state)).toBe('waiting 150 to watch 6');
});

test('retries a closed port after a few seconds, however long the server is away', () => {
  let state = stepInformer(initialInformerState, { type: 'listed', resourceVersion: '5' }, 0, 0);
  for (let i = 0; i < 12; i++) {
    state = stepInformer(state, { type: 'waited' }, i, 0);
    state = stepInformer(state, { type: 'watchEnded', failure: 'refused' }, i, 0);
  }
  expect(describeState(state)).toBe('waiting 3200 to watch 5');
});

test('backs off if the server ends each watch immediately', () => {
  expect(
    runInputs([
      [0, { type: 'listed', resourceVersion: '5' }],
      [1, { type: 'watchEnded' }],
    ]).at(-1),
  ).toBe('waiting 100 to watch 5');
});

test.each(['expired', 'rejected'] as const)('backs off if each list works and each watch is %s', (failure) => {
  let state = initialInformerState;
  for (let atMs = 0; atMs < 20; atMs++) {
    state = stepInformer(state, { type: 'waited' }, atMs, 0);
    state = stepInformer(state, { type: 'listed', resourceVersion: '5' }, atMs, 0);
    state = stepInformer(state, { type: 'watchEnded', failure }, atMs, 0);
  }
  expect(state).toMatchObject({ name: 'waiting', delayMs: 30_000 });
});

test('backs off if each watch ends after a bookmark without progress', () => {
  expect(
    runInputs([
      [0, { type: 'listed', resourceVersion: '5' }],
      [1, { type: 'progress', resourceVersion: '5' }],
      [2, { type: 'watchEnded' }],
    ]).at(-1),
  ).toBe('waiting 100 to watch 5');
});

describe('a permanent error', () => {
  test('causes a new list after the back-off', () => {
    expect(
      runInputs([
        [0, { type: 'listed', resourceVersion: '5' }],
        [5_000, { type: 'watchEnded', failure: 'rejected' }],
        [5_100, { type: 'waited' }],
      ]),
    ).toEqual(['listing 0', 'watching 5', 'waiting 100 to list 5', 'listing 5']);
  });
});

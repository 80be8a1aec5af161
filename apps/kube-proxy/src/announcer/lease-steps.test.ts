import { expect, test } from 'vitest';
import {
  addressLifetimeMs,
  type AnnouncerState,
  leaseDurationMs,
  nextLeaseSteps,
  observeLease,
  type ObservedLease,
} from './lease-steps.ts';

const address = '192.0.2.1';
const heldBy = (holder: string, sinceMs: number): Map<string, ObservedLease> =>
  new Map([[address, { holder, renewTime: 't', sinceMs }]]);
const stateOf = (changes: Partial<AnnouncerState>): AnnouncerState => ({
  node: 'one',
  addresses: new Map([[address, true]]),
  leases: new Map(),
  renewedMs: new Map(),
  triedMs: new Map(),
  ...changes,
});

test('takes an address that no node holds, and renews it every two seconds', () => {
  expect(nextLeaseSteps(stateOf({}), 0).steps).toEqual([{ address, action: 'hold' }]);
  const held = stateOf({ leases: heldBy('one', 0), renewedMs: new Map([[address, 0]]) });
  expect(nextLeaseSteps(held, 0)).toEqual({ steps: [], waitMs: 2_000 });
  expect(nextLeaseSteps(held, 2_000).steps).toEqual([{ address, action: 'hold' }]);
});

test('takes the address of another node only after its lease, when the kernel there has removed the address', () => {
  const state = stateOf({ leases: heldBy('two', 100) });
  expect(nextLeaseSteps(state, 100)).toEqual({ steps: [], waitMs: leaseDurationMs });
  expect(nextLeaseSteps(state, 100 + leaseDurationMs).steps).toEqual([{ address, action: 'hold' }]);
  expect(addressLifetimeMs + 1_250).toBeLessThan(leaseDurationMs);
  expect(nextLeaseSteps(stateOf({ leases: heldBy('', 100) }), 100).steps).toHaveLength(1);
});

test('measures a lease from the last renewal that it has seen', () => {
  const first = observeLease(undefined, { holderIdentity: 'two', renewTime: 'a' }, 5);
  expect(observeLease(first, { holderIdentity: 'two', renewTime: 'a' }, 9)).toBe(first);
  expect(observeLease(first, { holderIdentity: 'two', renewTime: 'b' }, 9).sinceMs).toBe(9);
});

test('releases an address that it cannot serve, and deletes the Lease of one that no Service has', () => {
  const mine = heldBy('one', 0);
  const unusable = new Map([[address, false]]);
  expect(nextLeaseSteps(stateOf({ leases: mine, addresses: unusable }), 1).steps).toEqual([
    { address, action: 'release' },
  ]);
  expect(nextLeaseSteps(stateOf({ leases: heldBy('two', 0), addresses: unusable }), 9_000).steps).toEqual([]);
  expect(nextLeaseSteps(stateOf({ leases: mine, addresses: new Map() }), 1).steps).toEqual([
    { address, action: 'delete' },
  ]);
  expect(nextLeaseSteps(stateOf({ leases: heldBy('two', 0), addresses: new Map() }), 1).steps).toEqual([]);
});

test('waits half a second after a failure', () => {
  const state = stateOf({ triedMs: new Map([[address, 0]]) });
  expect(nextLeaseSteps(state, 100)).toEqual({ steps: [], waitMs: 400 });
});

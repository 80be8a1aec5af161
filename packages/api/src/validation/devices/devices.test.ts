import { expect, test } from 'vitest';
import { deviceTaintRules, resourceClaims, resourceSlices } from '../../resources/devices.ts';
import { createErrors, statusErrors, updateErrors } from '../../testing/validation.ts';

const claim = (...requests: object[]) => ({
  metadata: { name: 'c', namespace: 'default' },
  spec: { devices: { requests } },
});
const exactly = { deviceClassName: 'gpu', allocationMode: 'ExactCount', count: 1 };

test('a device request is either exact or a list of alternatives', () => {
  expect(createErrors(resourceClaims, claim({ name: 'a', exactly }))).toEqual([]);
  expect(createErrors(resourceClaims, claim({ name: 'a' }))).toEqual([
    'spec.devices.requests[0]: Required value: exactly one of `exactly` or `firstAvailable` is required',
  ]);
  expect(createErrors(resourceClaims, claim({ name: 'a', exactly: { ...exactly, allocationMode: 'All' } }))).toEqual([
    "spec.devices.requests[0].exactly.count: Invalid value: 1: must not be specified when allocationMode is 'All'",
  ]);
});

test('the spec of a resource claim is immutable', () => {
  const errors = updateErrors(resourceClaims, claim({ name: 'b', exactly }), claim({ name: 'a', exactly }));
  expect(errors).toEqual([expect.stringMatching(/^spec: Invalid value: .*: field is immutable$/)]);
});

test('a resource slice selects its nodes in exactly one way', () => {
  const pool = { name: 'p', generation: 1, resourceSliceCount: 1 };
  const slice = (spec: object) => ({ metadata: { name: 's' }, spec: { driver: 'gpu.example.com', pool, ...spec } });
  expect(createErrors(resourceSlices, slice({ nodeName: 'n1' }))).toEqual([]);
  expect(createErrors(resourceSlices, slice({}))).toEqual([
    'spec: Required value: exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required',
  ]);
});

test('a range with steps has no negative amounts', () => {
  const errors = (validRange: object) => {
    const capacity = { memory: { value: '8', requestPolicy: { default: '1', validRange } } };
    const devices = [{ name: 'a', allowMultipleAllocations: true, capacity }];
    const spec = { driver: 'a', allNodes: true, pool: { name: 'p', resourceSliceCount: 1 }, devices };
    return createErrors(resourceSlices, { metadata: { name: 's' }, spec }).map(
      (error) => error.split('validRange.')[1],
    );
  };
  expect(errors({ min: '0', step: '1' })).toEqual([]);
  expect(errors({ min: '-1', step: '1' })).toEqual(['min: Invalid value: "-1": must be greater than or equal to 0']);
});

test('a DeviceTaintRule needs a valid selector and taint, and has at most eight conditions', () => {
  const rule = { metadata: { name: 'r' }, spec: { taint: { key: 'a', effect: 'None' } } };
  expect(createErrors(deviceTaintRules, rule)).toEqual([]);
  const spec = { deviceSelector: { driver: '_', pool: '', device: 'A' }, taint: { key: 'a' } };
  expect(createErrors(deviceTaintRules, { ...rule, spec }).map((error) => error.split(':')[0])).toEqual([
    'spec.deviceSelector.driver',
    'spec.deviceSelector.pool',
    'spec.deviceSelector.device',
    'spec.taint.effect',
  ]);
  const condition = { status: 'True', reason: 'Test', lastTransitionTime: '2024-01-01T00:00:00Z' };
  const conditions = Array.from({ length: 9 }, (_, index) => ({ ...condition, type: `Type${index}` }));
  expect(statusErrors(deviceTaintRules, { ...rule, status: { conditions } })).toEqual([
    'status.conditions: Too many: 9: must have at most 8 items',
  ]);
});

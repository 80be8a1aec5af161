import { expect, test } from 'vitest';
import { resourceClaims, resourceSlices } from '../../resources/devices.ts';
import { createErrors, updateErrors } from '../../testing/validation.ts';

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

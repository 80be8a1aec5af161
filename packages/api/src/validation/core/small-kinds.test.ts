import { describe, expect, test } from 'vitest';
import { events, eventsV1, leases, namespaces, nodes, serviceAccounts } from '../../resources/index.ts';
import { createErrors, decodeWithDefaults, metadata, statusErrors, updateErrors } from '../../testing/validation.ts';

describe('other core kinds', () => {
  test('nodes', () => {
    const node = (more: object): object => ({ metadata: { name: 'n' }, ...more });
    const taint = { key: 'a', effect: 'NoSchedule' };
    expect(createErrors(nodes, node({ spec: { taints: [taint, taint] } }))[0]).toContain(
      'taints must be unique by key and effect pair',
    );
    expect(createErrors(nodes, node({ spec: { taints: [{ key: 'a', effect: 'x' }] } }))).toEqual([
      'spec.taints[0].effect: Unsupported value: "x": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
    ]);
    expect(createErrors(nodes, node({ spec: { podCIDRs: ['x'] } }))[0]).toContain('must be a valid CIDR value');
    expect(
      updateErrors(nodes, node({ spec: { podCIDRs: ['10.0.0.0/24'] } }), node({ spec: { podCIDRs: ['10.0.1.0/24'] } })),
    ).toEqual(['spec.podCIDRs: Forbidden: node updates may not change podCIDR except from "" to valid']);
  });

  test('namespaces', () => {
    expect(createErrors(namespaces, { metadata: { name: 'a.b' } })).toEqual([
      'metadata.name: Invalid value: "a.b": must not contain dots',
    ]);
    const object = decodeWithDefaults(namespaces, { metadata: { name: 'a' }, status: { phase: 'Gone' } });
    expect(statusErrors(namespaces, object)).toEqual([
      'status.Phase: Invalid value: "Gone": may only be \'Active\' if `deletionTimestamp` is empty',
    ]);
  });

  test('leases', () => {
    expect(createErrors(leases, { metadata, spec: { leaseDurationSeconds: 0, leaseTransitions: -1 } })).toEqual([
      'spec.leaseDurationSeconds: Invalid value: 0: must be greater than 0',
      'spec.leaseTransitions: Invalid value: -1: must be greater than or equal to 0',
    ]);
    expect(createErrors(leases, { metadata, spec: { strategy: 'example.com/mine', preferredHolder: 'b' } })).toEqual(
      [],
    );
    expect(createErrors(leases, { metadata, spec: { strategy: 'Youngest' } })).toEqual([
      'spec.strategy.strategy: Unsupported value: "Youngest": supported values: "OldestEmulationVersion"',
    ]);
    expect(createErrors(leases, { metadata, spec: { preferredHolder: 'b' } })).toEqual([
      'spec.preferredHolder: Forbidden: may only be specified if `strategy` is defined',
    ]);
  });

  test('events are in the namespace of their object', () => {
    expect(createErrors(events, { metadata, involvedObject: { namespace: 'other' } })).toEqual([
      'involvedObject.namespace: Invalid value: "other": does not match event.namespace',
    ]);
    expect(createErrors(events, { metadata, involvedObject: { kind: 'Node' } })).toEqual([]);
    const errors = createErrors(eventsV1, { metadata, regarding: { namespace: 'default' } });
    expect(errors).toContain('eventTime: Required value');
    const timed = { metadata, regarding: { namespace: 'default' }, eventTime: '2024-01-01T00:00:00.000000Z' };
    expect(createErrors(eventsV1, timed)).toContain('reportingController: Required value');
  });

  test('service accounts', () => {
    expect(createErrors(serviceAccounts, { metadata })).toEqual([]);
  });
});

test('the name of an event can contain the name of any object', () => {
  const involvedObject = { kind: 'ClusterRole', name: 'system:node' };
  const named = (name: string) => ({ metadata: { ...metadata, name }, involvedObject });
  expect(createErrors(events, named('system:node.17a8'))).toEqual([]);
  expect(createErrors(events, named('a/b'))).toEqual([`metadata.name: Invalid value: "a/b": may not contain '/'`]);
});

import { expect, test } from 'vitest';
import { EventCorrelator, type ReportedEvent } from './event-correlator.ts';

const start = Date.parse('2026-01-02T03:04:05Z');
const reported = (message: string, name = 'p'): ReportedEvent => ({
  object: { kind: 'Pod', apiVersion: 'v1', namespace: 'n', name, uid: 'u' },
  type: 'Warning',
  reason: 'Failed',
  message,
  source: { component: 'kubelet', host: 'h' },
});

test('creates an event for a new message', () => {
  const result = new EventCorrelator().correlate(reported('m'), start);
  expect(result).toMatchObject({
    action: 'create',
    event: {
      metadata: { name: expect.stringMatching(/^p\.[0-9a-f]{16}$/), namespace: 'n' },
      count: 1,
      firstTimestamp: '2026-01-02T03:04:05Z',
      lastTimestamp: '2026-01-02T03:04:05Z',
      reportingComponent: 'kubelet',
      source: { component: 'kubelet', host: 'h' },
    },
  });
});

test('patches the count of a repeated event', () => {
  const correlator = new EventCorrelator();
  correlator.correlate(reported('m'), start);
  correlator.correlate(reported('m'), start + 1_000);
  expect(correlator.correlate(reported('m'), start + 2_000)).toMatchObject({
    action: 'patch',
    patch: { count: 3, lastTimestamp: '2026-01-02T03:04:07Z' },
    event: { firstTimestamp: '2026-01-02T03:04:05Z' },
  });
});

test('combines more than ten different messages with the same reason', () => {
  const correlator = new EventCorrelator();
  for (let i = 0; i < 10; i++)
    expect(correlator.correlate(reported(`m${i}`), start)).toMatchObject({ action: 'create' });
  expect(correlator.correlate(reported('m10'), start)).toMatchObject({
    action: 'create',
    event: { message: '(combined from similar events): m10' },
  });
  expect(correlator.correlate(reported('m11'), start)).toMatchObject({
    action: 'patch',
    patch: { count: 2, message: '(combined from similar events): m11' },
  });
});

test('stops combining after ten minutes without a similar event', () => {
  const correlator = new EventCorrelator();
  for (let i = 0; i < 11; i++) correlator.correlate(reported(`m${i}`), start);
  expect(correlator.correlate(reported('later'), start + 600_001)).toMatchObject({ event: { message: 'later' } });
});

test('limits the events of one object to 25 at once and then one in five minutes', () => {
  const correlator = new EventCorrelator();
  const actions = Array.from({ length: 27 }, () => correlator.correlate(reported('m'), start).action);
  expect(actions.filter((action) => action === 'drop')).toHaveLength(2);
  expect(correlator.correlate(reported('m', 'other'), start).action).toBe('create');
  expect(correlator.correlate(reported('m'), start + 299_000).action).toBe('drop');
  expect(correlator.correlate(reported('m'), start + 301_000).action).toBe('patch');
  expect(correlator.correlate(reported('m'), start + 302_000).action).toBe('drop');
});

test('events of one tick have different names in their order, also from two components', () => {
  const first = new EventCorrelator();
  const names = [first, first, new EventCorrelator(), first].map((correlator, index) => {
    const write = correlator.correlate(reported(`m${index}`), start);
    return write.action === 'create' ? write.event.metadata.name : '';
  });
  expect([...new Set(names)].sort()).toEqual(names);
});

test('a burst of normal events does not suppress a warning', () => {
  const correlator = new EventCorrelator();
  for (let i = 0; i < 30; i++) correlator.correlate({ ...reported('m'), type: 'Normal' }, start);
  expect(correlator.correlate(reported('m'), start).action).toBe('create');
});

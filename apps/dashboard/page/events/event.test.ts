import { expect, test } from 'vitest';
import { newestFirst, searchEvents, type Event } from './event.ts';

const event = (name: string, resourceVersion: string, fields: Partial<Event>): Event => ({
  metadata: { name, resourceVersion },
  involvedObject: { kind: 'Pod', name },
  ...fields,
});
const events = [
  event('old', '9', { lastTimestamp: '2026-01-01T10:00:00Z', message: 'Back-off restarting' }),
  event('scheduled', '2', { eventTime: '2026-01-01T10:00:05.900000Z' }),
  event('started', '3', { lastTimestamp: '2026-01-01T10:00:05Z' }),
  event('repeated', '1', { eventTime: '2026-01-01T09:00:00Z', series: { lastObservedTime: '2026-01-01T10:01:00Z' } }),
];
const names = (found: readonly Event[]) => found.map(({ metadata }) => metadata.name);

test('events are sorted by their last occurrence, and within a second by the order of the writes', () => {
  expect(names(newestFirst(events))).toEqual(['repeated', 'started', 'scheduled', 'old']);
});

test('the search finds words in the object and in the message', () => {
  expect(names(searchEvents(events, 'pod/old back-off'))).toEqual(['old']);
});

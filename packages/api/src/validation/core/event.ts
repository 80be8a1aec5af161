/** Both API groups validate an event in the form of the core group, so errors have the field paths of that group. */
import { deepEqual, fieldInvalid, fieldRequired, semanticEqual } from '@wherry/apimachinery';
import { eventToCore } from '../../conversion.ts';
import type { Event } from '../../types/core/event.ts';
import type { EventsV1Event } from '../../types/events.ts';
import { byteLength } from '../metadata.ts';
import { invalidIf, validateQualifiedName, validateRequired, type FieldErrors } from '../rules.ts';

const maxReasonBytes = 128;
const maxNoteBytes = 1024;

/** Validates an event. Events without eventTime have the older format, of which upstream only checks the namespace. */
export function validateCoreEvent(event: Event): FieldErrors {
  return validateEvent(event, 'reportingComponent');
}

function* validateEvent(event: Event, controllerField: string): FieldErrors {
  const { namespace = 'default' } = event.metadata;
  const subject = event.involvedObject.namespace ?? '';
  const isOlder = event.eventTime === undefined;
  // Events about cluster-scoped objects belong to `default`, in the newer format also to `kube-system`.
  const matches = isOlder
    ? namespace === (subject || 'default')
    : subject !== '' || namespace === 'default' || namespace === 'kube-system';
  yield* invalidIf(!matches, 'involvedObject.namespace', subject, 'does not match event.namespace');
  if (isOlder) return;
  const controller = event.reportingComponent;
  yield* controller ? validateQualifiedName(controller, controllerField) : [fieldRequired(controllerField)];
  for (const name of ['reportingInstance', 'action', 'reason'] as const) {
    yield* validateRequired(event[name], name);
    yield* validateLength(event[name], maxReasonBytes, name);
  }
  yield* validateLength(event.message, maxNoteBytes, 'message');
}

function validateLength(text = '', maxBytes: number, field: string): FieldErrors {
  return invalidIf(byteLength(text) > maxBytes, field, '', `can have at most ${maxBytes} characters`);
}

export function* validateEventsV1Event(object: EventsV1Event): FieldErrors {
  const event = eventToCore(object);
  yield* validateEvent(event, 'reportingController');
  yield* validateSeries(event);
  if (event.eventTime === undefined) yield fieldRequired('eventTime');
  if (event.type !== 'Normal' && event.type !== 'Warning') {
    yield fieldInvalid('type', '', `has invalid value: ${event.type ?? ''}`);
  }
  for (const name of ['firstTimestamp', 'lastTimestamp', 'count'] as const)
    yield* invalidIf(Boolean(event[name]), name, '', 'needs to be unset');
  yield* invalidIf(Boolean(event.source?.component ?? event.source?.host), 'source', '', 'needs to be unset');
}

const immutableFields = [
  'involvedObject',
  'reason',
  'message',
  'source',
  'firstTimestamp',
  'lastTimestamp',
  'count',
  'type',
  'eventTime',
  'action',
  'related',
  'reportingComponent',
  'reportingInstance',
] as const;

/** Through events.k8s.io, only the series of an event can change. */
export function* validateEventsV1EventUpdate(object: EventsV1Event, old: EventsV1Event): FieldErrors {
  const event = eventToCore(object);
  const before = eventToCore(old);
  yield* validateEvent(event, 'reportingController');
  if (!deepEqual(event.series, before.series)) yield* validateSeries(event);
  for (const name of immutableFields) {
    if (semanticEqual(event[name], before[name])) continue;
    yield fieldInvalid(name === 'reportingComponent' ? 'reportingController' : name, event[name], 'field is immutable');
  }
}

function* validateSeries({ series }: Event): FieldErrors {
  if (series === undefined) return;
  yield* invalidIf((series.count ?? 0) < 2, 'series.count', '', 'should be at least 2');
  if (!series.lastObservedTime) yield fieldRequired('series.lastObservedTime');
}

import {
  alwaysWritten,
  int32,
  microTime,
  object,
  ObjectMeta,
  optional,
  required,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';
import { ObjectReference } from './references.ts';

export const EventSeries = object('io.k8s.api.core.v1.EventSeries', {
  count: optional(1, int32, 'Number of occurrences so far.'),
  lastObservedTime: optional(2, microTime, 'Time of the last occurrence.'),
});
export type EventSeries = Static<typeof EventSeries>;

export const EventSource = object('io.k8s.api.core.v1.EventSource', {
  component: optional(1, string, 'Name of the component that reported the event.'),
  host: optional(2, string, 'Name of the node on which the event was reported.'),
});
export type EventSource = Static<typeof EventSource>;

export const Event = object(
  'io.k8s.api.core.v1.Event',
  {
    action: optional(12, string, 'Action that was taken, or that failed.'),
    apiVersion: optional(string, 'API group and version of this object.'),
    count: optional(8, int32, 'Number of times that the event occurred.'),
    eventTime: optional(10, microTime, 'Time at which the event first occurred, with microseconds.'),
    firstTimestamp: optional(6, time, 'Time at which the event first occurred.'),
    involvedObject: required(2, ObjectReference, 'Object that the event is about.'),
    kind: optional(string, 'Kind of this object.'),
    lastTimestamp: optional(7, time, 'Time at which the event last occurred.'),
    message: optional(4, string, 'Human-readable description of the event.'),
    metadata: required(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
    reason: optional(3, string, 'Machine-readable reason for the event, in CamelCase.'),
    related: optional(13, ObjectReference, 'Second object that the event is about.'),
    reportingComponent: alwaysWritten(14, string, 'Name of the controller that reported the event.'),
    reportingInstance: alwaysWritten(15, string, 'ID of the controller instance that reported the event.'),
    series: optional(11, EventSeries, 'Details about repeated occurrences of the event.'),
    source: alwaysWritten(5, EventSource, 'Component that reported the event. Use reportingComponent.'),
    type: optional(9, string, 'Type of the event: Normal or Warning.'),
  },
  { doc: 'A report of something that happened to an object. Events are deleted after some time.' },
);
export type Event = Static<typeof Event>;

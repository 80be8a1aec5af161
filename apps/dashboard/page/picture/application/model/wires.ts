import type { Row } from './rows.ts';
import { clientId, dnsId, type Step } from './way.ts';

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

type Point = readonly [x: number, y: number];
/** The places of the items that are drawn, by their IDs. */
export type Boxes = ReadonlyMap<string, Box>;

/** A line from an Ingress to a Service, or from a Service to an endpoint. */
export interface Wire {
  readonly key: string;
  readonly path: string;
  readonly state: 'ready' | 'not-ready' | 'broken';
}

/** The part of a request's way that leads to a step. */
export interface Leg {
  /** Index of the step. */
  readonly step: number;
  readonly path: string;
  readonly end: Point;
}

/** Distance between a card and a line that passes it. */
const margin = 10;
const radius = 8;

export function wiresOf(rows: readonly Row[], boxes: Boxes): Wire[] {
  const wires = new Map<string, Wire>();
  const add = (from: string, to: string, state: Wire['state']): void => {
    const start = boxes.get(from);
    const end = boxes.get(to);
    const key = `${from} ${to}`;
    if (start && end) wires.set(key, { key, state, path: pathBetween(start, end) });
  };
  for (const { ingresses, services } of rows) {
    for (const { id, routes } of ingresses) {
      for (const { service, problem } of routes) add(id, service.id, problem === undefined ? 'ready' : 'broken');
    }
    for (const { id, endpoints } of services) {
      for (const { pod = '', isReady } of endpoints) add(id, pod, isReady ? 'ready' : 'not-ready');
    }
  }
  return [...wires.values()];
}

/** Returns the lines of a request. Steps whose items are not drawn have none. */
export function legsOf(steps: readonly Step[], boxes: Boxes): Leg[] {
  const client = boxes.get(clientId);
  if (client === undefined) return [];
  const legs: Leg[] = [];
  let from = client;
  let bypassed: Box | undefined;
  for (const [step, { id = '', isBypassed, isFailure }] of steps.entries()) {
    const to = boxes.get(id);
    if (to === undefined || id === clientId) continue;
    if (isBypassed && !isFailure) {
      bypassed = to;
      continue;
    }
    let path = pathBetween(from, to);
    if (from === client && id !== dnsId) path = pathFromAbove(from, to);
    else if (bypassed !== undefined && bypassed.left > from.right) path = pathBelow(from, bypassed, to);
    legs.push({ step, path, end: [to.left, middleOf(to)] });
    // DNS answers the client, which then connects itself.
    if (id !== dnsId) from = to;
  }
  return legs;
}

/** A narrow picture has the Service below its Ingress. The line then runs along their left edges. */
function pathBetween(from: Box, to: Box): string {
  const start = middleOf(from);
  const end = middleOf(to);
  if (to.left < from.right) {
    const x = Math.min(from.left, to.left) - margin;
    return roundedPath([from.left, start], [x, start], [x, end], [to.left, end]);
  }
  const x = (from.right + to.left) / 2;
  return `M${from.right} ${start}C${x} ${start} ${x} ${end} ${to.left} ${end}`;
}

/** Runs through the gap at the left of the target's column, where no card is. */
function pathFromAbove(from: Box, to: Box): string {
  const startX = from.left + 2 * margin;
  const y = from.bottom + margin;
  const x = to.left - 1.6 * margin;
  return roundedPath([startX, from.bottom], [startX, y], [x, y], [x, middleOf(to)], [to.left, middleOf(to)]);
}

function pathBelow(from: Box, passed: Box, to: Box): string {
  const left = from.right + margin;
  const right = passed.right + margin;
  const y = passed.bottom + margin / 2;
  const start = middleOf(from);
  const end = middleOf(to);
  return roundedPath([from.right, start], [left, start], [left, y], [right, y], [right, end], [to.left, end]);
}

function roundedPath(...points: readonly Point[]): string {
  const parts = points.map((point, index) => {
    const before = points[index - 1];
    const after = points[index + 1];
    if (before === undefined) return `M${point.join(' ')}`;
    if (after === undefined) return `L${point.join(' ')}`;
    return `L${near(point, before)}Q${point.join(' ')} ${near(point, after)}`;
  });
  return parts.join('');
}

/** Returns the point on the line to a neighbour at which the curve of a corner ends. */
function near([x, y]: Point, [otherX, otherY]: Point): string {
  const share = Math.min(0.5, radius / Math.hypot(otherX - x, otherY - y));
  return `${x + (otherX - x) * share} ${y + (otherY - y) * share}`;
}

function middleOf({ top, bottom }: Box): number {
  return (top + bottom) / 2;
}

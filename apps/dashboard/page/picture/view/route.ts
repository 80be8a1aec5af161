import type { Layout, Rect } from './layout.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A cubic Bézier curve. */
export type Route = readonly [Point, Point, Point, Point];

/** Distance of a message from the middle of its line, so that messages in opposite directions do not overlap. */
const laneOffset = 4;

/** Returns the line from a component to an apiserver. */
export function routeBetween(
  { places, nodes, width }: Layout,
  component: string,
  apiserver: string,
): Route | undefined {
  const from = places.get(component);
  const hub = places.get(apiserver);
  if (from === undefined || hub === undefined) return undefined;
  // The daemons of a node are inside its card, and messages end at the edge of the card.
  const card = [...nodes.values()].find((each) => contains(each, from));
  const start: Rect = card === undefined ? from : { ...from, y: card.y, height: card.height };
  const middle = start.x + start.width / 2;
  if (start.y >= hub.y + hub.height || start.y + start.height <= hub.y) {
    const isBelow = start.y >= hub.y + hub.height;
    const [y, end] = isBelow ? [start.y, hub.y + hub.height] : [start.y + start.height, hub.y];
    const target = { x: port(hub, middle, width), y: end };
    const bend = (end - y) * 0.5;
    return [{ x: middle, y }, { x: middle, y: y + bend }, { x: target.x, y: end - bend }, target];
  }
  const isLeft = start.x < hub.x;
  const [x, end] = isLeft ? [start.x + start.width, hub.x] : [start.x, hub.x + hub.width];
  const y = start.y + start.height / 2;
  const bend = (end - x) * 0.5;
  return [
    { x, y },
    { x: x + bend, y },
    { x: end - bend, y },
    { x: end, y },
  ];
}

/**
 * Returns the x coordinate at which a line ends at an apiserver. The ends have the same order as the starts of the
 * lines, so that the lines do not cross.
 */
function port(hub: Rect, x: number, width: number): number {
  const margin = Math.min(36, hub.width / 6);
  return hub.x + margin + (x / width) * (hub.width - 2 * margin);
}

function contains(outer: Rect, inner: Rect): boolean {
  return (
    inner.x >= outer.x &&
    inner.y >= outer.y &&
    inner.x + inner.width <= outer.x + outer.width &&
    inner.y + inner.height <= outer.y + outer.height
  );
}

/**
 * Returns a point on a route, or beside it if `lane` is not 0.
 * @param share fraction of the route before the point, from 0 to 1
 */
export function pointOn(route: Route, share: number, lane = 0): Point {
  const [a, b, c, d] = route;
  const rest = 1 - share;
  const wa = rest ** 3;
  const wb = 3 * rest * rest * share;
  const wc = 3 * rest * share * share;
  const wd = share ** 3;
  const x = wa * a.x + wb * b.x + wc * c.x + wd * d.x;
  const y = wa * a.y + wb * b.y + wc * c.y + wd * d.y;
  if (lane === 0) return { x, y };
  const dx = rest * rest * (b.x - a.x) + 2 * rest * share * (c.x - b.x) + share * share * (d.x - c.x);
  const dy = rest * rest * (b.y - a.y) + 2 * rest * share * (c.y - b.y) + share * share * (d.y - c.y);
  const length = Math.hypot(dx, dy) || 1;
  return { x: x - (dy / length) * lane * laneOffset, y: y + (dx / length) * lane * laneOffset };
}

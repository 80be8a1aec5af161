import type { Component } from '../model/component.ts';

export interface Rect {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  /** Positions of the components, by ID. */
  readonly places: ReadonlyMap<string, Rect>;
  /** Positions of the nodes, by name. */
  readonly nodes: ReadonlyMap<string, Rect>;
  readonly isNarrow: boolean;
}

export interface Inhabitants {
  readonly apiservers: readonly Component[];
  readonly controllers: Component;
  readonly scheduler: Component;
  /** Clients and add-ons, above the control plane. */
  readonly others: readonly Component[];
  readonly nodes: readonly { readonly name: string; readonly kubelet: string; readonly proxy: string | undefined }[];
}

const narrowWidth = 620;
const gap = 16;
const minApiserverWidth = 212;
const pill = { minWidth: 104, maxWidth: 132, height: 42, gap: 10 };
const control = { minWidth: 172, maxWidth: 226, height: 170 };
/** Height of the controllers and the scheduler in a narrow window. */
const stackedHeight = 172;
/** Height of the space between two rows of components, in which the messages move. */
const air = 66;
const node = { minWidth: 108, maxWidth: 320, height: 160 };
const part = { top: 36, height: 26 };

/** Places all components. The apiservers are in the middle, because everything else talks only to them. */
export function layOut(width: number, all: Inhabitants): Layout {
  const isNarrow = width < narrowWidth;
  const places = new Map<string, Rect>();
  const top = placeOthers(width, all.others, places);
  const bottom = isNarrow ? placeStacked(width, top, all, places) : placeAbreast(width, top, all, places);
  const nodes = new Map<string, Rect>();
  const height = placeNodes(width, bottom + air, all, { nodes, places });
  return { width, height, places, nodes, isNarrow };
}

function placeOthers(width: number, others: Inhabitants['others'], places: Map<string, Rect>): number {
  const perRow = Math.max(1, Math.floor((width + pill.gap) / (pill.minWidth + pill.gap)));
  const columns = Math.min(perRow, Math.max(1, others.length));
  const pillWidth = Math.min(pill.maxWidth, (width + pill.gap) / columns - pill.gap);
  for (const [index, { id }] of others.entries()) {
    const row = Math.floor(index / perRow);
    const inRow = Math.min(perRow, others.length - row * perRow);
    const start = (width - inRow * (pillWidth + pill.gap) + pill.gap) / 2;
    const x = start + (index % perRow) * (pillWidth + pill.gap);
    places.set(id, { x, y: row * (pill.height + pill.gap), width: pillWidth, height: pill.height });
  }
  const rows = Math.max(1, Math.ceil(others.length / perRow));
  return rows * (pill.height + pill.gap) - pill.gap;
}

/** Places the controllers, the apiservers and the scheduler in one row. @returns the y coordinate of its lower edge */
function placeAbreast(width: number, top: number, all: Inhabitants, places: Map<string, Rect>): number {
  const y = top + air - 14;
  const side = Math.min(control.maxWidth, Math.max(control.minWidth, width * 0.235));
  const servers = all.apiservers.length;
  // Labels of messages need room between the components.
  const between = servers > 1 ? 60 : Math.min(150, width * 0.12, (width - minApiserverWidth) / 2 - side);
  const room = width - 2 * (side + between);
  placeRow(all.apiservers, { x: side + between, y, width: room, height: control.height }, places);
  places.set(all.controllers.id, { x: 0, y, width: side, height: control.height });
  places.set(all.scheduler.id, { x: width - side, y, width: side, height: control.height });
  return y + control.height;
}

/**
 * Places the controllers and the scheduler above the apiservers, for narrow windows.
 * @returns the y coordinate of the lower edge
 */
function placeStacked(width: number, top: number, all: Inhabitants, places: Map<string, Rect>): number {
  const y = top + gap + 8;
  placeRow([all.controllers, all.scheduler], { x: 0, y, width, height: stackedHeight }, places);
  const below = y + stackedHeight + air - 14;
  placeRow(all.apiservers, { x: 0, y: below, width, height: 140 }, places);
  return below + 140;
}

function placeRow(row: readonly Component[], room: Rect, places: Map<string, Rect>): void {
  const width = (room.width - gap * (row.length - 1)) / Math.max(1, row.length);
  for (const [index, { id }] of row.entries()) places.set(id, { ...room, width, x: room.x + index * (width + gap) });
}

interface NodePlaces {
  readonly nodes: Map<string, Rect>;
  readonly places: Map<string, Rect>;
}

/** Places the nodes in rows below the other components. @returns the y coordinate of the lower edge */
function placeNodes(width: number, top: number, { nodes: all }: Inhabitants, { nodes, places }: NodePlaces): number {
  if (all.length === 0) return top;
  const space = all.length > 5 ? 10 : gap;
  const perRow = Math.max(1, Math.min(all.length, Math.floor((width + space) / (node.minWidth + space))));
  const rows = Math.ceil(all.length / perRow);
  const columns = Math.ceil(all.length / rows);
  const nodeWidth = Math.min(node.maxWidth, (width - space * (columns - 1)) / columns);
  for (const [index, { name, kubelet, proxy }] of all.entries()) {
    const row = Math.floor(index / columns);
    const inRow = Math.min(columns, all.length - row * columns);
    const start = (width - inRow * (nodeWidth + space) + space) / 2;
    const x = start + (index % columns) * (nodeWidth + space);
    const y = top + row * (node.height + 30);
    nodes.set(name, { x, y, width: nodeWidth, height: node.height });
    const inner = { x: x + 8, y: y + part.top, width: nodeWidth - 16, height: part.height };
    const half = (inner.width - 6) / 2;
    places.set(kubelet, proxy === undefined ? inner : { ...inner, width: half });
    if (proxy !== undefined) places.set(proxy, { ...inner, x: inner.x + half + 6, width: half });
  }
  return top + rows * (node.height + 30) - 30;
}

import type { ComponentChildren, VNode } from 'preact';
import { html } from 'htm/preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { arrowStep } from './arrow-keys.ts';

export interface Column<T> {
  readonly title: string;
  /**
   * Relative width of the column, as a number of characters. The columns share the width of the table in this
   * proportion.
   */
  readonly width: number;
  readonly render: (row: T) => ComponentChildren;
  readonly isNumber?: boolean;
  /** Whether the column is left out if the first column would otherwise need two lines. */
  readonly isMinor?: boolean;
}

export interface VirtualTableProps<T> {
  readonly label: string;
  /** The most important columns first. Those that do not fit into the window are left out. */
  readonly columns: readonly Column<T>[];
  readonly rows: readonly T[];
  readonly keyOf: (row: T) => string;
  readonly sort?: { readonly column: string; readonly isDescending: boolean } | undefined;
  readonly onSort?: (column: string) => void;
}

export const rowHeight = 44;
/** Number of rows above and below the visible ones that are also rendered, so that fast scrolling shows no gaps. */
const overscan = 12;
const characterWidth = 8.2;
const columnPadding = 24;
/** The first column has two lines, so it shrinks to half its width, but not below this number of characters. */
const minFirstWidth = 15;

/** A table that renders only the visible rows, so that it stays fast with many thousands of rows. */
export function VirtualTable<T>(props: VirtualTableProps<T>): VNode {
  const { label, rows, keyOf, sort, onSort } = props;
  const body = useRef<HTMLDivElement>(null);
  const width = useWidth(body);
  const { first, last } = useVisibleRows(body, rows.length);
  const columns = fitColumns(props.columns, width);
  const template = columns
    .map((column, index) => `minmax(min(${minWidthOf(column, index)}px, ${index === 0 ? 35 : 57}%), ${column.width}fr)`)
    .join(' ');
  const moveFocus = (event: KeyboardEvent): void => {
    const step = arrowStep(event, 'vertical');
    const row = (event.target as Element).closest('[role=row]');
    const next = step === 1 ? row?.nextElementSibling : row?.previousElementSibling;
    if (step === 0 || !next) return;
    event.preventDefault();
    next.querySelector('a')?.focus();
  };
  const direction = sort?.isDescending ? 'descending' : 'ascending';
  return html`<div class="table" role="table" aria-label=${label} aria-rowcount=${rows.length + 1}>
    <div class="table-head" role="row" aria-rowindex="1" style=${{ gridTemplateColumns: template }}>
      ${columns.map(({ title, isNumber }) => {
        const order = sort?.column === title ? direction : undefined;
        return html`<div role="columnheader" key=${title} aria-sort=${order} class=${isNumber ? 'number' : ''}>
          ${onSort ? html`<button onClick=${() => onSort(title)}>${title}</button>` : title}
        </div>`;
      })}
    </div>
    <div class="table-body" role="rowgroup" ref=${body} onKeyDown=${moveFocus} style=${{ height: `${rows.length * rowHeight}px` }}>
      ${rows.slice(first, last).map(
        (row, index) => html`<div role="row" class="table-row" key=${keyOf(row)} aria-rowindex=${first + index + 2}
          style=${{ gridTemplateColumns: template, top: `${(first + index) * rowHeight}px` }}>
          ${columns.map(
            ({ title, render, isNumber }) =>
              html`<div role="cell" key=${title} class=${isNumber ? 'number' : ''}>${render(row)}</div>`,
          )}
        </div>`,
      )}
    </div>
  </div>`;
}

/** Returns the columns that fit, in their order. The first two are always shown. */
export function fitColumns<T>(columns: readonly Column<T>[], width: number): readonly Column<T>[] {
  const toUnwrap = columns[0] === undefined ? 0 : columns[0].width * characterWidth - minWidthOf(columns[0], 0);
  let used = 0;
  const end = columns.findIndex((column, index) => {
    used += minWidthOf(column, index) + (index > 0 ? columnPadding : 0);
    return index > 1 && used + (column.isMinor ? toUnwrap : 0) > width;
  });
  return end === -1 ? columns : columns.slice(0, end);
}

function minWidthOf({ width }: { readonly width: number }, index: number): number {
  return Math.ceil((index === 0 ? Math.min(width, Math.max(minFirstWidth, width / 2 + 2)) : width) * characterWidth);
}

/**
 * Width of the last table that was shown. The next table starts with it, because measuring the new table first would
 * delay its first rows.
 */
let lastWidth = 0;

function useWidth(element: { readonly current: HTMLElement | null }): number {
  const [width, setWidth] = useState(
    () => lastWidth || (document.getElementById('content')?.clientWidth ?? innerWidth),
  );
  useLayoutEffect(() => {
    if (element.current === null) return;
    const observer = new ResizeObserver(([entry]) => {
      lastWidth = entry?.contentRect.width ?? lastWidth;
      setWidth(lastWidth);
    });
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return width;
}

/** Returns the range of rows that the window shows. */
function useVisibleRows(element: { readonly current: HTMLElement | null }, count: number) {
  const [top, setTop] = useState(0);
  useEffect(() => {
    const update = (): void => {
      const above = -(element.current?.getBoundingClientRect().top ?? 0);
      // Only a change by several rows needs a new render.
      setTop(Math.floor(Math.max(0, above) / rowHeight / 4) * 4);
    };
    update();
    addEventListener('scroll', update, { passive: true });
    addEventListener('resize', update);
    return () => {
      removeEventListener('scroll', update);
      removeEventListener('resize', update);
    };
  }, []);
  const visible = Math.ceil(innerHeight / rowHeight) + 4;
  const start = Math.max(0, Math.min(top, count - visible));
  return { first: Math.max(0, start - overscan), last: Math.min(count, start + visible + overscan) };
}

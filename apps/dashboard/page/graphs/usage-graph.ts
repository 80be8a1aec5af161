import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import UPlot from 'uplot';
import { followTheme, themeColor } from '../terminal/theme-colors.ts';

export interface GraphLine {
  readonly name: string;
  readonly value: number;
}

export interface UsageGraphProps {
  readonly title: string;
  /** In seconds. */
  readonly times: readonly number[];
  readonly values: readonly number[];
  /** Horizontal lines, such as a limit. */
  readonly lines: readonly GraphLine[];
  readonly format: (value: number) => string;
  /** Possible distances between the values of the axis. */
  readonly steps: readonly number[];
}

const height = 140;
const axisWidth = 56;
const axisHeight = 28;
/** Minimum time range of a graph, in seconds. */
const minSpan = 300;

/**
 * A small graph of one resource over time. The text above it shows the newest value, or the value under the mouse
 * pointer.
 */
export function UsageGraph(props: UsageGraphProps): VNode {
  const { title, times, values, lines, format } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot | undefined>(undefined);
  const [pointed, setPointed] = useState<number | null>(null);
  const lineNames = lines.map(({ name }) => name).join();
  useEffect(() => {
    const { current: parent } = element;
    if (parent === null) return;
    const created = new UPlot(graphOptions(parent.clientWidth, props, setPointed), graphData(props), parent);
    plot.current = created;
    const observer = new ResizeObserver(() => created.setSize({ width: parent.clientWidth, height }));
    observer.observe(parent);
    const unfollow = followTheme(() => created.redraw());
    return () => {
      observer.disconnect();
      unfollow();
      created.destroy();
    };
  }, [lineNames]);
  useEffect(() => plot.current?.setData(graphData(props)), [times, lines]);

  const index = pointed ?? values.length - 1;
  const time = times[index];
  const value = format(values[index] ?? 0);
  return html`<figure class="usage-graph">
    <figcaption>
      <b>${title}</b> <span>${value}</span>
      ${pointed !== null && time !== undefined && html` <time>${new Date(time * 1000).toLocaleTimeString()}</time>`}
      ${lines.map((line, i) => html` <span class=${`usage-line usage-line${i}`}>${line.name} ${format(line.value)}</span>`)}
    </figcaption>
    <div ref=${element} role="img" aria-label=${`${title}: ${value}`}></div>
  </figure>`;
}

function graphData({ times, values, lines }: UsageGraphProps): UPlot.AlignedData {
  return [[...times], [...values], ...lines.map(({ value }) => times.map(() => value))];
}

function formatTime(seconds: number): string {
  return new Date(seconds * 1000).toLocaleTimeString([], { hour: '2-digit', minute: '2-digit' });
}

/**
 * Returns the time range of the graph, which is at least `minSpan`. By default, uPlot would show several years for a
 * single sample.
 */
function timeRange({ data: [times] }: UPlot): UPlot.Range.MinMax {
  const last = times.at(-1) ?? 0;
  return [Math.min(times[0] ?? 0, last - minSpan), last];
}

/** Whether the graph has only one sample. It is drawn as a point, because a line needs two samples. */
function isSinglePoint({ data: [times] }: UPlot): boolean {
  return times.length === 1;
}

function graphOptions(
  width: number,
  { lines, format, steps }: UsageGraphProps,
  point: (index: number | null) => void,
): UPlot.Options {
  // Functions, because the colours change with the theme.
  const color = (name: string) => () => themeColor(name);
  const axis = { stroke: color('--text-muted'), grid: { stroke: color('--border'), width: 1 }, ticks: { show: false } };
  return {
    width,
    height,
    legend: { show: false },
    cursor: { y: false, drag: { setScale: false } },
    scales: {
      x: { range: timeRange },
      y: { range: (_plot, _min, max) => [0, (max || 1) * 1.1] },
    },
    axes: [
      { ...axis, size: axisHeight, space: 80, values: (_plot, splits) => splits.map(formatTime) },
      { ...axis, size: axisWidth, incrs: [...steps], values: (_plot, splits) => splits.map(format) },
    ],
    series: [
      {},
      { stroke: color('--accent'), fill: color('--accent-soft'), width: 1.5, points: { show: isSinglePoint } },
      ...['--warning', '--bad']
        .slice(0, lines.length)
        .map((name) => ({ stroke: color(name), width: 1, dash: [4, 4], points: { show: false } })),
    ],
    hooks: { setCursor: [({ cursor }) => point(cursor.idx ?? null)] },
  };
}

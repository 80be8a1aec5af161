import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Row } from '../model/rows.ts';
import type { Step } from '../model/way.ts';
import { legsOf, wiresOf, type Box, type Boxes, type Leg } from '../model/wires.ts';

interface Props {
  readonly rows: readonly Row[];
  readonly steps: readonly Step[];
  /** A new value lets the request travel again. */
  readonly requestKey: string;
}

/** Draws the lines between the cards in its parent. The browser lays the cards out, and this layer measures them. */
export function WireLayer({ rows, steps, requestKey }: Props): VNode {
  const layer = useRef<SVGSVGElement>(null);
  const [boxes, setBoxes] = useState<Boxes>(new Map());
  const measure = (): void => {
    const next = measureItems(layer.current!.parentElement!);
    setBoxes((last) => (JSON.stringify([...last]) === JSON.stringify([...next]) ? last : next));
  };
  useLayoutEffect(measure);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure);
    observer.observe(layer.current!.parentElement!);
    return () => observer.disconnect();
  }, []);
  const legs = legsOf(steps, boxes);
  return html`<svg class="application-wires" ref=${layer} aria-hidden="true">
    ${wiresOf(rows, boxes).map(({ key, path, state }) => html`<path key=${key} class=${state} d=${path} />`)}
    <g key=${requestKey}>
      ${legs.map((leg, index) => html`<${LegLine} leg=${leg} index=${index} isFailure=${steps[leg.step]?.isFailure} />`)}
    </g>
  </svg>` as VNode;
}

function LegLine({ leg, index, isFailure }: { leg: Leg; index: number; isFailure: boolean | undefined }): VNode {
  const [x, y] = leg.end;
  return html`<g class=${isFailure ? 'application-leg stopped' : 'application-leg'} style=${`--leg:${index}`}>
    <path d=${leg.path} pathLength="1" />
    <circle class="traveller" r="5" style=${`offset-path:path("${leg.path}")`} />
    <g class="arrival" transform=${`translate(${x} ${y})`}>
      <circle r=${isFailure ? 8 : 3.5} />
      ${isFailure && html`<path d="M-3 -3L3 3M3 -3L-3 3" />`}
    </g>
  </g>` as VNode;
}

function measureItems(parent: HTMLElement): Boxes {
  const origin = parent.getBoundingClientRect();
  const boxes = new Map<string, Box>();
  for (const element of parent.querySelectorAll<HTMLElement>('[data-item]')) {
    const { x, y, width, height } = element.getBoundingClientRect();
    const left = Math.round(x - origin.x);
    const top = Math.round(y - origin.y);
    boxes.set(element.dataset['item']!, {
      left,
      top,
      right: left + Math.round(width),
      bottom: top + Math.round(height),
    });
  }
  return boxes;
}

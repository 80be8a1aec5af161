import { readStoppedStatus, stoppedPartsNamespace } from '@wherry/api/stopped-parts';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useObject } from '../../state/live-list.ts';
import { controllers, kubelet, proxy, scheduler } from '../model/component.ts';
import { maxNodes, type PictureModel } from '../model/picture-model.ts';
import type { PodState } from '../model/pod-states.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { ApiserverCard, ControllersCard, PillCard, SchedulerCard } from './cards.ts';
import { readColours, type Colours } from './colours.ts';
import { layOut, type Layout } from './layout.ts';
import { NodeCard } from './node-card.ts';
import { Painter } from './painter.ts';
import type { Select, Selection } from './selection.ts';
import { placeTrip } from './trips.ts';
import { useFrames, useMedia } from './use-picture.ts';

interface Props {
  readonly model: PictureModel;
  readonly snapshot: Snapshot;
  readonly showsBackground: boolean;
  readonly selection: Selection | undefined;
  /** ID of the only message that is clearly visible, for a step of the tour. */
  readonly focus?: number | undefined;
  readonly onSelect: Select;
}

/**
 * Interval at which the colours are read from the style sheet. The theme can change at any time, but reading the
 * colours for each frame would be slow.
 */
const coloursMs = 500;

/** Shows the components and the messages that move between them. */
export function Stage(props: Props): VNode {
  const { model, snapshot, selection, onSelect } = props;
  const frame = useRef<HTMLDivElement>(null);
  const width = useWidth(frame);
  const { version } = model;
  const isLow = useMedia('(max-height: 44rem)');
  const layout = useMemo(() => layOut(width, inhabitants(model), isLow), [version, width, isLow]);
  const canvases = [useRef<HTMLCanvasElement>(null), useRef<HTMLCanvasElement>(null)] as const;
  const probe = useRef<HTMLElement>(null);
  usePainter({ ...props, layout, canvases, probe });
  const shown = model.nodes.slice(0, maxNodes);
  const podsOf = (name: string | undefined): PodState[] => snapshot.pods.filter(({ node }) => node === name);
  const { object: system } = useObject({ group: '', version: 'v1', plural: 'namespaces', name: stoppedPartsNamespace });
  const common = { layout, snapshot, selection, stopped: readStoppedStatus(system) ?? [], onSelect };
  const [first] = model.apiservers;
  return html`<div class=${`picture-stage ${layout.sizes.name}`} ref=${frame} style=${`height:${layout.height.toFixed(0)}px`}>
    <i ref=${probe} hidden></i>
    <canvas ref=${canvases[0]} aria-hidden="true"></canvas>
    ${model.others.map((component) => html`<${PillCard} key=${component.id} component=${component} ...${common} />`)}
    <${ControllersCard} component=${controllers} ...${common} />
    ${model.apiservers.map((component) => {
      const waiting = component === first ? podsOf(undefined) : [];
      return html`<${ApiserverCard} key=${component.id} component=${component} waiting=${waiting} isLeader=${component.id === model.leader} ...${common} />`;
    })}
    <${SchedulerCard} component=${scheduler} ...${common} />
    ${shown.map((node) => html`<${NodeCard} key=${node.name} node=${node} pods=${podsOf(node.name)} ...${common} />`)}
    <canvas class="above" ref=${canvases[1]} aria-hidden="true"></canvas>
  </div>` as VNode;
}

function inhabitants({ apiservers, others, nodes }: PictureModel): Parameters<typeof layOut>[1] {
  return {
    apiservers,
    others,
    controllers,
    scheduler,
    nodes: nodes.slice(0, maxNodes).map(({ name, hasProxy }) => {
      return { name, kubelet: kubelet(name).id, proxy: hasProxy ? proxy(name).id : undefined };
    }),
  };
}

function useWidth(element: { readonly current: HTMLElement | null }): number {
  const [width, setWidth] = useState(960);
  useLayoutEffect(() => {
    // The first report of the observer is too late for the first frame.
    setWidth(element.current!.clientWidth);
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry!.contentRect.width)));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  return width;
}

type Canvas = { readonly current: HTMLCanvasElement | null };

interface PainterProps extends Props {
  readonly layout: Layout;
  readonly canvases: readonly [Canvas, Canvas];
  readonly probe: { readonly current: HTMLElement | null };
}

/** Redraws the canvases for each frame in which something has changed. */
function usePainter({ model, layout, canvases, probe, showsBackground, focus }: PainterProps): void {
  const isStill = useMedia('(prefers-reduced-motion: reduce)');
  const state = useRef<{ painter?: Painter; colours?: Colours; readAt: number; last: string }>({ readAt: 0, last: '' });
  useFrames(() => {
    const behind = canvases[0].current;
    const above = canvases[1].current;
    if (behind === null || above === null || probe.current === null) return;
    const { current } = state;
    current.painter ??= new Painter(behind, above);
    if (current.colours === undefined || performance.now() - current.readAt > coloursMs) {
      current.colours = readColours(probe.current);
      current.readAt = performance.now();
    }
    const { time } = model.player;
    const flights = model.timeline.at(time);
    const trips = (focus === undefined ? model.connections.at(time) : []).map((trip) =>
      placeTrip(trip, above.parentElement!, layout),
    );
    const { colours } = current;
    const wires = model.wires;
    const still =
      flights.length + trips.length === 0
        ? `${model.version} ${layout.width} ${layout.height} ${colours.wire} ${wires.join()}`
        : '';
    if (still !== '' && still === current.last) return;
    current.last = still;
    current.painter.paint({ layout, wires, flights, trips, time, showsBackground, isStill, focus, colours });
  });
}

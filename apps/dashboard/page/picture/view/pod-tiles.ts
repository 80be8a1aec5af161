import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { appOf, lookOf, podLooks, type PodLook } from '../model/pod-look.ts';
import type { PodState } from '../model/pod-states.ts';
import type { Select } from './selection.ts';

interface Props {
  readonly pods: readonly PodState[];
  readonly room: { readonly width: number; readonly rows: number };
  readonly onSelect: Select;
}

const plain = { width: 19, height: 19 };
const rowHeight = 25;
const characterWidth = 6.3;
/** Padding and border of a tile with a text, and the gap after it. */
const tilePadding = 21;

const ranks: Partial<Record<PodLook, number>> = { failed: -1, done: 1 };

const rankOf = (pod: PodState): number => ranks[lookOf(pod)] ?? 0;
const nameOf = ({ name }: PodState): string => appOf(name);
const faultOf = (pod: PodState): string | undefined => (lookOf(pod) === 'failed' ? pod.mark?.fault : undefined);
const nameIfFailed = (pod: PodState): string => (lookOf(pod) === 'failed' ? nameOf(pod) : '');
const nameAndFaultOf = (pod: PodState): string => [nameOf(pod), faultOf(pod)].filter(Boolean).join(': ');

/** The pods of a node, with their names and faults if there is room for them. Pods with a fault come first, and completed ones last. */
export function PodTiles({ pods, room, onSelect }: Props): VNode {
  const sorted = pods.toSorted((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1));
  const textOf = [nameAndFaultOf, nameOf, nameIfFailed].find((format) => fits(sorted.map(format), room));
  const perRow = Math.max(1, Math.floor(room.width / plain.width));
  const places = perRow * Math.floor((room.rows * rowHeight) / plain.height);
  const shown = textOf !== undefined || pods.length <= places ? sorted : sorted.slice(0, Math.max(1, places - 2));
  return html`<div class="picture-pods">
    ${shown.map((pod) => {
      const { uid, namespace, name, mark } = pod;
      const look = lookOf(pod);
      const title = `Pod ${name} (${namespace})${mark?.isOld ? ', old version' : ''}: ${faultOf(pod) ?? podLooks[look]}`;
      const text = textOf?.(pod);
      // Users of speech input name a button by its visible text.
      const label = text?.includes(':') ? `${title}. ${text}` : title;
      return html`<button key=${uid} class=${`picture-pod ${look}${mark?.isOld ? ' old' : ''}`} title=${title} aria-label=${label}
        data-pod=${`${namespace}/${name}`} onClick=${() => onSelect({ type: 'object', object: { kind: 'Pod', namespace, name } })}>
        ${text}
      </button>`;
    })}
    ${shown.length < pods.length ? html`<span class="picture-more">+${pods.length - shown.length}</span>` : null}
  </div>` as VNode;
}

function fits(texts: readonly string[], { width, rows }: Props['room']): boolean {
  let row = 1;
  let used = 0;
  for (const { length } of texts) {
    const needed = length === 0 ? plain.width : length * characterWidth + tilePadding;
    if (needed > width) return false;
    if (used + needed > width) {
      row++;
      used = 0;
    }
    used += needed;
  }
  return row <= rows;
}

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { kubelet, proxy, type Component } from '../model/component.ts';
import type { NodeInfo } from '../model/picture-model.ts';
import type { PodState } from '../model/pod-states.ts';
import { about } from './about.ts';
import { styleOf, stateClasses, StoppedTag, type CardProps } from './cards.ts';
import { Icon } from './icons.ts';
import { PodTiles } from './pod-tiles.ts';

interface Props extends Omit<CardProps, 'component'> {
  readonly node: NodeInfo;
  readonly pods: readonly PodState[];
}

export function NodeCard({ node, pods, layout, snapshot, selection, stopped, onSelect }: Props): VNode | null {
  const place = layout.nodes.get(node.name);
  if (place === undefined) return null;
  const { podRows, part: daemons } = layout.sizes;
  const part = (component: Component): VNode => {
    const { title, purpose } = about[component.kind];
    const inner = layout.places.get(component.id)!;
    const state = stateClasses({ component, snapshot, selection });
    return html`<button class=${`picture-part${state}`} title=${purpose} data-component=${component.id}
      style=${styleOf({ ...inner, x: inner.x - place.x - 1, y: inner.y - place.y - 1 })}
      onClick=${() => onSelect({ type: 'component', component })}>
      ${inner.width > 84 ? html`<${Icon} name=${component.kind} size=${15} />` : null}<span>${title}</span>
    </button>` as VNode;
  };
  return html`<div class=${node.isReady ? 'picture-node' : 'picture-node lost'} style=${styleOf(place)} data-node=${node.name}>
    <div class="picture-title"><${Icon} name="node" size=${17} /><b title=${node.name}>${node.name}</b>
      ${node.isReady ? null : html`<span class="picture-lost">no signal</span>`}</div>
    ${stopped.includes(node.name) && html`<${StoppedTag} />`}
    ${part(kubelet(node.name))}
    ${node.hasProxy ? part(proxy(node.name)) : null}
    <div class="picture-area" style=${`top:${daemons.top + daemons.height + 5}px`}><${PodTiles} pods=${pods} room=${{ width: place.width - 18, rows: node.taints.length > 0 ? podRows - 1 : podRows }} onSelect=${onSelect} /></div>
    ${node.taints.length > 0 && html`<p class="picture-taints" title=${node.taints.join('\n')}>Taint ${node.taints.map(shortTaint).join(', ')}</p>`}
  </div>` as VNode;
}

/** Returns a taint without the prefix of its key and without its effect. */
function shortTaint(taint: string): string {
  return taint.replace(/^.*\/|:\w+$/g, '');
}

import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import { linkTo } from '../../../state/address.ts';
import { pathOfObject } from '../../../state/links.ts';
import { podLooks, type PodLook } from '../../model/pod-look.ts';
import { Icon } from '../../view/icons.ts';
import { limits, pick, type Priorities } from '../model/limits.ts';
import type { Item } from '../model/objects.ts';
import { podsOf, type Row } from '../model/rows.ts';
import type { IngressItem, ServiceItem } from '../model/services.ts';
import type { Step } from '../model/way.ts';
import type { PodItem, PodSet, Workload } from '../model/workloads.ts';
import { resourceOfKind } from './use-rows.ts';

/** The state that all cards share. */
export interface Scene {
  readonly steps: readonly Step[];
  readonly priorities: Priorities;
  readonly onOpenRules: (service: ServiceItem) => void;
}

type Props<T> = { readonly item: T; readonly scene: Scene };

const states: Readonly<Record<PodLook, string>> = {
  waiting: 'waits',
  starting: 'starts',
  running: 'not ready',
  ready: 'ready',
  done: 'completed',
  failed: 'failed',
  ending: 'stops',
};

export function RowOfCards({ item: row, scene }: Props<Row>): VNode {
  const { priorities } = scene;
  const column = <T extends Item>(name: string, items: readonly T[], Card: unknown, rank: (item: T) => number) => {
    const { shown, hidden } = pick(items, limits.cardsInColumn, rank);
    return html`<div class=${`application-column ${name}`}>
      ${shown.map((item) => html`<${Card} key=${item.id} item=${item} scene=${scene} />`)}
      <${More} count=${hidden.length} />
    </div>`;
  };
  return html`<div class="application-row">
    <div class="application-entries">
      ${column('ingresses', row.ingresses, IngressCard, priorities.ofCard)}
      ${column('services', row.services, ServiceCard, priorities.ofCard)}
    </div>
    ${column('workloads', row.workloads, WorkloadCard, priorities.ofWorkload)}
  </div>` as VNode;
}

/** Returns the attributes by which wires find an item, and which mark it if the request has passed it. */
export function anchorOf(id: string, steps: readonly Step[]): Record<string, string | undefined> {
  const step = steps.find((one) => one.id === id);
  if (step === undefined || (step.isBypassed && !step.isFailure)) return { 'data-item': id };
  return { 'data-item': id, 'data-way': step.isFailure ? 'stopped' : 'passed' };
}

function IngressCard({ item, scene }: Props<IngressItem>): VNode {
  const { shown, hidden } = pick(item.routes, limits.routes, ({ problem }) => Number(problem !== undefined));
  return html`<div class="application-card" ...${anchorOf(item.id, scene.steps)}>
    <${Heading} item=${item} icon="ingress"><${Name} item=${item} /><//>
    ${shown.map(
      (
        { host, path, service, problem },
        index,
      ) => html`${host !== shown[index - 1]?.host && html`<${Line} text=${host} />`}
        <${Line} text=${`${path} → ${service.name}`} />
        ${problem !== undefined && html`<p class="application-fault">${problem}</p>`}`,
    )}
    <${More} count=${hidden.length} />
  </div>` as VNode;
}

function ServiceCard({ item, scene }: Props<ServiceItem>): VNode {
  const { id, name, object, address, summary, endpoints, isBroken } = item;
  const anchor = anchorOf(id, scene.steps);
  const summaryLine = html`<p class=${isBroken ? 'application-fault' : ''}>${summary}</p>`;
  if (object === undefined) {
    return html`<div class="application-card missing" ...${anchor}>
      <${Heading} item=${item} icon="service"><b>${name}</b><//>${summaryLine}
    </div>` as VNode;
  }
  const selector = Object.entries(object.spec.selector ?? {}).map((pair) => pair.join('='));
  const outside = endpoints.filter(({ pod }) => pod === undefined).map((one) => one.address);
  const nodePorts = (object.spec.ports ?? []).flatMap(({ nodePort }) => nodePort ?? []);
  const line = (text: string): VNode => html`<${Line} text=${text} />`;
  return html`<div class="application-card service" ...${anchor}>
    <${Heading} item=${item} icon="service"><b title=${name}>${name}</b><//>
    ${line(address)}
    ${nodePorts.length > 0 && line(`NodePort ${nodePorts.join(', ')}`)}
    ${summaryLine}
    ${isBroken && endpoints.length === 0 && selector.length > 0 && line(`selects ${selector.join(',')}`)}
    ${outside.length > 0 && line(`at ${outside.slice(0, limits.pods).join(', ')}`)}
    <button class="application-rules-button" aria-haspopup="dialog" aria-label=${`kube-proxy's rules for Service ${name}`}
      onClick=${() => scene.onOpenRules(item)}>kube-proxy's rules</button>
  </div>` as VNode;
}

function WorkloadCard({ item, scene }: Props<Workload>): VNode {
  if (item.kind === 'Pod') {
    return html`<div class="application-card workload">
      <p>Pod without a controller</p>
      <ul><${PodLine} item=${podsOf(item)[0]} scene=${scene} /></ul>
    </div>` as VNode;
  }
  const { shown, hidden } = pick(item.sets, limits.sets, scene.priorities.ofPods);
  return html`<div class="application-card workload">
    <${Heading} item=${item} icon="controllers"><${Name} item=${item} /><small>${item.summary}</small><//>
    ${shown.map((set) => html`<${Pods} key=${set.id} item=${set} scene=${scene} isNested=${set.id !== item.id} />`)}
    <${More} count=${hidden.length} />
  </div>` as VNode;
}

function Pods({ item, scene, isNested }: Props<PodSet> & { readonly isNested: boolean }): VNode {
  const { shown, hidden } = pick(item.pods, limits.pods, scene.priorities.ofPod);
  const ready = hidden.filter(({ look }) => look === 'ready').length;
  return html`<div class="application-set">
    ${
      isNested &&
      html`<div class="application-set-name">${item.kind} <${Name} item=${item} />
        ${item.version && html`<small class=${item.version}>${item.version}</small>`}</div>`
    }
    <ul>${shown.map((pod) => html`<${PodLine} key=${pod.id} item=${pod} scene=${scene} owner=${isNested ? item.name : undefined} />`)}</ul>
    ${item.pods.length === 0 && html`<p>No pods</p>`}
    ${hidden.length > 0 && html`<p>and ${hidden.length} more, ${ready} of them ready</p>`}
  </div>` as VNode;
}

function PodLine({ item, scene, owner }: Props<PodItem> & { readonly owner?: string }): VNode {
  const { id, name, look, mark, address, node } = item;
  // The name of the ReplicaSet or Job stands above its pods.
  const shortName = owner !== undefined && name.startsWith(`${owner}-`) ? `…${name.slice(owner.length)}` : name;
  const state = (look === 'failed' ? mark?.fault : undefined) ?? states[look];
  const title = [`Pod ${name}`, mark?.isOld && 'old version', podLooks[look], address, node].filter(Boolean).join(', ');
  return html`<li class=${`application-pod ${look}`} title=${title} ...${anchorOf(id, scene.steps)}>
    <i class=${`picture-pod ${look}${mark?.isOld ? ' old' : ''}`}></i>
    <a href=${linkToItem(item)} aria-label=${`Pod ${name}: ${state}`}>${shortName}</a>
    <small>${look === 'ready' ? address : state}</small>
  </li>` as VNode;
}

interface HeadingProps {
  readonly item: Item;
  readonly icon: Parameters<typeof Icon>[0]['name'];
  readonly children: ComponentChildren;
}

function Heading({ item, icon, children }: HeadingProps): VNode {
  return html`<div class="application-heading"><${Icon} name=${icon} size=${16} /><span>${item.kind}</span> ${children}</div>` as VNode;
}

function Name({ item }: { readonly item: Item }): VNode {
  const href = linkToItem(item);
  return (href ? html`<a href=${href} title=${item.name}>${item.name}</a>` : html`<b>${item.name}</b>`) as VNode;
}

/** A line that is cut off if it is too long. */
function Line({ text }: { readonly text: string }): VNode {
  return html`<p title=${text}>${text}</p>` as VNode;
}

function More({ count }: { readonly count: number }): VNode | null {
  return count === 0 ? null : (html`<p class="application-more">and ${count} more</p>` as VNode);
}

export function linkToItem({ kind, namespace, name }: Item): string | undefined {
  const resource = resourceOfKind(kind);
  return resource && linkTo(pathOfObject({ ...resource, namespace, name }));
}

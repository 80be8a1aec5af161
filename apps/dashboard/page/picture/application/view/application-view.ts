import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useMoment } from '../../../state/moment.ts';
import { Lazy } from '../../../ui/lazy.ts';
import { ErrorNotice, Loading } from '../../../ui/notice.ts';
import { Icon } from '../../view/icons.ts';
import type { LivePicture } from '../../view/use-picture.ts';
import { isSystemRow, limits, pick, Priorities } from '../model/limits.ts';
import type { RecentRequest } from '../model/recent-requests.ts';
import { idsOf, type Row } from '../model/rows.ts';
import { clientId, dnsId, wayOf, type Step } from '../model/way.ts';
import { anchorOf, linkToItem, RowOfCards, type Scene } from './cards.ts';
import { RequestPanel } from './request-panel.ts';
import { useRequests } from './use-requests.ts';
import { useRows } from './use-rows.ts';
import { WireLayer } from './wire-layer.ts';

interface Props {
  readonly picture: LivePicture;
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
}

const loadRulesDialog = async () => (await import('../rules/rules-dialog.ts')).RulesDialog;

/** Shows Ingresses, Services and workloads, and the way of a request through them. */
export function ApplicationView({ picture, namespace }: Props): VNode {
  const { rows, forbidden, error } = useRows(namespace, picture.clock.now());
  const requests = useRequests(picture, namespace);
  const [kept, keep] = useState<RecentRequest>();
  const [openService, setOpenService] = useState<string>();
  // The requests are those of the present, and do not belong to the objects of a past moment.
  const isPast = useMoment() !== undefined;
  if (rows === undefined) return html`<${Loading} />`;
  const shown = isPast ? undefined : (kept ?? requests.shown);
  const steps = shown === undefined ? [] : wayOf(shown.connection);
  const way = new Set(steps.flatMap(({ id }) => id ?? []));
  const scene: Scene = { steps, priorities: new Priorities(way), onOpenRules: ({ id }) => setOpenService(id) };
  const relevant = rows.filter((row) => !isSystemRow(row, namespace) || idsOf(row).some((id) => way.has(id)));
  const service = rows.flatMap(({ services }) => services).find(({ id, object }) => object && id === openService);
  return html`<div class="application">
    ${error !== undefined && html`<${ErrorNotice} error=${error} />`}
    ${forbidden.length > 0 && html`<p class="picture-quiet">The picture is incomplete: you may not list ${forbidden.join(', ')}.</p>`}
    <div class="application-columns">
      <${Diagram} rows=${relevant} scene=${scene} namespace=${namespace} requestKey=${`${shown?.number} ${kept === undefined}`} />
      ${
        !isPast &&
        html`<${RequestPanel} picture=${picture} shown=${shown} recent=${requests.recent} steps=${steps}
          isKept=${kept !== undefined} onKeep=${keep} />`
      }
    </div>
    ${
      service !== undefined &&
      html`<${Lazy} load=${loadRulesDialog} service=${service} nodes=${picture.model.nodes} href=${linkToItem(service)}
        onClose=${() => setOpenService(undefined)} />`
    }
  </div>` as VNode;
}

interface DiagramProps {
  readonly rows: readonly Row[];
  readonly scene: Scene;
  readonly namespace: string | undefined;
  readonly requestKey: string;
}

function Diagram({ rows, scene, namespace, requestKey }: DiagramProps): VNode {
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => revealEndOfWay(frame.current!), [scene.steps.at(-1)?.title]);
  const { shown, hidden } = pick(rows, limits.rows, scene.priorities.ofRow);
  const sections = Map.groupBy(shown, (row) => row.namespace);
  const hasIngress = shown.some(({ ingresses }) => ingresses.length > 0);
  const place = namespace === undefined ? '' : ` in the namespace ${namespace}`;
  return html`<div class="application-frame" ref=${frame} role="group" aria-label="Objects of the application" tabindex="0">
    <div class=${hasIngress ? 'application-diagram with-ingress' : 'application-diagram'}>
      ${scene.steps.length > 0 && html`<${Origin} steps=${scene.steps} />`}
      ${rows.length === 0 && html`<p class="application-empty">No workload or Service${place} yet.</p>`}
      ${Array.from(
        sections,
        ([name, own]) => html`${sections.size > 1 && html`<h2 key=${name}>Namespace ${name}</h2>`}
          ${own.map((row) => html`<${RowOfCards} key=${row.id} item=${row} scene=${scene} />`)}`,
      )}
      ${hidden.length > 0 && html`<p class="application-more">and ${hidden.length} more applications${place}</p>`}
      <${WireLayer} rows=${shown} steps=${scene.steps} requestKey=${requestKey} />
    </div>
  </div>` as VNode;
}

/** The sender of the request, and the DNS server if the sender has asked it. */
function Origin({ steps }: { readonly steps: readonly Step[] }): VNode {
  const pill = (id: string, icon: 'client' | 'dns'): VNode | undefined => {
    const step = steps.find((one) => one.id === id);
    if (step === undefined) return undefined;
    return html`<div class="application-pill" ...${anchorOf(id, steps)}><${Icon} name=${icon} size=${16} /><span>${step.title}</span></div>`;
  };
  return html`<div class="application-origin">${pill(clientId, 'client')}${pill(dnsId, 'dns')}</div>` as VNode;
}

/** Scrolls only the frame. scrollIntoView() would also move the text of a lesson beside it. */
function revealEndOfWay(frame: HTMLElement): void {
  const end = [...frame.querySelectorAll('[data-way]')].at(-1)?.getBoundingClientRect();
  if (end === undefined) return;
  const bottom = end.bottom - frame.getBoundingClientRect().top + frame.scrollTop;
  frame.scrollTo({ top: Math.max(0, bottom + end.height / 2 - frame.clientHeight) });
}

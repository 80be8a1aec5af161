import { mergeFindings } from '@wherry/diagnosis';
import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { kubectlCommand, namespaceFlag } from '../actions/kubectl-command.ts';
import { isForbidden } from '../client/request.ts';
import type { TableRow } from '../client/table.ts';
import { Findings } from '../diagnosis/findings.ts';
import { reasonsOf } from '../diagnosis/reasons.ts';
import { useDiagnosis } from '../diagnosis/use-diagnosis.ts';
import { linkTo, useAddress } from '../state/address.ts';
import { pathOfKind } from '../state/links.ts';
import { useTable } from '../state/live-table.ts';
import { ErrorNotice, Loading } from '../ui/notice.ts';
import { isFinished } from '../ui/tone.ts';
import { ClusterUsage } from './cluster-usage.ts';
import { countObjects, type Counts } from './counts.ts';
import { RecentEvents } from './recent-events.ts';

const counted = [
  { title: 'Nodes', kind: 'Node', group: '', plural: 'nodes' },
  { title: 'Pods', kind: 'Pod', group: '', plural: 'pods' },
  { title: 'Deployments', kind: 'Deployment', group: 'apps', plural: 'deployments' },
  { title: 'StatefulSets', kind: 'StatefulSet', group: 'apps', plural: 'statefulsets' },
  { title: 'DaemonSets', kind: 'DaemonSet', group: 'apps', plural: 'daemonsets' },
  { title: 'Services', kind: 'Service', group: '', plural: 'services' },
  { title: 'Volume claims', kind: 'PersistentVolumeClaim', group: '', plural: 'persistentvolumeclaims' },
].map((entry) => ({ ...entry, version: 'v1' }));
const maxFindings = 30;

/** The start view, with the causes of the cluster's problems and the numbers of its objects. */
export function Overview(): VNode {
  const { namespace } = useAddress().query;
  const diagnosis = useDiagnosis(namespace);
  const { findings, notes, unreadable, notExamined } = diagnosis;
  const tables = counted.map((type) => ({ type, ...useTable(type, type.kind === 'Node' ? {} : { namespace }) }));
  const readable = tables.filter(({ error }) => !isForbidden(error));
  if (readable.length === 0) return html`<${ErrorNotice} error=${tables[1]?.error} />`;
  const missing = [diagnosis, ...readable].filter(({ isLoaded }) => !isLoaded);
  const error = missing.find((one) => one.error !== undefined)?.error;
  if (missing.length > 0) return error === undefined ? html`<${Loading} />` : html`<${ErrorNotice} error=${error} />`;
  const cards = readable.map((table) => ({
    ...table.type,
    ...countObjects(table, reasonsOf(findings, table.type.kind)),
  }));
  const pods = readable.find(({ type }) => type.kind === 'Pod')?.items;
  // A new cluster with real nodes already has the pods of its add-ons.
  const isUnused =
    namespace !== 'kube-system' && pods?.every(({ object }) => object.metadata.namespace === 'kube-system');
  return html`<header class="view-head"><h1>${headline(mergeFindings(findings).length, cards, pods)}</h1></header>
    ${isUnused && findings.length === 0 && html`<${FirstSteps} namespace=${namespace} />`}
    ${findings.length + notes.length > 0 && html`<${Findings} findings=${findings} notes=${notes} max=${maxFindings} />`}
    <ul class="counts">
      ${cards.map(
        (card) => html`<li key=${card.kind}>
          <a href=${linkTo(card.kind === 'Node' ? '/nodes' : pathOfKind(card))}>
            <span>${card.title}</span><strong>${card.all}</strong><${Health} ...${card} />
          </a>
        </li>`,
      )}
    </ul>
    ${findings.length === 0 && html`<p class="unchecked muted">Not examined: ${notExamined.join('; ')}.</p>`}
    <${ClusterUsage} />
    ${unreadable.length > 0 && html`<p class="unchecked muted">Not checked, because you may not list them: ${unreadable.join(', ')}.</p>`}
    <${RecentEvents} namespace=${namespace} />
    <${Explanations} />`;
}

function headline(causes: number, counts: readonly Counts[], pods: readonly TableRow[] | undefined): string {
  if (causes > 0) return causes === 1 ? 'One thing needs attention' : `${causes} things need attention`;
  if (counts.some(({ waiting }) => waiting > 0)) return 'Not everything is ready yet';
  if (pods === undefined) return 'You may not list pods';
  if (pods.length === 0) return 'No pods yet';
  const haveFinished = pods.every(({ cells: [, , status] }) => isFinished(String(status)));
  return haveFinished ? 'All pods have finished' : 'No problem found';
}

function FirstSteps(place: { readonly namespace: string | undefined }): VNode {
  const command = kubectlCommand(['create', 'deployment', 'hello', '--image=nginx', ...namespaceFlag(place)]);
  return html`<p class="notice">
    <span><a href=${linkTo('/create')}>Create a sample</a> to begin, or run <code>${command}</code></span>
  </p>`;
}

function Health({ all, broken, waiting }: Counts): VNode {
  if (broken > 0) return html`<span class="tone-bad">${broken + waiting} not well</span>`;
  if (waiting > 0) return html`<span class="tone-warning">${waiting} not ready</span>`;
  return html`<span class="muted">${all === 0 ? 'none' : 'all well'}</span>`;
}

/** Links to the views that explain how the cluster works. */
function Explanations(): VNode {
  return html`<section class="explanations">
    <h2>Understand the cluster</h2>
    <ul>
      <li><a href=${linkTo('/picture')}>Live picture</a><span class="muted">See the components talk to each other</span></li>
      <li><a href=${linkTo('/tour')}>How a pod is born</a><span class="muted">Follow one pod from the command to its start</span></li>
      <li><a href=${linkTo('/lessons')}>Lessons</a><span class="muted">Take the course, or repair a broken app</span></li>
    </ul>
  </section>`;
}

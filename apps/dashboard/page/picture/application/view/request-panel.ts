import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { LivePicture } from '../../view/use-picture.ts';
import type { RecentRequest } from '../model/recent-requests.ts';
import { titleOf, wayOf, type Step } from '../model/way.ts';

interface Props {
  readonly picture: LivePicture;
  readonly shown: RecentRequest | undefined;
  readonly recent: readonly RecentRequest[];
  readonly steps: readonly Step[];
  /** Whether the user has chosen the shown request. It then stays until the user lets it go. */
  readonly isKept: boolean;
  readonly onKeep: (request: RecentRequest | undefined) => void;
}

/** A screen reader would never stop reading the requests of a loop. */
const maxAnnouncements = 3;

/** Shows the way of a request as text, and lists the other recent requests. */
export function RequestPanel({ picture, shown, recent, steps, isKept, onKeep }: Props): VNode {
  const button = (request: RecentRequest): VNode => {
    const { group, connection, count } = request;
    const isPressed = isKept && group === shown?.group;
    const hasFailed = wayOf(connection).at(-1)?.isFailure;
    const dot = hasFailed
      ? { class: 'dot refused', label: 'Failed:' }
      : { class: 'dot connected', label: 'Connected:' };
    return html`<button key=${group} aria-pressed=${isPressed} title="Keep this request in the picture"
      onClick=${() => onKeep(isPressed ? undefined : request)}>
      <i class=${dot.class} role="img" aria-label=${dot.label}></i>
      <span>${titleOf(connection)}</span>${count > 1 && html`<small>${count} ×</small>`}
    </button>`;
  };
  // A kept request needs its button, also after newer ones have pushed it out of the list.
  const listed = shown === undefined || recent.some(({ group }) => group === shown.group) ? recent : [...recent, shown];
  const isRepeated = !isKept && (shown?.count ?? 0) > maxAnnouncements;
  return html`<section class="application-request" aria-label="Way of the request">
    ${shown && html`<h2>${isKept ? 'Chosen request' : 'Last request'} <small>simulated, at ${shown.connection.time.slice(11, 19)}</small></h2>`}
    <div aria-live=${isRepeated ? 'off' : 'polite'}>
      ${shown === undefined ? html`<p class="picture-quiet">${explainSilence(picture)}</p>` : html`<ol>${steps.map(StepLine)}</ol>`}
    </div>
    ${shown && html`<div class="application-recent" role="group" aria-label="Recent requests">${listed.map(button)}</div>`}
  </section>` as VNode;
}

function StepLine({ title, text, isFailure }: Step): VNode {
  return html`<li class=${isFailure ? 'stopped' : ''}><b>${title}</b> ${text}</li>` as VNode;
}

function explainSilence({ model, problem, isForbidden }: LivePicture): string {
  if (isForbidden) return 'Requests are not shown, because you may not read the trace of the API server.';
  if (problem !== undefined) return problem;
  const { nodes } = model;
  if (nodes.length === 0) return 'No request so far.';
  if (nodes.every(({ hasProxy }) => hasProxy)) return 'Real nodes report no connections, so no requests are shown.';
  if (!nodes.some(({ hasSimulatedNetwork }) => hasSimulatedNetwork))
    return 'These simulated nodes have no network. With "wherry play --programs", requests are shown here.';
  return 'No request so far. Send one with curl or wget, and follow its way here.';
}

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { parseTimeMs } from '@wherry/client/trace';
import type { ConnectionSummary } from '../model/connections.ts';
import type { Flight } from '../model/flight.ts';
import { formatElapsed } from './format-time.ts';
import type { Select } from './selection.ts';
import { StoryButton } from './story-button.ts';

interface Props {
  readonly headlines: readonly Flight[];
  readonly onSelect: Select;
}

/**
 * If there is no important message for this time, the next one starts a new group. A request of a client also starts a
 * new group.
 */
const maxPauseMs = 30_000;

/** Explains the messages and connections of the picture in sentences. */
export function Narration({
  headlines,
  summaries,
  onSelect,
}: Props & { readonly summaries: readonly ConnectionSummary[] }): VNode {
  const isQuiet = headlines.length === 0 && summaries.length === 0;
  return html`<div class="picture-narration">
    <h2>What happens</h2>
    ${isQuiet && html`<p class="picture-quiet">It is quiet. As soon as something changes, you read here who did what.</p>`}
    <${ConnectionFeed} summaries=${summaries} />
    ${headlines.length > 0 && html`<${Sentences} headlines=${headlines} onSelect=${onSelect} />`}
  </div>` as VNode;
}

/** Connections as sentences. Repetitions only change a count, so the list stays readable under load. */
function ConnectionFeed({ summaries }: { readonly summaries: readonly ConnectionSummary[] }): VNode | null {
  if (summaries.length === 0) return null;
  return html`<ul class="picture-messages picture-connections" aria-label="Connections of the last minute" tabindex="0">
    ${summaries.map(
      ({ group, connection, count, sentence }) => html`<li key=${group}>
        <span class="picture-time" title="In the last minute">${count} × <i class=${`dot ${connection.outcome}`}></i></span>${sentence}
      </li>`,
    )}
  </ul>` as VNode;
}

/** The important messages as sentences. Each one shows the real time since the first message of its group. */
function Sentences({ headlines, onSelect }: Props): VNode {
  const list = useRef<HTMLDivElement>(null);
  const last = headlines.at(-1)?.id;
  // The newest sentence also stays in view when the list gets another size. An observer first reports the present size.
  useEffect(() => {
    const element = list.current!;
    const observer = new ResizeObserver(() => element.scrollTo({ top: element.scrollHeight, behavior: 'smooth' }));
    observer.observe(element);
    return () => observer.disconnect();
  }, [last, headlines.length]);
  let beganAt = 0;
  let lastAt = 0;
  const items = headlines.map(({ id, headline, message, count, traffic, from }) => {
    const { kind = '', namespace = '', name = '', time } = message;
    const at = parseTimeMs(time);
    const isFirst = from.startsWith('client ') || at - lastAt > maxPauseMs;
    if (isFirst) beganAt = at;
    lastAt = at;
    const text = `${headline!.sentence}${count > 1 ? ` and ${count - 1} more` : ''}.`;
    return html`<li key=${id} class=${isFirst ? `${traffic} first` : traffic}>
      <span class="picture-time">${isFirst ? time.slice(11, 19) : formatElapsed(at - beganAt)}</span>
      <${StoryButton} object=${{ kind, namespace, name }} onSelect=${onSelect}>${text}<//>
    </li>`;
  });
  return html`<div class="picture-feed" role="log" aria-label="Messages" ref=${list}><ol>${items}</ol></div>` as VNode;
}

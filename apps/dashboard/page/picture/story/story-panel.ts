import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { RequestLog, TimelineStep } from '@wherry/client/trace';
import { host } from '../../client/host.ts';
import { ObjectFindings } from '../../diagnosis/findings.ts';
import { formatDuration } from '../view/format-time.ts';
import type { ObjectName, Select } from '../view/selection.ts';
import { StoryReader, type ReadJson, type Story } from './story-reader.ts';

interface Props {
  readonly object: ObjectName;
  readonly log: RequestLog;
  readonly read: ReadJson;
  readonly onSelect: Select;
}

const pollMs = 1_500;

/** Shows what happened to an object and its dependents: each step with the component that did it, and its duration. */
export function StoryPanel({ object, log, read, onSelect }: Props): VNode {
  const [story, problem] = useStory({ object, log, read });
  const { kind, name } = object;
  const longest = Math.max(1, ...(story?.steps ?? []).map(({ tookMs = 0 }) => tookMs));
  return html`<div class="picture-story">
    <h2>${kind} ${name}</h2>
    ${story === undefined ? null : html`<${Owners} owners=${story.owners} onSelect=${onSelect} />`}
    <${ObjectFindings} object=${object} isOpen=${false} />
    ${problem === undefined ? null : html`<p class="picture-problem" role="alert">${problem}</p>`}
    ${story === undefined && problem === undefined ? html`<p>Reading its story …</p>` : null}
    ${
      story === undefined || story.totalMs === 0
        ? null
        : html`<p>From the first to the last step: <b>${formatDuration(story.totalMs)}</b></p>`
    }
    <ol class="picture-steps">
      ${(story?.steps ?? []).map((step) => html`<${Step} key=${step.id} step=${step} longest=${longest} selected=${name} />`)}
    </ol>
  </div>` as VNode;
}

function useStory({
  object,
  log,
  read,
}: Pick<Props, 'object' | 'log' | 'read'>): [Story | undefined, string | undefined] {
  const [story, setStory] = useState<Story>();
  const [problem, setProblem] = useState<string>();
  const { kind, namespace, name } = object;
  useEffect(() => {
    let isOpen = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const reader = new StoryReader(read, log, object);
    const next = async (): Promise<void> => {
      try {
        const found = document.hidden ? undefined : await reader.next(host.nowMs());
        if (!isOpen) return;
        if (found !== undefined) setStory(found);
        setProblem(undefined);
      } catch (error) {
        if (isOpen) setProblem((error as Error).message);
      }
      if (isOpen) timer = setTimeout(() => void next(), pollMs);
    };
    setStory(undefined);
    void next();
    return () => {
      isOpen = false;
      clearTimeout(timer);
    };
  }, [kind, namespace, name]);
  return [story, problem];
}

function Owners({ owners, onSelect }: { owners: readonly ObjectName[]; onSelect: Select }): VNode | null {
  if (owners.length < 2) return null;
  return html`<p class="picture-owners">
    ${owners.map(
      (owner, index) =>
        html`${index > 0 ? ' › ' : ''}<button class="picture-link" onClick=${() => onSelect({ type: 'object', object: owner })}
            disabled=${index === owners.length - 1}>${owner.kind}</button>`,
    )}
  </p>` as VNode;
}

function Step({ step, longest, selected }: { step: TimelineStep; longest: number; selected: string }): VNode {
  const { phase, message, tookMs, cause, object } = step;
  const took = durationText(step);
  const share = tookMs === undefined ? 0 : Math.max(2, (100 * tookMs) / longest);
  return html`<li class=${`${phase}${object.name === selected ? ' own' : ''}`}>
    <span>${message}.</span>
    ${
      cause === undefined
        ? null
        : html`<small>It reacted to a change of ${cause.kind} ${cause.name} within ${formatDuration(cause.reactionMs)}.</small>`
    }
    ${took === '' ? null : html`<div class="picture-took"><i style=${`width:${share.toFixed(0)}%`}></i><span>${took}</span></div>`}
  </li>` as VNode;
}

function durationText({ tookMs, isTookExact }: TimelineStep): string {
  if (tookMs === undefined) return '';
  return !isTookExact && tookMs < 1_000 ? 'under 1 s' : formatDuration(tookMs);
}

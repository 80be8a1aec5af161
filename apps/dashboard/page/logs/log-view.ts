import type { Pod } from '@wherry/api';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type KubeObject, type ObjectRef } from '../client/resource.ts';
import { useObject } from '../state/live-list.ts';
import { ErrorNotice, Loading } from '../ui/notice.ts';
import { containersOf, hasPrevious } from './containers.ts';
import { downloadLog } from './download-log.ts';
import { LogLines } from './log-lines.ts';
import { LogSession } from './log-session.ts';
import { SearchField, type SearchState } from './search-field.ts';

/** The logs of the containers of a pod. */
export function LogView(ref: ObjectRef): VNode {
  const { object, isLoaded, error } = useObject<KubeObject & Pod>(ref);
  if (object !== undefined) return html`<${PodLogs} key=${object.metadata.uid} pod=${object} target=${ref} />`;
  if (error !== undefined) return html`<${ErrorNotice} error=${error} />`;
  return isLoaded ? html`<p>The pod does not exist.</p>` : html`<${Loading} />`;
}

export function PodLogs({ pod, target }: { readonly pod: Pod; readonly target: ObjectRef }): VNode {
  const containers = containersOf(pod);
  const [container, setContainer] = useState(containers[0]?.name ?? '');
  const [previous, setPrevious] = useState(false);
  const [timestamps, setTimestamps] = useState(false);
  const choose = (name: string): void => {
    setContainer(name);
    setPrevious(false);
  };
  const download = (): void => void downloadLog(target, { container, previous, timestamps });
  const options = html`
    ${
      containers.length > 1 &&
      html`<select aria-label="Container" value=${container} onChange=${(event: InputChange) => choose(event.currentTarget.value)}>
        ${containers.map(({ name, type }) => html`<option value=${name}>${type === '' ? name : `${name} (${type})`}</option>`)}
      </select>`
    }
    ${hasPrevious(pod, container) && checkBox('Before the restart', previous, setPrevious)}
    ${checkBox('Timestamps', timestamps, setTimestamps)}
    <button class="button" onClick=${download}>Download</button>
  `;
  return html`<${ContainerLog}
    key=${`${container} ${previous}`} pod=${target} container=${container} previous=${previous} timestamps=${timestamps}
    options=${options}
  />`;
}

type InputChange = { readonly currentTarget: HTMLInputElement };

function checkBox(label: string, isChecked: boolean, change: (value: boolean) => void): VNode {
  return html`<label class="check">
    <input type="checkbox" checked=${isChecked} onChange=${(event: InputChange) => change(event.currentTarget.checked)} />
    ${label}
  </label>`;
}

interface ContainerLogProps {
  readonly pod: ObjectRef;
  readonly container: string;
  readonly previous: boolean;
  readonly timestamps: boolean;
  readonly options: VNode;
}

function ContainerLog({ pod, container, previous, timestamps, options }: ContainerLogProps): VNode {
  const [, refresh] = useState({});
  const session = useRef<LogSession | undefined>(undefined);
  const [follow, setFollow] = useState(true);
  const [search, setSearch] = useState<SearchState>({ text: '', onlyMatches: false, current: undefined });
  const [goTo, setGoTo] = useState<{ readonly index: number }>();
  useEffect(() => {
    const opened = new LogSession({ pod, container, previous }, () => refresh({}));
    session.current = opened;
    return () => opened.stop();
  }, []);
  useEffect(() => {
    if (session.current !== undefined) session.current.hold = !follow;
  }, [follow]);
  const { current: log } = session;
  if (log === undefined) return html`<${Loading} />`;

  const { buffer, search: matches } = log;
  const showsMatches = search.onlyMatches && matches !== undefined;
  const count = showsMatches ? matches.count : buffer.end - buffer.first;
  const rowAt = (index: number): { number: number; line: string } => {
    const number = showsMatches ? (matches.lineAt(index) ?? 0) : buffer.first + index;
    return { number, line: buffer.at(number) ?? '' };
  };
  const changeSearch = (next: SearchState): void => {
    if (next.text !== search.text) log.find(next.text);
    setSearch(next);
    if (next.current === undefined || next.current === search.current) return;
    setFollow(false);
    setGoTo({ index: showsMatches ? matches.indexFrom(next.current) : next.current - buffer.first });
  };
  return html`<section class="logs">
    <div class="log-tools">
      <${SearchField} matches=${matches} state=${search} onChange=${changeSearch} />
      ${options}
    </div>
    <${LogLines}
      first=${showsMatches ? 0 : buffer.first} count=${count} rowAt=${rowAt} search=${matches} current=${search.current}
      timestamps=${timestamps} follow=${follow} onFollow=${setFollow} goTo=${goTo}
    />
    <div class="log-state">
      <span role="status">${describeState(log, count)}</span>
      ${!follow && html`<button class="button" onClick=${() => setFollow(true)}>Go to the end</button>`}
    </div>
  </section>`;
}

function describeState({ state, buffer, search }: LogSession, count: number): string {
  if (state.phase === 'waiting' || state.phase === 'failed') return state.reason;
  if (state.phase === 'held') return 'Paused, so that the lines you read do not disappear.';
  if (buffer.end === 0) return state.phase === 'ended' ? 'The log is empty.' : 'No lines yet.';
  if (search !== undefined && count === 0) return 'No line matches.';
  return buffer.first > 0
    ? `The last ${(buffer.end - buffer.first).toLocaleString()} lines. The download has all.`
    : '';
}

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { readLessonFile } from '../format/lesson-file.ts';
import { foreignId, type Lesson } from '../format/lesson.ts';
import { readLessonLink } from '../format/link.ts';
import { readSolved, type ForeignText } from '../run/catalog.ts';

interface Props {
  readonly lessons: readonly Lesson[];
  /** For each lesson, the reason why it cannot run. */
  readonly obstacles: readonly (string | undefined)[];
  readonly sharedNamespace: string | undefined;
  readonly isBusy: boolean;
  readonly onStart: (lesson: Lesson) => void;
  readonly onOpen: (read: () => Promise<ForeignText>) => void;
}

export function LessonList({ lessons, obstacles, sharedNamespace, isBusy, onStart, onOpen }: Props): VNode {
  const solved = readSolved();
  const place = sharedNamespace === undefined ? 'a new namespace' : `the namespace ${sharedNamespace}`;
  const row = (lesson: Lesson): VNode => {
    const { id, title, keywords, level } = lesson;
    const obstacle = obstacles[lessons.indexOf(lesson)];
    return html`<li key=${id}><button disabled=${isBusy || obstacle !== undefined} onClick=${() => onStart(lesson)}>
      <span>${title} <small class="muted">${obstacle ?? keywords.join(' · ')}</small></span>
      ${solved.has(id) && html`<small class="solved">Solved</small>`}
      ${level && html`<small class="lesson-level" data-level=${level}>${level}</small>`}
    </button></li>`;
  };
  const topics = Map.groupBy(lessons, ({ id, topic }) => (id === foreignId ? 'From a file or a link' : topic));
  return html`<div class="lesson-list">
    <p class="muted">Each lesson runs in ${place}. Take the course in its order, or repair a broken app.</p>
    ${Array.from(topics, ([topic, group]) => html`<h2>${topic}</h2><ul>${group.map(row)}</ul>`)}
    <${OpenForm} isBusy=${isBusy} onOpen=${onOpen} />
  </div>`;
}

function OpenForm({ isBusy, onOpen }: Pick<Props, 'isBusy' | 'onOpen'>): VNode {
  const openFile = ({ currentTarget }: Event): void => {
    const input = currentTarget as HTMLInputElement;
    const file = input.files?.[0];
    if (file) onOpen(async () => ({ format: 'markdown', text: await readLessonFile(file) }));
    // An author chooses the same file again after each correction.
    input.value = '';
  };
  const openLink = (event: SubmitEvent): void => {
    event.preventDefault();
    const link = new FormData(event.currentTarget as HTMLFormElement).get('link') as string;
    onOpen(async () => ({ format: 'markdown', text: await readLessonLink(link) }));
  };
  return html`<h2>Open another lesson</h2>
    <form class="lesson-open" onSubmit=${openLink}>
      <label>File <input type="file" accept=".md,.markdown,.txt" disabled=${isBusy} onChange=${openFile} /></label>
      <label>Link <input type="text" name="link" required autocomplete="off" /></label>
      <button class="button" disabled=${isBusy}>Open</button>
    </form>`;
}

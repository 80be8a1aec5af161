import { Dialog } from '@wherry/dashboard/page/ui/dialog.ts';
import { useStore } from '@wherry/dashboard/page/state/store.ts';
import { plainTextOf, type Lesson } from '@wherry/dashboard/page/lessons/format/lesson.ts';
import { formatOfLink, packLink, unpackLink } from '@wherry/dashboard/page/lessons/format/link.ts';
import { isYamlExercise } from '@wherry/dashboard/page/lessons/format/yaml-exercise.ts';
import {
  loadLessons,
  parseForeign,
  startForeign,
  type ForeignText,
} from '@wherry/dashboard/page/lessons/run/catalog.ts';
import { LessonRunner } from '@wherry/dashboard/page/lessons/run/lesson-runner.ts';
import { fillIn } from '@wherry/dashboard/page/lessons/run/set-up.ts';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { cluster, phase, warn } from './cluster.ts';
import { ask } from './dialogs.ts';
import { restorePreviousNamespace } from './lesson-namespace.ts';

/** Manifests have no lesson, and a lesson of the dashboard has no file. */
interface Offer {
  readonly file?: ForeignText;
  readonly lesson?: Lesson;
}

/** Shows the content of a link, and applies it if the user agrees. @returns the view to open */
export async function followLink(fragment: string): Promise<string> {
  try {
    const offer = await readOffer(fragment);
    const agrees = await ask((answer) => html`<${OfferDialog} ...${offer} answer=${answer} />`);
    if (agrees) return await apply(offer);
  } catch (error) {
    warn(`This link cannot be used. ${(error as Error).message.slice(0, 300)}`);
  }
  return '/picture';
}

/** Shows a link that carries the text. @throws {Error} if no one could open it */
export async function share(text: string, isLesson: boolean): Promise<void> {
  const url = new URL(location.pathname + (await packLink(text, isLesson ? 'markdown' : 'yaml')), location.href);
  await readOffer(url.hash);
  await ask((answer) => html`<${ShareDialog} url=${url.href} onClose=${answer} />`);
}

async function readOffer(fragment: string): Promise<Offer> {
  const id = /^#(?:lesson|exercise)=(.*)/.exec(fragment)?.[1];
  if (id === undefined) {
    const file = { format: formatOfLink(fragment), text: await unpackLink(fragment) };
    return file.format === 'markdown' || isYamlExercise(file.text) ? { file, lesson: parseForeign(file) } : { file };
  }
  const all = await loadLessons();
  const lesson = all.find((one) => one.id === id);
  if (lesson === undefined) throw new Error(`The lessons are called ${all.map((one) => one.id).join(', ')}.`);
  return { lesson };
}

async function apply({ file, lesson }: Offer): Promise<string> {
  if (lesson === undefined) {
    // In the namespace of a lesson, the objects would be deleted with it.
    await restorePreviousNamespace();
    await cluster.addFile('link.yaml', new TextEncoder().encode(file?.text));
    await cluster.type('kubectl apply -f ~/link.yaml\r');
    return '/picture';
  }
  const runner = await LessonRunner.create('default');
  await (file === undefined ? runner.start(lesson) : startForeign(runner, file));
  return '/lessons';
}

function OfferDialog({ file, lesson, answer }: Offer & { answer: (agrees: boolean) => void }): VNode {
  const isRunning = useStore(phase) === 'running';
  const listing = file && html`<pre class="link-text" tabindex="0">${file.text}</pre>`;
  const actions = html`<button class="button" onClick=${() => answer(false)}>Cancel</button>
    <button class="button button-primary" disabled=${!isRunning} onClick=${() => answer(true)}>${lesson ? 'Start' : 'Apply'}</button>`;
  const summary =
    lesson &&
    html`<p><b>${lesson.title}</b></p><p>${firstParagraphOf(lesson)}</p>
      ${listing && html`<details><summary>The whole file, with the solutions</summary>${listing}</details>`}`;
  return html`<${Dialog} title=${`This link carries ${lesson ? 'a lesson' : 'manifests'}`} actions=${actions} onClose=${() => answer(false)}>
    <p class="muted">If you agree, its objects go into the cluster in this tab: a real control plane with simulated nodes.</p>
    ${summary ?? listing}
  <//>`;
}

function firstParagraphOf({ introduction, steps }: Lesson): string {
  return fillIn(plainTextOf([...introduction, ...steps[0]!.text].slice(0, 1)), 'exercise');
}

function ShareDialog({ url, onClose }: { url: string; onClose: () => void }): VNode {
  const [label, setLabel] = useState('Copy');
  const copy = (): Promise<void> =>
    Promise.try(() => navigator.clipboard.writeText(url)).then(
      () => setLabel('Copied'),
      () => setLabel('Please copy it by hand'),
    );
  const actions = html`<button class="button" onClick=${onClose}>Close</button>
    <button class="button button-primary" onClick=${copy}>${label}</button>`;
  return html`<${Dialog} title="Your link" actions=${actions} onClose=${onClose}>
    <p>The link contains the whole file, including any Secrets in it.</p>
    <input type="text" readonly aria-label="Link" value=${url} onFocus=${(event: Event) => (event.target as HTMLInputElement).select()} />
  <//>`;
}

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { linkTo } from '../../state/address.ts';
import { plainTextOf } from '../format/lesson.ts';
import { openCatalog } from '../run/catalog.ts';
import type { Running } from '../run/lesson-runner.ts';
import { useProgress } from '../run/progress.ts';
import { fillIn } from '../run/set-up.ts';
import { VerdictLine } from './verdict-line.ts';

/** Returns the task of the running lesson for the edge of other views, or undefined if no lesson runs. */
export async function loadTaskStrip(namespace: string): Promise<VNode | undefined> {
  const { restored } = await openCatalog(namespace);
  return restored && html`<${TaskStrip} ...${restored} />`;
}

function TaskStrip(running: Running): VNode {
  const { lesson, namespace } = running;
  const { index, verdict } = useProgress(running);
  const { title, text } = lesson.steps[index]!;
  const task = lesson.steps.length > 1 ? title : plainTextOf(text.slice(0, 1));
  return html`<aside class="task-strip" aria-label="Your task">
    <p><b>${lesson.title}.</b> ${fillIn(task, namespace)}</p>
    <${VerdictLine} verdict=${verdict} namespace=${namespace} />
    <a href=${linkTo('/lessons', { namespace })}>Back to the lesson</a>
  </aside>`;
}

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { describeError } from '../../client/request.ts';
import { LessonPicture } from '../../picture/lesson-picture.ts';
import { setQuery, useAddress } from '../../state/address.ts';
import { userNamespace } from '../../state/user-namespace.ts';
import { Loading } from '../../ui/notice.ts';
import { foreignId, type Lesson } from '../format/lesson.ts';
import { openCatalog, startForeign, type Catalog, type ForeignText } from '../run/catalog.ts';
import type { Running } from '../run/lesson-runner.ts';
import { CurrentLesson } from './current-lesson.ts';
import { LessonList } from './lesson-list.ts';

interface CheckedCatalog extends Catalog {
  /** For each lesson, the reason why it cannot run. */
  readonly obstacles: readonly (string | undefined)[];
}

/** The view with the course and the exercises, beside the live picture. */
export function Lessons(): VNode {
  const { namespace = userNamespace().name } = useAddress().query;
  const [running, setRunning] = useState<Running>();
  const shown = running?.namespace ?? namespace;
  return html`<section class="picture" aria-label="Lessons">
    <header><h1>Lessons</h1><p>Learn how Kubernetes works, and find out why something is broken.</p></header>
    <div class="lesson-columns">
      <div><${Panel} key=${namespace} namespace=${namespace} running=${running} setRunning=${setRunning} /></div>
      <${LessonPicture} key=${shown} namespace=${shown} initialView=${running?.lesson.picture ?? 'cluster'} />
    </div>
  </section>` as VNode;
}

interface PanelProps {
  readonly namespace: string;
  readonly running: Running | undefined;
  readonly setRunning: (running: Running | undefined) => void;
}

function Panel({ namespace, running, setRunning }: PanelProps): VNode {
  const [catalog, setCatalog] = useState<CheckedCatalog>();
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string>();
  const change = async (action: () => Promise<Running | undefined>): Promise<void> => {
    if (isBusy) return;
    setBusy(true);
    setFailure(undefined);
    await action().then(setRunning, (error: Error) => setFailure(describeError(error)));
    setBusy(false);
  };
  const open = async (): Promise<Running | undefined> => {
    const opened = await openCatalog(namespace);
    const obstacles = await Promise.all(opened.lessons.map((one) => opened.runner.findObstacle(one)));
    setCatalog({ ...opened, obstacles });
    return opened.restored;
  };
  useEffect(() => void change(open), []);
  const notice = failure !== undefined && html`<${Failure} key=${failure} message=${failure} />`;
  if (catalog === undefined)
    return notice
      ? html`${notice}<button class="button" onClick=${() => change(open)}>Try again</button>`
      : html`<${Loading} />`;
  const { runner } = catalog;
  if (running === undefined) {
    const openForeign = async (read: () => Promise<ForeignText>): Promise<Running | undefined> => {
      await startForeign(runner, await read());
      return open();
    };
    return html`${notice}<${LessonList} ...${catalog} sharedNamespace=${runner.sharedNamespace} isBusy=${isBusy}
      onStart=${(lesson: Lesson) => change(() => runner.start(lesson))}
      onOpen=${(read: () => Promise<ForeignText>) => change(() => openForeign(read))} />`;
  }
  const end = async (next?: Lesson): Promise<Running | undefined> => {
    await runner.end(running);
    setRunning(undefined);
    const started = next && (await runner.start(next));
    // The user may have selected the namespace that is now being deleted.
    if (runner.sharedNamespace === undefined && namespace === running.namespace) setQuery({ namespace: undefined });
    return started;
  };
  const next = findNext(catalog, running.lesson);
  return html`${notice}<${CurrentLesson} key=${running.lesson.id} ...${running}
    onEnd=${() => change(end)} onNext=${next && (() => change(() => end(next)))} />`;
}

function Failure({ message }: { readonly message: string }): VNode {
  const paragraph = useRef<HTMLElement>(null);
  // The form for files is at the end of a long list.
  useEffect(() => paragraph.current?.scrollIntoView({ block: 'center' }), []);
  return html`<p class="picture-problem" role="alert" ref=${paragraph}>${message.slice(0, 600)}</p>`;
}

function findNext({ lessons, obstacles }: CheckedCatalog, { id, topic }: Lesson): Lesson | undefined {
  const index = lessons.findIndex((lesson) => lesson.id === id) + 1;
  const next = lessons[index];
  return id !== foreignId && next?.topic === topic && obstacles[index] === undefined ? next : undefined;
}

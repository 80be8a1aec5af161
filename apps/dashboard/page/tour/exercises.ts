import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { host } from '../client/host.ts';
import { describeError, send } from '../client/request.ts';
import { Stage } from '../picture/view/stage.ts';
import { usePicture, useRefresh } from '../picture/view/use-picture.ts';
import { useSnapshot } from '../picture/view/use-snapshot.ts';
import { setQuery, useAddress } from '../state/address.ts';
import { userNamespace } from '../state/user-namespace.ts';
import { Loading } from '../ui/notice.ts';
import { CurrentExercise } from './current-exercise.ts';
import { ExerciseRunner, type Running } from './exercise-runner.ts';
import { loadExercises, parseExercise, type Exercise } from './exercise.ts';

interface Course {
  readonly runner: ExerciseRunner;
  readonly exercises: readonly Exercise[];
  /** For each exercise, the reason why it cannot run. */
  readonly obstacles: readonly (string | undefined)[];
}

const solvedKey = 'solved-exercises';

/** The view with the exercises: small faults in the cluster that the user finds and repairs. */
export function Exercises(): VNode {
  const { namespace = userNamespace().name } = useAddress().query;
  const picture = usePicture();
  useRefresh(picture);
  const snapshot = useSnapshot(picture);
  // The exercises also work for users who may not see the picture.
  const { model, problem, isForbidden } = picture;
  return html`<section class="picture lesson" aria-label="Exercises">
    <header><h1>Exercises</h1><p>Something in your cluster is broken. Do you find out what?</p></header>
    ${problem !== undefined && !isForbidden && html`<p class="picture-problem" role="alert">${problem}</p>`}
    <div class="picture-columns">
      ${
        !isForbidden &&
        html`<${Stage} model=${model} snapshot=${snapshot} showsBackground=${false} selection=${undefined} onSelect=${() => undefined} />`
      }
      <aside class="picture-panel"><${Panel} key=${namespace} namespace=${namespace} /></aside>
    </div>
  </section>` as VNode;
}

function Panel({ namespace }: { readonly namespace: string }): VNode {
  const [course, setCourse] = useState<Course>();
  const [running, setRunning] = useState<Running>();
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string>();
  const change = async (action: () => Promise<Running | undefined>): Promise<void> => {
    setBusy(true);
    setFailure(undefined);
    await action().then(setRunning, (error: Error) => setFailure(describeError(error)));
    setBusy(false);
  };
  const open = async (): Promise<Running | undefined> => {
    const opened = await openCourse(namespace);
    // An exercise goes on while the user looks for its fault on other pages.
    const restored = await opened.runner.restore(opened.exercises);
    setCourse(opened);
    return restored;
  };
  useEffect(() => void change(open), []);
  const notice = failure !== undefined && html`<p class="picture-problem" role="alert">${failure}</p>`;
  if (course === undefined)
    return notice
      ? html`${notice}<button class="button" onClick=${() => change(open)}>Try again</button>`
      : html`<${Loading} />`;
  const { runner } = course;
  if (running === undefined)
    return html`${notice}<${ExerciseList} ...${course} isBusy=${isBusy} onStart=${(exercise: Exercise) => change(() => runner.start(exercise))} />`;
  const end = async (): Promise<undefined> => {
    await runner.end(running);
    // The user may have selected the namespace that is now being deleted.
    if (runner.sharedNamespace === undefined && namespace === running.namespace) setQuery({ namespace: undefined });
    return undefined;
  };
  return html`${notice}<${CurrentExercise} ...${running}
    onSolved=${() => host.storage.setItem(solvedKey, [...readSolved().add(running.exercise.id)].join(','))}
    onEnd=${() => change(end)} />`;
}

async function openCourse(namespace: string): Promise<Course> {
  const [runner, exercises] = await Promise.all([ExerciseRunner.create(namespace), loadExercises(readExerciseFile)]);
  if (host.extraExercise !== undefined) exercises.unshift(parseExercise('extra', host.extraExercise));
  return { runner, exercises, obstacles: await Promise.all(exercises.map((one) => runner.findObstacle(one))) };
}

async function readExerciseFile(name: string): Promise<string> {
  const response = await send(host.urlOfFile(`/page/tour/exercises/${name}`), { method: 'GET' });
  if (!response.ok) throw new Error(`The file ${name} of the exercises is missing.`);
  return response.text();
}

function readSolved(): Set<string> {
  return new Set(host.storage.getItem(solvedKey)?.split(','));
}

interface ListProps extends Course {
  readonly isBusy: boolean;
  readonly onStart: (exercise: Exercise) => void;
}

function ExerciseList({ runner: { sharedNamespace }, exercises, obstacles, isBusy, onStart }: ListProps): VNode {
  const solved = readSolved();
  const place = sharedNamespace === undefined ? 'a new namespace' : `the namespace ${sharedNamespace}`;
  return html`<div class="exercise">
    <p>Each exercise starts a broken app in ${place}. Repair it on the other pages, or with kubectl or wherry.</p>
    <ol class="exercise-list lesson-text">
      ${exercises.map((exercise, index) => {
        const obstacle = obstacles[index];
        const isSolved = solved.has(exercise.id);
        return html`<li class=${isSolved ? 'solved' : ''}>
          <button disabled=${isBusy || obstacle !== undefined} onClick=${() => onStart(exercise)}>
            <b>${exercise.title}</b> <small>${obstacle ?? (isSolved ? 'Solved' : 'Start')}</small>
          </button>
        </li>`;
      })}
    </ol>
  </div>` as VNode;
}

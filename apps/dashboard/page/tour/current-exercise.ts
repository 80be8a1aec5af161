import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { describeError } from '../client/request.ts';
import { pause } from '../client/watch.ts';
import { linkTo } from '../state/address.ts';
import type { Running } from './exercise-runner.ts';
import { fillIn } from './exercise.ts';
import { checkGoal, type Verdict } from './goal.ts';

interface Props extends Running {
  readonly onSolved: () => void;
  readonly onEnd: () => void;
}

const checkMs = 1_000;

/** The task of the running exercise, its hints, and whether it is solved. */
export function CurrentExercise(props: Props): VNode {
  const { exercise, namespace, onEnd } = props;
  const [helps, setHelps] = useState(0);
  const verdict = useVerdict(props);
  const isSolved = verdict?.isRepaired === true;
  const text = useRef<HTMLDivElement>(null);
  useEffect(
    () => text.current?.scrollTo({ top: helps > 0 && !isSolved ? text.current.scrollHeight : 0 }),
    [helps, isSolved],
  );
  const { hints } = exercise;
  const help = helpButtonText(helps, hints.length);
  const look = isSolved
    ? { verdictClass: 'exercise-solved', verdict: 'Repaired.', buttonClass: 'primary', button: 'Clean up' }
    : { verdictClass: 'exercise-open', verdict: 'Not yet.', buttonClass: '', button: 'Give up' };
  const task = html`<p>${fillIn(exercise.task, namespace)}</p>
    <p>Look at <a href=${linkTo('/objects/apps/v1/deployments', { namespace })}>its objects</a>, or begin with:</p>
    <pre><code>${fillIn(exercise.look, namespace)}</code></pre>
    ${helps > 0 && html`<ol class="exercise-hints">${hints.slice(0, helps).map((hint) => html`<li>${fillIn(hint, namespace)}</li>`)}</ol>`}
    ${helps > hints.length && html`<pre aria-label="Solution"><code>${fillIn(exercise.solution, namespace)}</code></pre>`}`;
  return html`<div class="exercise">
    <h2>${exercise.title}</h2>
    <div class="lesson-text" ref=${text}>${isSolved ? html`<p>${exercise.explanation}</p>` : task}</div>
    <div role="status">
      ${verdict && html`<p class=${look.verdictClass}><b>${look.verdict}</b> ${verdict.state}.</p>`}
    </div>
    <div class="tour-buttons">
      ${!isSolved && helps <= hints.length && html`<button class="primary" onClick=${() => setHelps(helps + 1)}>${help}</button>`}
      <button class=${look.buttonClass} onClick=${onEnd}>${look.button}</button>
    </div>
  </div>` as VNode;
}

/** Checks the goal of an exercise until it is reached. */
function useVerdict({ exercise: { goal, apps }, namespace, onSolved }: Props): Verdict | undefined {
  const [verdict, setVerdict] = useState<Verdict>();
  useEffect(() => {
    const stop = new AbortController();
    const follow = async (): Promise<void> => {
      while (!stop.signal.aborted) {
        const found = await checkGoal(goal, { namespace, name: apps[0]!.name }).catch((error: Error) => ({
          isRepaired: false,
          state: describeError(error).replace(/\.$/, ''),
        }));
        if (stop.signal.aborted) return;
        setVerdict(found);
        if (found.isRepaired) return onSolved();
        await pause(checkMs, stop.signal);
      }
    };
    void follow();
    return () => stop.abort();
  }, []);
  return verdict;
}

function helpButtonText(shownHints: number, allHints: number): string {
  if (shownHints === 0) return 'Give me a hint';
  return shownHints < allHints ? 'Another hint' : 'Show the solution';
}

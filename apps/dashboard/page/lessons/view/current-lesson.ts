import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { host } from '../../client/host.ts';
import { linkTo } from '../../state/address.ts';
import { commandsOf, foreignId, type Content, type Step } from '../format/lesson.ts';
import type { Running } from '../run/lesson-runner.ts';
import { useProgress, type Progress } from '../run/progress.ts';
import { Command, LessonText } from './lesson-text.ts';
import { VerdictLine } from './verdict-line.ts';

interface Props extends Running {
  readonly onEnd: () => void;
  /** Starts the next lesson of the topic, if there is one. */
  readonly onNext: (() => void) | undefined;
}

/** The current step of the running lesson, with its hints, its solution, and whether it is done. */
export function CurrentLesson(props: Props): VNode {
  const { lesson, namespace } = props;
  const { title, topic, level, introduction, steps } = lesson;
  const progress = useProgress(props);
  const { index, helps, verdict, isDone } = progress;
  const step = steps[index]!;
  const showsSolution = isDone || helps > step.hints.length;
  const box = useRef<HTMLDivElement>(null);
  const heading = useRef<HTMLElement>(null);
  useEffect(() => {
    const newest = [...box.current!.querySelectorAll<HTMLElement>('.lesson-help')].at(-1);
    box.current!.scrollTo({ top: newest?.offsetTop ?? 0 });
    // The button that had the focus is gone. The terminal of the playground keeps the focus.
    if (document.hasFocus() && document.activeElement === document.body) heading.current?.focus();
  }, [index, helps, showsSolution]);
  useEffect(() => scrollTo(0, 0), [index]);
  const text = (content: readonly Content[]): VNode =>
    html`<${LessonText} lesson=${lesson} namespace=${namespace} content=${content} />`;
  const help = (name: string, content: readonly Content[]): VNode =>
    html`<section key=${name} class="lesson-help" aria-label=${name}><h3>${name}</h3>${text(content)}</section>`;
  const hints = step.hints.slice(0, helps).map((hint, at) => help(`Hint ${at + 1}`, hint));
  const solution = isDone ? withoutRepeats(step) : step.solution;
  const position = steps.length > 1 ? `Step ${index + 1} of ${steps.length}` : level;
  return html`<div class="lesson">
    <div class="lesson-head">
      <h2 ref=${heading} tabindex="-1">${title}</h2>
      <small class="muted">${[topic, position].filter(Boolean).join(' · ')}</small>
    </div>
    <div key=${index} class="lesson-text" ref=${box} role="region" aria-label="Text of the lesson" tabindex="0">
      ${lesson.id === foreignId && !host.terminal && html`<${ForeignWarning} />`}
      ${index === 0 && text(introduction)}
      ${index === 0 && html`<${Place} lesson=${lesson} namespace=${namespace} />`}
      ${steps.length > 1 && html`<h3>${step.title}</h3>`}
      ${text(step.text)}
      <div aria-live="polite">${hints}${showsSolution && help('Solution', solution)}</div>
    </div>
    <div class="lesson-foot">
      <${VerdictLine} verdict=${verdict} namespace=${namespace} />
      <${Buttons} ...${props} progress=${progress} />
    </div>
  </div>`;
}

/** Returns the solution without the commands that the learner has just run from the text. */
function withoutRepeats({ text, solution }: Step): Content[] {
  const known = commandsOf(text).map((command) => command.text);
  const isRepeat = (part: Content): boolean =>
    typeof part !== 'string' && part.type === 'code' && known.includes(part.text);
  // The other parts keep their positions, so that a button or a link among them keeps the focus.
  return solution.map((part) => (isRepeat(part) ? '' : part));
}

/** Explains where the commands run. */
function Place({ lesson, namespace }: Running): VNode {
  const objects = html`<a href=${linkTo('/objects/core/v1/pods', { namespace })}>its objects</a>`;
  if (host.terminal)
    return html`<p class="muted">The terminal now uses the namespace ${namespace}. See ${objects}.</p>`;
  const commands = lesson.steps.flatMap(({ text, solution }) => commandsOf([...text, ...solution]));
  const namesNamespace = commands.every(({ text }) => text.includes('$NAMESPACE'));
  const selection = `kubectl config set-context --current --namespace=${namespace}`;
  return html`<p class="muted">The lesson runs in the namespace ${namespace}. See ${objects}.</p>
    ${
      !namesNamespace &&
      html`<p class="muted">Select it in your terminal, and select your own namespace again after the lesson:</p>
      <${Command} text=${selection} canCopy />`
    }`;
}

function ForeignWarning(): VNode {
  return html`<p class="notice notice-warning"><span>This lesson is not from Wherry, and its commands could harm your computer
    in your own terminal. To run them in a simulated shell, use <code>wherry lesson open FILE</code>.</span></p>`;
}

function Buttons({ lesson: { steps }, progress, onEnd, onNext }: Props & { readonly progress: Progress }): VNode {
  const { index, helps, isDone, showHelps, goToNextStep } = progress;
  const { length: hints } = steps[index]!.hints;
  const button = (label: string, onClick: () => void, isPrimary = false): VNode =>
    html`<button key=${isPrimary} class=${isPrimary ? 'button button-primary' : 'button'} onClick=${onClick}>${label}</button>`;
  const end = button('Clean up', onEnd);
  if (!isDone) {
    const more = helps <= hints && button(helpButtonText(helps, hints), () => showHelps(helps + 1), true);
    return html`${end}${more}`;
  }
  if (index < steps.length - 1) return html`${end}${button('Next step', goToNextStep, true)}`;
  return onNext ? html`${end}${button('Next lesson', onNext, true)}` : button('Clean up', onEnd, true);
}

function helpButtonText(shownHints: number, allHints: number): string {
  if (shownHints === allHints) return 'Show the solution';
  return shownHints === 0 ? 'Give me a hint' : 'Another hint';
}

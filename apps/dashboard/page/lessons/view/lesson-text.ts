import { html } from 'htm/preact';
import { h, type ComponentChild, type VNode } from 'preact';
import { host } from '../../client/host.ts';
import { SourceLink } from '../../picture/code/source-link.ts';
import { commandWords } from '../../ui/command-words.ts';
import { CopyButton } from '../../ui/copy-button.ts';
import { foreignId, isCommand, isTypable, type Content } from '../format/lesson.ts';
import type { Running } from '../run/lesson-runner.ts';
import { fillIn } from '../run/set-up.ts';

/** Shows a text of a lesson. Its commands get buttons. */
export function LessonText({ content, ...running }: Running & { readonly content: readonly Content[] }): VNode {
  return html`${content.map((part) => toChild(part, running))}` as VNode;
}

export function Command({ text, canCopy }: { readonly text: string; readonly canCopy: boolean }): VNode {
  const { terminal } = host;
  const run =
    terminal &&
    html`<button class="button" title="Run in the terminal" onClick=${() => terminal.run(text)}>Run</button>`;
  return html`<div class="lesson-command" role="group" aria-label="Command">
    <pre><code>${commandWords(text)}</code></pre>
    ${isTypable(text) && html`<div>${run}${canCopy && html`<${CopyButton} command=${text} />`}</div>`}
  </div>`;
}

function toChild(part: Content, running: Running): ComponentChild {
  const { lesson, namespace } = running;
  if (typeof part === 'string') return fillIn(part, namespace);
  if (part.type === 'code') {
    const text = fillIn(part.text, namespace);
    // The clipboard would lead the commands of a stranger into a real shell.
    if (isCommand(part)) return html`<${Command} text=${text} canCopy=${lesson.id !== foreignId} />`;
    return html`<pre class="lesson-output"><code>${text}</code></pre>`;
  }
  const children = part.children.map((child) => toChild(child, running));
  switch (part.type) {
    case 'link':
      return html`<a href=${part.url} title=${part.url} target="_blank" rel="noopener noreferrer">${children}</a>`;
    case 'source':
      return html`<${SourceLink} path=${part.path}>${children}<//>`;
    default:
      return h(part.tag, null, children);
  }
}

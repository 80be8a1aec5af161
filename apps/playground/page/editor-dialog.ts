import { parseManifests } from '@wherry/dashboard/page/editor/manifest-text.ts';
import { TextEditor, type TextEditorProps } from '@wherry/dashboard/page/editor/text-editor.ts';
import { Dialog } from '@wherry/dashboard/page/ui/dialog.ts';
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { ask } from './dialogs.ts';

/** @returns the saved text, or undefined if the user cancels */
export function edit(name: string, text: string): Promise<string | undefined> {
  return ask<string>((answer) => html`<${EditorDialog} name=${name} text=${text} answer=${answer} />`);
}

function EditorDialog({ name, text, answer }: { name: string; text: string; answer: (text?: string) => void }): VNode {
  const view: TextEditorProps['view'] = useRef(undefined);
  useEffect(() => view.current?.focus(), []);
  const save = (): void => answer(view.current?.state.doc.toString());
  const check = async (current: string) => (/\.ya?ml$/.test(name) ? parseManifests(current).problems : []);
  const actions = html`<button class="button" onClick=${() => answer()}>Cancel</button>
    <button class="button button-primary" title="Ctrl-S" onClick=${save}>Save</button>`;
  // Users of vi press Escape by habit, which must not discard their text.
  const ignoreEscape = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') event.preventDefault();
  };
  return html`<${Dialog} title=${name} actions=${actions} onClose=${() => answer()}>
    <div onKeyDown=${ignoreEscape}>
      <${TextEditor} label=${`Text of ${name}`} initialText=${text} view=${view} check=${check} onSubmit=${save} />
    </div>
  <//>`;
}

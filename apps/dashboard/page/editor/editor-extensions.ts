import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import {
  bracketMatching,
  foldGutter,
  foldKeymap,
  HighlightStyle,
  indentOnInput,
  syntaxHighlighting,
} from '@codemirror/language';
import { lintKeymap } from '@codemirror/lint';
import { highlightSelectionMatches, searchKeymap } from '@codemirror/search';
import type { Extension } from '@codemirror/state';
import { drawSelection, EditorView, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { styleNonce } from '../ui/style-nonce.ts';

/** Colours for syntax highlighting. They come from the style sheet of the page, so the editor follows its theme. */
const highlightStyle = HighlightStyle.define([
  { tag: [tags.definition(tags.propertyName), tags.propertyName], color: 'var(--accent)' },
  { tag: [tags.comment, tags.lineComment], color: 'var(--text-muted)', fontStyle: 'italic' },
  { tag: [tags.number, tags.bool, tags.null, tags.keyword], color: 'var(--warning)' },
  { tag: [tags.separator, tags.punctuation, tags.meta], color: 'var(--text-muted)' },
]);

const theme = EditorView.theme({
  '&': { height: '100%', backgroundColor: 'var(--surface)', color: 'var(--text)', fontSize: 'var(--size-small)' },
  '.cm-scroller': { fontFamily: 'var(--font-mono)', lineHeight: '1.55' },
  '.cm-gutters': { backgroundColor: 'var(--surface)', color: 'var(--text-muted)', border: 'none' },
  '.cm-placeholder': { color: 'var(--text-muted)' },
  '.cm-cursor': { borderLeftColor: 'var(--text)' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
    backgroundColor: 'var(--accent-soft)',
  },
  '.cm-panels, .cm-tooltip': {
    backgroundColor: 'var(--surface-raised)',
    color: 'var(--text)',
    borderColor: 'var(--border)',
  },
  '.cm-diagnostic-error': { borderLeftColor: 'var(--bad)' },
  '.cm-foldPlaceholder, .cm-collapsedLines': {
    background: 'var(--background)',
    color: 'var(--text-muted)',
    borderColor: 'var(--border)',
  },
  '.cm-changedLine': { backgroundColor: 'var(--good-soft) !important' },
  '.cm-deletedChunk': { backgroundColor: 'var(--bad-soft) !important' },
  '.cm-changedText': { background: 'none !important', fontWeight: 'bold' },
  '.cm-deletedText': { background: 'none !important', fontWeight: 'bold' },
});

/**
 * Extensions of all editors on the page: colours, folding and search. The Tab key moves the focus and does not indent
 * text, as everywhere on the page.
 */
export function viewerExtensions(): Extension[] {
  return [
    EditorView.cspNonce.of(styleNonce()),
    // The keyboard must reach the text to scroll it, also if it is not editable.
    EditorView.contentAttributes.of({ tabindex: '0' }),
    EditorView.lineWrapping,
    theme,
    yaml(),
    syntaxHighlighting(highlightStyle),
    lineNumbers(),
    foldGutter(),
    drawSelection(),
    highlightSelectionMatches(),
    keymap.of([...searchKeymap, ...foldKeymap]),
  ];
}

export function editingExtensions(): Extension[] {
  return [
    history(),
    indentOnInput(),
    bracketMatching(),
    keymap.of([...defaultKeymap, ...historyKeymap, ...lintKeymap]),
  ];
}

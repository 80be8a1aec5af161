import { html } from 'htm/preact';
import type { ComponentChildren, VNode } from 'preact';
import { hasStory } from '../model/story-kinds.ts';
import type { ObjectName, Select } from './selection.ts';

interface Props {
  readonly object: ObjectName;
  readonly onSelect: Select;
  readonly children?: ComponentChildren;
}

/** A text that names an object. If the picture can show what happened to the object, the text is a button for this. */
export function StoryButton({ object, onSelect, children }: Props): VNode {
  if (!hasStory(object.kind) || object.name === '') return html`<span>${children}</span>` as VNode;
  return html`<button title="Show its story" onClick=${() => onSelect({ type: 'object', object })}>${children}</button>` as VNode;
}

import { html } from 'htm/preact';
import type { ComponentChild } from 'preact';

/** Returns a command whose lines wrap only at spaces. Browsers would also wrap after the dash of a flag. */
export function commandWords(text: string): ComponentChild[] {
  return text
    .split(/(\s+)/)
    .map((part) => (/\S-|-\S/.test(part) ? html`<span class="command-word">${part}</span>` : part));
}

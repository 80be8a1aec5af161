import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useState } from 'preact/hooks';
import type { KubeObject } from '../client/resource.ts';

/** The values of a ConfigMap or Secret. Those of a Secret are hidden until the user asks for one. */
export function Data({ object }: { readonly object: KubeObject }): VNode | null {
  const isSecret = object.kind === 'Secret';
  const values = Object.entries((object['data'] ?? {}) as Record<string, string>);
  const binaries = Object.entries((object['binaryData'] ?? {}) as Record<string, string>);
  if (object.kind !== 'ConfigMap' && !isSecret) return null;
  return html`<section>
    <h2>Data</h2>
    ${values.length + binaries.length === 0 && html`<p class="muted">No values.</p>`}
    ${values.map(([key, value]) => html`<${Value} key=${key} name=${key} value=${value} isSecret=${isSecret} />`)}
    ${binaries.map(([key, value]) => html`<div class="value" key=${key}><code>${key}</code><p class="muted">${atob(value).length} bytes</p></div>`)}
  </section>`;
}

interface ValueProps {
  readonly name: string;
  readonly value: string;
  readonly isSecret: boolean;
}

function Value({ name, value, isSecret }: ValueProps): VNode {
  const [isShown, setShown] = useState(!isSecret);
  const text = (): string => (isSecret ? decodeSecret(value) : value);
  return html`<div class="value">
    <div class="value-head">
      <code>${name}</code>
      ${
        isSecret &&
        html`<button class="button button-quiet" aria-label=${`${isShown ? 'Hide' : 'Show'} ${name}`}
          onClick=${() => setShown(!isShown)}>${isShown ? 'Hide' : 'Show'}</button>`
      }
    </div>
    ${isShown ? html`<pre>${text()}</pre>` : html`<p class="muted">Hidden</p>`}
  </div>`;
}

/** Decodes a base64 value of a Secret. Returns the value unchanged if the decoded data is not text. */
export function decodeSecret(value: string): string {
  try {
    const bytes = Uint8Array.from(atob(value), (letter) => letter.charCodeAt(0));
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return value;
  }
}

import { humanDuration } from '@wherry/basics/duration';
import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useEffect, useState } from 'preact/hooks';
import { shownTimeMs } from '../state/moment.ts';

const refreshMs = 5_000;
/** Formatter for dates with times. It is created only once, because this takes much longer than using it. */
const fullFormat = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });

/**
 * Shows the age of an object or event, such as `5m`. While the page shows a past state, this is the age at that time.
 */
export function Age({ time }: { readonly time: string | undefined }): VNode | null {
  const [, render] = useState({});
  useEffect(() => {
    const timer = setInterval(() => render({}), refreshMs);
    return () => clearInterval(timer);
  }, []);
  if (time === undefined) return null;
  return html`<time dateTime=${time} title=${fullFormat.format(Date.parse(time))}>${humanDuration(Math.max(0, shownTimeMs() - Date.parse(time)))}</time>`;
}

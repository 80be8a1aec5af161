import type { VNode } from 'preact';
import { html } from 'htm/preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { setQuery, useAddress } from '../state/address.ts';
import { readHistory, type History } from '../state/moment.ts';
import { Icon } from '../ui/icon.ts';

const refreshMs = 30_000;
/**
 * Delay between the last movement of the slider and the update of the page. Without it, the page would load all lists
 * for each position of the slider.
 */
const settleMs = 250;

/** A slider that selects the time whose state all views show. It is hidden if the apiserver keeps no history. */
export function TimeTravel(): VNode | null {
  const { at } = useAddress().query;
  const [history, setHistory] = useState<History>();
  const [isOpen, setOpen] = useState(at !== undefined);
  useEffect(() => {
    const stop = new AbortController();
    // Without an answer, the slider stays as it is.
    const refresh = (): void => void readHistory(stop.signal).then(setHistory, () => undefined);
    refresh();
    const timer = setInterval(refresh, refreshMs);
    return () => {
      clearInterval(timer);
      stop.abort();
    };
  }, []);
  if (history === undefined) return null;
  if (!isOpen && at === undefined)
    return html`<button class="button button-quiet" onClick=${() => setOpen(true)}><${Icon} name="clock" />Now</button>`;
  const backToNow = (): void => {
    setQuery({ at: undefined });
    setOpen(false);
  };
  return html`<div class=${at === undefined ? 'time-travel' : 'time-travel past'}>
    <${Slider} history=${history} at=${at} />
    <button class="button button-quiet" onClick=${backToNow}>${at === undefined ? 'Close' : 'Back to now'}</button>
  </div>`;
}

function Slider({ history, at }: { readonly history: History; readonly at: string | undefined }): VNode {
  const [chosenMs, setChosen] = useState(at === undefined ? undefined : Date.parse(at));
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  const firstMs = Date.parse(history.earliest.time);
  const lastMs = Date.parse(history.latest.time);
  const choose = (event: Event): void => {
    const ms = Number((event.currentTarget as HTMLInputElement).value);
    setChosen(ms);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setQuery({ at: ms >= lastMs ? undefined : new Date(ms).toISOString() }), settleMs);
  };
  const shownMs = at === undefined && chosenMs === undefined ? lastMs : (chosenMs ?? lastMs);
  return html`<label>
    <input type="range" aria-label="Time" min=${firstMs} max=${lastMs} step="1000" value=${shownMs} onInput=${choose}
      aria-valuetext=${formatTime(shownMs)} />
    <output>${at === undefined && shownMs >= lastMs ? 'Now' : formatTime(shownMs)}</output>
  </label>`;
}

function formatTime(ms: number): string {
  const isToday = new Date(ms).toDateString() === new Date().toDateString();
  const time = { hour: '2-digit', minute: '2-digit', second: '2-digit' } as const;
  return new Date(ms).toLocaleString(undefined, isToday ? time : { month: 'short', day: 'numeric', ...time });
}

import { StatusError } from '@wherry/apimachinery';
import { useEffect, useState } from 'preact/hooks';
import { host } from '../client/host.ts';
import { request } from '../client/request.ts';
import { streamLines } from '../client/stream.ts';
import { setQuery, useAddress } from './address.ts';
import { createStore, useStore } from './store.ts';
import { showToast } from './toasts.ts';

/** A past state of the cluster: its resourceVersion, and the time at which it was written. */
export interface Moment {
  /** RFC 3339. */
  readonly time: string;
  readonly resourceVersion: string;
}

export interface History {
  readonly earliest: Moment;
  readonly latest: Moment;
}

const path = '/debug/wherry/history';
const moment = createStore<Moment | undefined>(undefined);

/** Returns the past moment that all views show, or undefined for the present. */
export function useMoment(): Moment | undefined {
  return useStore(moment);
}

/** Returns the time that the page shows, in milliseconds: the present, or that of the past moment. */
export function shownTimeMs(): number {
  const { time } = moment.get() ?? {};
  return time === undefined ? host.nowMs() : Date.parse(time);
}

/** Returns the range of times that can be shown, or undefined if this apiserver has no history. */
export async function readHistory(signal: AbortSignal): Promise<History | undefined> {
  try {
    // Browsers report each failed request as an error of the page, but not the failure of a stream.
    let text = '';
    for await (const line of streamLines(path, { signal })) text += line;
    return JSON.parse(text) as History;
  } catch (error) {
    if (error instanceof StatusError && [403, 404].includes(error.code)) return undefined;
    throw error;
  }
}

/**
 * Shows the past time in the parameter `at` of the address, or the present if there is no such parameter.
 * @returns false until the state for the first address can be shown
 */
export function useMomentOfAddress(): boolean {
  const { at } = useAddress().query;
  const [isReady, setReady] = useState(at === undefined);
  useEffect(() => {
    if (at === undefined) {
      moment.set(undefined);
      return setReady(true);
    }
    const stop = new AbortController();
    request<Moment>('GET', path, { query: { at }, signal: stop.signal })
      .then(
        (found) => moment.set(found),
        (error: Error) => {
          if (stop.signal.aborted) return;
          showToast(`The page shows the present: ${error.message}`, { isError: true });
          setQuery({ at: undefined });
        },
      )
      .finally(() => setReady(true));
    return () => stop.abort();
  }, [at]);
  return isReady;
}

import { useEffect, useState } from 'preact/hooks';
import type { LivePicture } from '../../view/use-picture.ts';
import { RecentRequests, type RecentRequest } from '../model/recent-requests.ts';

export interface Requests {
  readonly shown: RecentRequest | undefined;
  readonly recent: readonly RecentRequest[];
}

const tickMs = 200;
/** A repetition of the shown request waits until the dot of the last one has arrived. */
const repeatMs = 2_500;
/** Texts that depend on the time or on the nodes are rendered at least this often. */
const refreshMs = 1_000;

/** Follows the requests of a namespace. The last one stays until another one replaces it. */
export function useRequests({ model, clock }: LivePicture, namespace: string | undefined): Requests {
  const [requests, setRequests] = useState<Requests>({ shown: undefined, recent: [] });
  useEffect(() => {
    const recent = new RecentRequests(namespace);
    let lastNumber = 0;
    let shown: RecentRequest | undefined;
    let shownAt = 0;
    let renderedAt = -Infinity;
    const update = (): void => {
      model.tick(clock.now());
      for (const entry of model.connectionLog.since(lastNumber)) {
        recent.add(entry);
        lastNumber = entry.number;
      }
      const now = performance.now();
      const { current } = recent;
      const isDue = current !== shown && (current?.group !== shown?.group || now - shownAt > repeatMs);
      if (isDue) {
        shown = current;
        shownAt = now;
      }
      if (!isDue && now - renderedAt < refreshMs) return;
      renderedAt = now;
      setRequests({ shown, recent: recent.all });
    };
    update();
    const timer = setInterval(update, tickMs);
    return () => clearInterval(timer);
  }, [model, namespace]);
  return requests;
}

import { useEffect, useRef, useState } from 'preact/hooks';
import { PictureModel } from '../model/picture-model.ts';
import { followCluster, forbidden, type Cluster } from '../source/follow-cluster.ts';
import { ServerClock } from '../source/server-clock.ts';
import { thisCluster } from '../source/this-cluster.ts';

/** Interval at which the cards and texts are rendered. They change less often than the moving messages. */
const refreshMs = 100;

export interface LivePicture {
  readonly model: PictureModel;
  readonly clock: ServerClock;
  /** The reason why the picture cannot be updated; undefined if there is no problem. */
  readonly problem: string | undefined;
  /** Whether the problem is a missing permission. */
  readonly isForbidden: boolean;
}

/** Follows the cluster while the page is visible. */
export function usePicture(cluster: Cluster = thisCluster): LivePicture {
  const [clock] = useState(() => new ServerClock());
  const [model] = useState(() => new PictureModel(clock.now()));
  const [problem, setProblem] = useState<string>();
  const isForbidden = problem === forbidden;
  useEffect(() => {
    if (isForbidden) return undefined;
    let following: AbortController | undefined;
    const update = (): void => {
      if (document.hidden) {
        following?.abort();
        following = undefined;
      } else if (following === undefined) {
        following = new AbortController();
        void followCluster({ cluster, model, clock, signal: following.signal, onProblem: setProblem });
        model.player.goLive(clock.now());
      }
    };
    update();
    document.addEventListener('visibilitychange', update);
    return () => {
      document.removeEventListener('visibilitychange', update);
      following?.abort();
    };
  }, [cluster, isForbidden]);
  return { model, clock, problem, isForbidden };
}

/** Calls a function before each frame that the browser shows. */
export function useFrames(onFrame: () => void): void {
  const latest = useRef(onFrame);
  latest.current = onFrame;
  useEffect(() => {
    let frame = requestAnimationFrame(function next(): void {
      latest.current();
      frame = requestAnimationFrame(next);
    });
    return () => cancelAnimationFrame(frame);
  }, []);
}

/**
 * Advances the time of the picture in each frame, and renders the component a few times a second.
 * @returns a function that renders it at once
 */
export function useRefresh({ model, clock }: LivePicture): () => void {
  const [, setCount] = useState(0);
  const [last] = useState({ at: 0 });
  const refresh = (): void => setCount((count) => count + 1);
  useFrames(() => {
    model.tick(clock.now());
    if (performance.now() - last.at < refreshMs) return;
    last.at = performance.now();
    refresh();
  });
  return refresh;
}

/** Returns whether a media query matches. Renders the component again when this changes. */
export function useMedia(query: string): boolean {
  const [matches, setMatches] = useState(() => matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const update = (): void => setMatches(media.matches);
    media.addEventListener('change', update);
    return () => media.removeEventListener('change', update);
  }, [query]);
  return matches;
}

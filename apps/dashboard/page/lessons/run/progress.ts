import { useEffect, useState } from 'preact/hooks';
import { host } from '../../client/host.ts';
import { pause } from '../../client/watch.ts';
import { lessonKeys } from '../../state/lesson-keys.ts';
import { markSolved } from './catalog.ts';
import { runCheck, type Verdict } from './check.ts';
import type { Running } from './lesson-runner.ts';

export interface Progress {
  /** The index of the current step. */
  readonly index: number;
  /** The number of hints that the user has seen. The solution counts as one more. */
  readonly helps: number;
  /** Undefined until the first check of the step has ended. */
  readonly verdict: Verdict | undefined;
  readonly isDone: boolean;
  showHelps(count: number): void;
  goToNextStep(): void;
}

const expressionMs = 1_000;
/** Each request appears in the log of a pod. */
const requestMs = 2_000;

/** Checks the current step until it is done. The browser keeps the progress, so a step stays done after a reload. */
export function useProgress({ lesson: { id, steps }, namespace }: Running): Progress {
  const [storedIndex, setIndex] = useStoredCount(lessonKeys.step);
  const [done, setDone] = useStoredCount(lessonKeys.done);
  const [helps, showHelps] = useStoredCount(lessonKeys.helps);
  const [verdict, setVerdict] = useState<Verdict>();
  // A newer version of the lesson may have fewer steps.
  const index = Math.min(storedIndex, steps.length - 1);
  const isDone = done > index;
  useEffect(() => {
    if (isDone) return;
    const stop = new AbortController();
    const follow = async (): Promise<void> => {
      while (!stop.signal.aborted) {
        const found = await runCheck(steps[index]!.check, namespace);
        if (stop.signal.aborted) return;
        if (found.unmet === undefined) {
          if (index === steps.length - 1) markSolved(id);
          return setDone(index + 1);
        }
        setVerdict(found);
        if (found.isFinal) return;
        await pause('request' in found.unmet ? requestMs : expressionMs, stop.signal);
      }
    };
    void follow();
    return () => stop.abort();
  }, [index]);
  const goToNextStep = (): void => {
    setVerdict(undefined);
    showHelps(0);
    setIndex(index + 1);
  };
  return { index, helps, verdict: isDone ? {} : verdict, isDone, showHelps, goToNextStep };
}

function useStoredCount(key: string): [count: number, setCount: (count: number) => void] {
  const [count, setCount] = useState(() => Number(host.storage.getItem(key)) || 0);
  const store = (next: number): void => {
    host.storage.setItem(key, String(next));
    setCount(next);
  };
  return [count, store];
}

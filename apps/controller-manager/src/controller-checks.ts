import type { QueueObserver } from '@wherry/client';
import type { Health } from '@wherry/daemon';

type ObserveQueue = (controller: string) => QueueObserver;

/** Each request ends within a minute, so only a reconcile of very many objects can take this long without a bug. */
const maxReconcileMinutes = 15;

/**
 * Adds a health check for each controller, which fails while one of its reconciles hangs.
 * @returns observers that feed both the checks and those of `observeQueue`
 */
export function addControllerChecks(
  health: Health,
  names: readonly string[],
  observeQueue: ObserveQueue,
): ObserveQueue {
  /** The start times of the running reconciles, by controller and key. */
  const running = new Map<string, Map<string, number>>();
  for (const name of names) {
    health.addCheck(name, () => {
      // A map keeps the order of insertion, so its first time is the oldest.
      const [oldestMs = Infinity] = running.get(name)?.values() ?? [];
      if (performance.now() - oldestMs < maxReconcileMinutes * 60_000) return true;
      // Everybody can read the reason, so it does not name the object.
      return `a reconcile of ${name} has not ended for ${maxReconcileMinutes} minutes`;
    });
  }
  return (name) => {
    const observer = observeQueue(name);
    const startTimes = new Map<string, number>();
    running.set(name, startTimes);
    return {
      ...observer,
      started(key) {
        startTimes.set(key, performance.now());
        observer.started(key);
      },
      finished(key) {
        startTimes.delete(key);
        observer.finished(key);
      },
    };
  };
}

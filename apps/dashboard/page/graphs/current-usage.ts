import { useCallback, useEffect, useState } from 'preact/hooks';
import { listObjects } from '../client/objects.ts';
import type { KubeObject } from '../client/resource.ts';
import { useKinds } from '../state/discovery.ts';
import { useMoment } from '../state/moment.ts';
import { metrics, sampleOf, type Metrics } from './read-usage.ts';
import type { Usage } from './usage-series.ts';

export type UsageOf = (object: KubeObject) => Usage | undefined;

const refreshMs = 15_000;
const nothing: ReadonlyMap<string, Usage> = new Map();
const keyOf = ({ metadata }: KubeObject): string => `${metadata.namespace ?? ''}/${metadata.name}`;

/**
 * Returns the resource usage of nodes or pods. There is none without `plural`, without a metrics server, and while the
 * page shows a past state.
 */
export function useCurrentUsage(plural: 'nodes' | 'pods' | undefined, namespace?: string): UsageOf {
  const [usage, setUsage] = useState(nothing);
  const hasMetrics = useKinds().kinds.some(({ group }) => group === 'metrics.k8s.io');
  const isPast = useMoment() !== undefined;
  useEffect(() => {
    if (plural === undefined || !hasMetrics || isPast) return setUsage(nothing);
    const stop = new AbortController();
    const read = async (): Promise<void> => {
      const { items } = await listObjects<KubeObject & Metrics>(
        { ...metrics, plural },
        { namespace, signal: stop.signal },
      );
      setUsage(new Map(items.map((item) => [keyOf(item), sampleOf([item]).usage])));
    };
    const refresh = (): void => {
      read().catch(() => {
        // While the metrics server does not answer, the last values would be wrong.
        if (!stop.signal.aborted) setUsage(nothing);
      });
    };
    refresh();
    const timer = setInterval(refresh, refreshMs);
    return () => {
      clearInterval(timer);
      stop.abort();
    };
  }, [hasMetrics, isPast, plural, namespace]);
  return useCallback((object) => usage.get(keyOf(object)), [usage]);
}

import { type ELDHistogram, monitorEventLoopDelay } from 'node:perf_hooks';
import { Gauge, type Registry } from 'prom-client';

const resolutionMs = 200;
/** Prometheus regards a series as ended after this time without a scrape. */
const maxUnreadMs = 5 * 60_000;

const statistics: Readonly<Record<string, (delaysNs: ELDHistogram) => number>> = {
  min: ({ min }) => min,
  max: ({ max }) => max,
  mean: ({ mean }) => mean,
  stddev: ({ stddev }) => stddev,
  p50: (delaysNs) => delaysNs.percentile(50),
  p90: (delaysNs) => delaysNs.percentile(90),
  p99: (delaysNs) => delaysNs.percentile(99),
};

/**
 * Replaces prom-client's statistics of the event loop's delay by ones that take samples only while the metrics are
 * scraped. Each sample wakes the process.
 */
export function sampleLagWhileScraped(registry: Registry, monitor = monitorEventLoopDelay): void {
  let sampling: { delaysNs: ELDHistogram; timeout: NodeJS.Timeout } | undefined;
  const stop = (): void => {
    sampling?.delaysNs.disable();
    sampling = undefined;
  };
  const collect = (): void => {
    clearTimeout(sampling?.timeout);
    const delaysNs = sampling?.delaysNs ?? monitor({ resolution: resolutionMs });
    sampling = { delaysNs, timeout: setTimeout(stop, maxUnreadMs).unref() };
    for (const { gauge, read } of gauges) gauge.set(delaysNs.count === 0 ? 0 : read(delaysNs) / 1e9);
    delaysNs.reset();
    delaysNs.enable();
  };
  const gauges = Object.entries(statistics).map(([statistic, read], index) => {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`;
    const help = `The ${statistic} of the event loop delays since the last scrape.`;
    registry.removeSingleMetric(name);
    // The first gauge sets all of them.
    return { gauge: new Gauge({ name, help, registers: [registry], ...(index === 0 && { collect }) }), read };
  });
}

import { volumeFoldersPath } from '@wherry/api';
import type { Health } from '@wherry/daemon';
import type { Logger } from '../logger.ts';
import type { KubeletOptions } from '../options.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import { SummaryReader } from '../stats/full-summary.ts';
import { readCadvisorMetrics } from '../stats/read-cadvisor.ts';
import { resourceMetrics } from '../stats/resource-metrics.ts';
import { readResourceSummary, type ResourceSummary } from '../stats/summary.ts';
import { readVolumeFolders } from '../stats/volume-folders.ts';
import { VolumeRecords } from '../volumes/disk/volume-records.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import { configz } from './configz.ts';

export interface MonitoringOptions {
  readonly parts: KubeletComponents;
  readonly manager: PodManager;
  readonly log: Logger;
  readonly configuration: KubeletOptions;
  /** Returns the metrics of the kubelet itself, for /metrics. */
  metrics(): Promise<string>;
  /** The source of /healthz, /metrics/slis, /statusz and /flagz. */
  readonly health: Health;
}

export interface MonitoringResponse {
  readonly contentType: string;
  /** The whole body, or a generator of its pieces. */
  readonly body: string | Generator<string>;
}

const textType = 'text/plain; version=0.0.4; charset=utf-8';

/** Serves the paths for monitoring tools, such as /metrics and /stats/summary. */
export class MonitoringEndpoints {
  readonly #options: MonitoringOptions;
  readonly #summaries: SummaryReader;

  constructor(options: MonitoringOptions) {
    this.#options = options;
    this.#summaries = new SummaryReader(options.parts);
  }

  /** Returns the response for a path, or undefined if it is not a path for monitoring. */
  async answer({ pathname, searchParams }: URL): Promise<MonitoringResponse | undefined> {
    const { parts, manager, configuration } = this.#options;
    const metrics = async (text: Promise<string>): Promise<MonitoringResponse> => ({
      contentType: textType,
      body: await text,
    });
    const json = (value: object): MonitoringResponse => ({
      contentType: 'application/json',
      body: JSON.stringify(value),
    });
    switch (pathname) {
      case '/metrics':
        return metrics(this.#options.metrics());
      case '/metrics/cadvisor':
        return { contentType: textType, body: await readCadvisorMetrics(parts, manager.pods) };
      case '/metrics/slis':
        return this.#options.health.metrics();
      case '/metrics/probes':
        return metrics(parts.probeMetrics.registry.metrics());
      case '/metrics/resource':
        return metrics(this.#usage().then(resourceMetrics));
      case '/stats/summary': {
        const isShort = ['1', 'true'].includes(searchParams.get('only_cpu_and_memory') ?? '');
        return json(
          isShort ? await readResourceSummary(parts, manager.pods) : await this.#summaries.read(manager.pods),
        );
      }
      case volumeFoldersPath: {
        const records = await new VolumeRecords(parts.rootDir).list(parts.log);
        return json(await readVolumeFolders(parts, records, manager.pods));
      }
      case '/configz':
        return json(configz(configuration, parts.runtime.info));
      default:
        return undefined;
    }
  }

  /**
   * Measures CPU and memory. Returns undefined after an error, which is then reported by the metric
   * resource_scrape_error.
   */
  async #usage(): Promise<ResourceSummary | undefined> {
    const { manager, parts, log } = this.#options;
    try {
      return await readResourceSummary(parts, manager.pods);
    } catch (error) {
      log.warn({ err: error }, 'stats summary not created');
      return undefined;
    }
  }
}

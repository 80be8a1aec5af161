import type { Node } from '@wherry/api';
import type { Logger } from '@wherry/daemon';
import {
  createModelBuilder,
  type ModelBuilder,
  type ModelContext,
  type ProxyConfig,
  type ServiceView,
  type UdpServicePort,
} from '@wherry/service-rules';
import type { ProxyBackend } from '../core/backend.ts';
import { type ProgrammingLatency, secondsSince } from '../core/programming-latency.ts';
import { healthChecks } from '../core/health-checks.ts';
import type { UdpFlowCleaner } from './conntrack.ts';
import type { HealthCheckServers } from './health-check-servers.ts';
import type { HostPorts } from './host-ports.ts';
import type { ProxyMetrics } from './metrics.ts';
import type { createLeftoverRemover } from './modes.ts';

export interface SyncDependencies {
  readonly backend: Pick<ProxyBackend, 'sync'>;
  readonly views: () => readonly ServiceView[];
  readonly modelContext: () => ModelContext;
  /** Computes the settings. Called after a change of the Node, and in each full sync, because addresses can change. */
  readonly config: () => ProxyConfig;
  readonly node: () => Node | undefined;
  readonly cleaner: Pick<UdpFlowCleaner, 'clean'>;
  readonly healthChecks: Pick<HealthCheckServers, 'update'>;
  readonly hostPorts: Pick<HostPorts, 'share'>;
  /** Removes the rules of other modes. */
  readonly removeLeftovers: ReturnType<typeof createLeftoverRemover>;
  readonly metrics: Pick<ProxyMetrics, 'synced'>;
  readonly latency: ProgrammingLatency;
  readonly log: Pick<Logger, 'debug' | 'warn'>;
}

/**
 * Creates the function that runs one sync: it writes the model to the kernel, updates the health checks, and ends UDP flows
 * to endpoints that are no longer in use.
 */
export function createSync(parts: SyncDependencies): (full: boolean) => Promise<void> {
  const { backend, views, modelContext, metrics, latency, log } = parts;
  let current: { readonly config: ProxyConfig; readonly build: ModelBuilder } | undefined;
  let node: Node | undefined;
  const modelBuilder = (full: boolean): ModelBuilder => {
    if (current !== undefined && !full && node === parts.node()) return current.build;
    node = parts.node();
    const config = parts.config();
    if (current === undefined || JSON.stringify(config) !== JSON.stringify(current.config))
      current = { config, build: createModelBuilder(config) };
    return current.build;
  };
  const endStaleFlows = cleanFlows(parts.cleaner, log);
  return async (full) => {
    const startMs = performance.now();
    const triggers = latency.take();
    try {
      const model = modelBuilder(full)(views(), modelContext());
      const fields = await backend.sync(model, full);
      const seconds = (performance.now() - startMs) / 1000;
      metrics.synced(model.config.family, full, seconds, secondsSince(triggers, Date.now()));
      log.debug({ full, seconds, ...fields }, 'synced rules');
      await parts.hostPorts.share(model.sharedPorts);
      await parts.removeLeftovers({ full, hasWrittenPolicies: model.policies !== undefined });
      await endStaleFlows(model.udpPorts);
      const { family, nodePortAddresses = [family === 4 ? '0.0.0.0' : '::'] } = model.config;
      await parts.healthChecks.update(healthChecks(views(), model.config), nodePortAddresses);
    } catch (error) {
      latency.giveBack(triggers);
      throw error;
    }
  };
}

/**
 * Creates the function that ends UDP flows to unused endpoints. Only the first of several failures is logged. A failure
 * does not cause another sync, because the rules are already written.
 */
function cleanFlows(
  cleaner: SyncDependencies['cleaner'],
  log: SyncDependencies['log'],
): (udp: readonly UdpServicePort[]) => Promise<void> {
  let isFailing = false;
  return async (udp) => {
    try {
      const ended = await cleaner.clean(udp);
      isFailing = false;
      if (ended > 0) log.debug({ ended }, 'ended UDP flows to unused endpoints');
    } catch (error) {
      if (!isFailing)
        log.warn({ err: error }, 'cannot end UDP flows, so clients may use removed endpoints for a while');
      isFailing = true;
    }
  };
}

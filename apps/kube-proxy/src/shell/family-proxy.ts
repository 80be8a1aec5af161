import type { EndpointSlice } from '@wherry/api';
import { tracing } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import { familyName, type IpFamily } from '@wherry/service-rules';
import type { ProxyBackend } from '../core/backend.ts';
import { ProgrammingLatency } from '../core/programming-latency.ts';
import type { ProxyFlags } from '../flags.ts';
import type { ClusterView } from './cluster-view.ts';
import { UdpFlowCleaner } from './conntrack.ts';
import { HealthCheckServers } from './health-check-servers.ts';
import { HostPorts } from './host-ports.ts';
import type { ProxyMetrics } from './metrics.ts';
import { createLeftoverRemover, type ProxyMode } from './modes.ts';
import { createProxyConfig } from './proxy-config.ts';
import { createSync } from './sync.ts';
import { SyncLoop } from './sync-loop.ts';

export interface FamilyProxyOptions {
  readonly flags: ProxyFlags;
  readonly mode: ProxyMode;
  readonly cluster: ClusterView;
  readonly metrics: ProxyMetrics;
  readonly log: Logger;
  /** Opens the backend of a family, and prepares the kernel for it. */
  readonly openBackend: (family: IpFamily) => Promise<ProxyBackend>;
  readonly afterSync: () => Promise<void>;
}

/**
 * Keeps the rules of one address family up to date. Each family has its own loop, so that failures of one do not delay
 * the other.
 */
export class FamilyProxy implements AsyncDisposable {
  readonly loop: SyncLoop;
  readonly hostPorts: HostPorts;
  readonly #family: IpFamily;
  readonly #options: FamilyProxyOptions;
  readonly #healthChecks: HealthCheckServers;
  readonly #latency = new ProgrammingLatency(Date.now());
  readonly #spans = tracing.tracer?.queue('syncProxyRules');
  #backend: Promise<ProxyBackend> | undefined;

  constructor(family: IpFamily, options: FamilyProxyOptions) {
    const { flags, cluster, metrics } = options;
    const log = options.log.child({ ipFamily: familyName(family) });
    this.#family = family;
    this.#options = options;
    const backend: ProxyBackend = {
      sync: async (model, full) => (await this.open()).sync(model, full),
      checkPortSharing: async () => (await this.open()).checkPortSharing(),
      setFreePorts: async (free, used) => (await this.open()).setFreePorts(free, used),
    };
    this.#healthChecks = new HealthCheckServers(() => this.loop.healthy, log);
    this.hostPorts = new HostPorts(backend, log);
    const sync = createSync({
      backend,
      metrics,
      log,
      latency: this.#latency,
      cleaner: new UdpFlowCleaner(family),
      healthChecks: this.#healthChecks,
      hostPorts: this.hostPorts,
      removeLeftovers: createLeftoverRemover(options.mode, family, log),
      // Another proxy needs the ports for health checks, and its entries in the connection tracking.
      views: () => (flags.proxyMode === 'none' ? [] : cluster.serviceViews()),
      modelContext: () => cluster.modelContext(family),
      node: () => cluster.node,
      config: () => createProxyConfig(family, flags, cluster.node),
    });
    this.loop = new SyncLoop({
      limits: { minPeriodMs: flags.iptablesMinSyncPeriod, fullPeriodMs: flags.iptablesSyncPeriod },
      now: () => performance.now(),
      sync: async (full) => {
        await (this.#spans?.process(familyName(family), () => sync(full)) ?? sync(full));
        await options.afterSync();
      },
      onError: (error, failures) => log.error({ err: error, failures }, 'could not sync rules, will retry'),
    });
  }

  /** Opens the backend once. After a failure, the next call tries again. */
  open(): Promise<ProxyBackend> {
    this.#backend ??= this.#options.openBackend(this.#family).catch((error: unknown) => {
      this.#backend = undefined;
      throw error;
    });
    return this.#backend;
  }

  /** Requests a sync. `slice` is the EndpointSlice that has changed, if any. */
  notify(slice?: EndpointSlice): void {
    if (slice !== undefined && slice.addressType !== familyName(this.#family)) return;
    this.#latency.record(slice);
    this.#options.metrics.queued(this.#family);
    this.#spans?.added(familyName(this.#family));
    this.loop.notify();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.hostPorts[Symbol.dispose]();
    await this.#healthChecks[Symbol.asyncDispose]();
  }
}

import { generateKeyPairSync } from 'node:crypto';
import { defaults, startApiserver } from '@wherry/apiserver';
import { RestClient } from '@wherry/client';
import { createControllers, flags as controllerFlags } from '@wherry/controller-manager';
import { Health, ZPages, type DaemonContext, type Logger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { openMemoryStore, type WatchEvent } from '@wherry/store';
import { openControllers } from '../../../../apps/controller-manager/src/start.ts';
import { runAsLeader } from '../../../../apps/controller-manager/src/leader-election.ts';
import { defaultConfiguration } from '../../../../apps/scheduler/src/configuration/read-configuration.ts';
import { flags as schedulerFlags } from '../../../../apps/scheduler/src/options.ts';
import { runSchedulerWith } from '../../../../apps/scheduler/src/run-scheduler.ts';
import { createComponentTokens, type ComponentName } from '../../../../apps/standalone/src/credentials.ts';
import { ClusterFaults } from '../../../../apps/standalone/src/faults/faults.ts';
import { MemoryNetwork } from '../../../../apps/standalone/src/memory-network.ts';
import { SimulatedNodes } from '../../../../apps/standalone/src/nodes/simulated-nodes.ts';
import { Link, type LinkOptions } from './link.ts';

export const daemons = ['controllers', 'scheduler'] as const;
export type Daemon = (typeof daemons)[number];
export const nodeNames = ['node-0', 'node-1', 'node-2'];
export const nodeShape = {
  capacity: { cpu: '4' },
  labels: { pool: 'main' },
  annotations: { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' },
};

/** One life of a daemon. A new one starts after its end, as under a supervisor. */
export interface Process {
  readonly name: string;
  readonly daemon: Daemon;
  readonly link: Link;
  /** Ends the process like SIGTERM, so that it releases its Lease. */
  stop(): void;
  /** Ends the process like SIGKILL: none of its messages arrives any more. */
  kill(): void;
}

/** No step asks for a signature, because WebCrypto works in other threads. The controllers only need these to start. */
const controllerFiles = {
  rootCa: 'the CA',
  signingCa: { cert: '', key: '' },
  tokenKey: generateKeyPairSync('ec', { namedCurve: 'prime256v1' }).privateKey,
};
const restartMs = 1_000;

/** The apiserver, two candidates for each Lease, and simulated nodes. */
export class Cluster {
  readonly faults: ClusterFaults = new ClusterFaults(() => true);
  readonly processes = new Set<Process>();
  readonly user: RestClient;
  readonly nodes: SimulatedNodes;
  readonly #network = new MemoryNetwork();
  readonly #credentials = createComponentTokens();
  readonly #options: LinkOptions;
  readonly #onBug: (error: unknown) => void;
  readonly #started = { controllers: 0, scheduler: 0 };

  constructor(options: Omit<LinkOptions, 'connect'>, onBug: (error: unknown) => void) {
    this.#options = { ...options, connect: this.#network.clientConfig.connect };
    this.#onBug = onBug;
    this.user = this.#createClient('admin', new Link('user', this.#options));
    const settings = { behaviour: undefined, firstBackOffMs: 1_000, heartbeatMs: 20_000, leaseDurationSeconds: 40 };
    const client = this.#createClient('nodes', new Link('nodes', this.#options));
    this.nodes = new SimulatedNodes(client, settings, this.#createLog('nodes'));
  }

  async start(onWrite: (event: WatchEvent) => void): Promise<void> {
    const storage = await openMemoryStore();
    storage.watch('/', 1, { onBatch: ({ events }) => events.forEach(onWrite), onEnd: this.#onBug });
    await startApiserver({
      ...defaults,
      ...this.#network.apiserverOptions,
      ...this.#createServices('apiserver'),
      storage,
      advertiseAddress: '192.0.2.1',
      authentication: { tokenFile: this.#credentials.tokenFile },
      // In small ranges, addresses and ports are soon used again.
      serviceClusterIpRange: '10.96.0.0/28',
      serviceNodePortRange: '30000-30007',
      withoutKubelets: true,
      faults: this.faults,
    });
    void this.nodes.run(new AbortController().signal);
    await this.nodes.add(nodeNames, nodeShape);
    for (const daemon of [...daemons, ...daemons]) void this.#supervise(daemon);
  }

  /** Returns the process that has last taken the Lease of a daemon, if it still runs. */
  leader(daemon: Daemon): Process | undefined {
    const { writes } = this.#options.history;
    const taken = writes.findLast(({ object, writer }) => object.kind === 'Lease' && writer.startsWith(daemon));
    return this.processes.values().find(({ name }) => name === taken?.writer);
  }

  async #supervise(daemon: Daemon): Promise<void> {
    this.#started[daemon]++;
    const name = `${daemon}-${this.#started[daemon]}`;
    const link = new Link(name, this.#options);
    const stopping = new AbortController();
    const stop = (): void => stopping.abort();
    const kill = (): void => {
      link.cut(Infinity);
      stop();
    };
    const process = { name, daemon, link, stop, kill };
    this.processes.add(process);
    const context = { ...this.#createServices(name), signal: stopping.signal };
    await runDaemon(daemon, context, this.#createClient(daemon, link));
    kill();
    this.processes.delete(process);
    setTimeout(() => void this.#supervise(daemon), restartMs);
  }

  #createClient(component: ComponentName, link: Link): RestClient {
    const token = this.#credentials.tokens[component];
    return new RestClient({
      ...this.#network.clientConfig,
      connect: () => link.connect(),
      token,
      userAgent: component,
    });
  }

  #createServices(name: string) {
    return { log: this.#createLog(name), health: new Health(new ZPages(name)), metrics: new Registry() };
  }

  /** Daemons log the exceptions of single reconciles and go on. The log therefore reports those that are bugs. */
  #createLog(name: string): Logger {
    const warn = (fields: { err?: Error } | string, message = ''): void => {
      const { err, ...others } = typeof fields === 'string' ? { fields, err: undefined } : fields;
      if (err instanceof TypeError || err instanceof RangeError) this.#onBug(err);
      this.#options.history.note(`${name} logs: ${message} ${JSON.stringify(others)} ${err?.message ?? ''}`, true);
    };
    const ignore = (): boolean => false;
    return {
      warn,
      error: warn,
      info: ignore,
      debug: ignore,
      trace: ignore,
      isLevelEnabled: ignore,
    } as unknown as Logger;
  }
}

/** Runs a daemon as its main.ts does, with the default flags and without its HTTP server. */
function runDaemon(daemon: Daemon, services: object, client: RestClient): Promise<void> {
  const contextOf = <F extends object>(table: F, given: object) => {
    const flags = Object.fromEntries(Object.entries(table).map(([name, flag]) => [name, flag.default]));
    return { ...services, flags: { ...flags, ...given } } as unknown as DaemonContext<F>;
  };
  if (daemon === 'scheduler')
    return runSchedulerWith(contextOf(schedulerFlags, { securePort: 0 }), client, defaultConfiguration);
  const context = contextOf(controllerFlags, { allocateNodeCidrs: true, clusterCidr: ['10.128.0.0/16'] });
  const { flags, log } = context;
  return runAsLeader(context, client, (until) =>
    openControllers({ client, controllers: createControllers(flags, controllerFiles), log }, until),
  );
}

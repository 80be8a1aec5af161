import { PassThrough } from 'node:stream';
import type { KubeObject } from '@wherry/apimachinery';
import type { Deployment, Resource } from '@wherry/api';
import { RestClient, type ClientConfig, type RestRequest, type StreamResponse } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import type { Controller } from '../runner/controller.ts';
import { runControllers } from '../start.ts';

export interface TestCluster extends TestApiserver {
  /**
   * Runs controllers against the apiserver. Returns a function that stops them immediately, like a kill. `lagMs` delays
   * their watch events.
   */
  start(
    controllers: readonly Controller[],
    options?: { readonly lagMs?: number; readonly hasMetrics?: boolean },
  ): Promise<() => Promise<void>>;
  /** Waits until the controllers that were started with `hasMetrics` report these lines. */
  waitForSeries(...lines: string[]): Promise<void>;
}

/** Starts an apiserver in this process, against which controllers can run. */
export async function startTestCluster(given: Parameters<typeof startTestApiserver>[0] = {}): Promise<TestCluster> {
  const api = await startTestApiserver(given);
  // The controllers have the permissions of the real daemon, not those of an administrator.
  const config = await api.configFor('system:kube-controller-manager');
  const log = createLogger('test-controllers');
  log.level = process.env['TEST_CONTROLLERS_LOG'] ?? 'silent';
  const running = new Set<() => Promise<void>>();
  const registry = new Registry();
  return {
    ...api,
    async start(controllers, { lagMs = 0, hasMetrics = false } = {}) {
      const client = new LaggingClient(config, lagMs);
      const stop = new AbortController();
      const ready = Promise.withResolvers<void>();
      const metrics = hasMetrics ? registry : undefined;
      const run = runControllers({ client, controllers, log, metrics }, stop.signal, ready.resolve);
      run.catch(ready.reject);
      const end = async (): Promise<void> => {
        running.delete(end);
        stop.abort();
        await run;
        client.close();
      };
      running.add(end);
      await ready.promise;
      return end;
    },
    async waitForSeries(...lines) {
      await eventually(async () => {
        const text = await registry.metrics();
        const missing = lines.find((line) => !text.split('\n').includes(line));
        if (missing !== undefined) throw new Error(`${missing} is not in:\n${text}`);
      });
    },
    async close() {
      await Promise.all([...running].map((end) => end()));
      await api.close();
    },
  };
}

/** A client whose watch events arrive late, so that caches are outdated. */
class LaggingClient extends RestClient {
  readonly #lagMs: number;
  constructor(config: ClientConfig, lagMs: number) {
    super(config);
    this.#lagMs = lagMs;
  }
  override async stream(request: RestRequest): Promise<StreamResponse> {
    const response = await super.stream(request);
    if (this.#lagMs === 0) return response;
    const late = new PassThrough();
    const after = (action: () => void): void => void setTimeout(action, this.#lagMs);
    response.body.on('data', (chunk: Buffer) => after(() => late.write(chunk)));
    response.body.once('end', () => after(() => late.end()));
    response.body.once('error', (error) => late.destroy(error));
    late.once('close', () => response.body.destroy());
    return { ...response, body: late };
  }
}

export async function listItems<T extends KubeObject>(
  cluster: Pick<TestApiserver, 'client'>,
  resource: Resource<T>,
  namespace?: string,
): Promise<T[]> {
  return (await cluster.client.resource(resource).list({ namespace })).items;
}

/** The Deployment `web` in the default namespace. `more` replaces fields of its spec. */
export function webDeployment(replicas: number, more: Partial<Deployment['spec']> = {}): Deployment {
  return {
    metadata: { name: 'web', namespace: 'default' },
    spec: {
      replicas,
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { name: undefined, labels: { app: 'web' } },
        spec: { containers: [{ name: 'c', image: 'one' }] },
      },
      ...more,
    } as Deployment['spec'],
  };
}

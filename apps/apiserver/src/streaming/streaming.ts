import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { badRequest } from '@wherry/apimachinery';
import type { ServerRegistry } from '../admission/plugin.ts';
import type { Handler } from '../verbs/handler.ts';
import type { BackendConnector, KubeletIdentity } from './connector.ts';
import type { OpenBackend } from './connector.ts';
import type { AggregatedServers, UpgradeOptions } from './upgrades.ts';

export interface StreamingOptions {
  identity: KubeletIdentity | undefined;
  /** Whether nodes and pods may have loopback addresses; only for tests. */
  allowLoopback: boolean;
  /** Whether all nodes are simulated and have no kubelet. */
  withoutKubelets?: boolean | undefined;
  simulatedLogsPort?: number | undefined;
  openBackend?: OpenBackend | undefined;
  openSimulated?: OpenBackend | undefined;
  stopping: AbortSignal;
  auditor: UpgradeOptions['auditor'];
  requestLog: UpgradeOptions['requestLog'];
}

/**
 * Handles logs, exec, attach, port-forward, and the proxies of nodes, pods and services. Each module is loaded at its
 * first use.
 */
export class StreamingHandlers {
  readonly #options: StreamingOptions;
  #connector: Promise<BackendConnector> | undefined;

  constructor(options: StreamingOptions) {
    this.#options = options;
  }

  readonly #proxy: Handler = async (context, registry) => {
    const { proxyRequest } = await import('./proxy.ts');
    return proxyRequest(context, registry, await this.connect(), this.#options);
  };

  /** The handlers of a proxy subresource, by verb. The verb of requests with the method OPTIONS is empty. */
  readonly #proxied = Object.fromEntries(
    ['get', 'create', 'update', 'patch', 'delete', ''].map((verb) => [verb, this.#proxy]),
  );

  readonly handlers: Readonly<Record<string, Readonly<Record<string, Handler>>>> = {
    'pods/log': {
      get: async (context, registry) => {
        const { answerPodLogs } = await import('./logs.ts');
        return answerPodLogs(context, registry, await this.connect(), this.#options);
      },
    },
    'pods/exec': { get: noUpgrade, create: noUpgrade },
    'pods/attach': { get: noUpgrade, create: noUpgrade },
    'pods/portforward': { get: noUpgrade, create: noUpgrade },
    'pods/proxy': this.#proxied,
    'services/proxy': this.#proxied,
    'nodes/proxy': this.#proxied,
  };

  async upgrade(
    registry: ServerRegistry,
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    auditId: string,
    aggregator: AggregatedServers,
  ): Promise<void> {
    const { handleUpgrade } = await import('./upgrades.ts');
    const connector = await this.connect();
    const options = { ...this.#options, registry, connector, aggregator };
    await handleUpgrade(request, socket, head, auditId, options);
  }

  async close(): Promise<void> {
    (await this.#connector)?.close();
  }

  connect(): Promise<BackendConnector> {
    const { identity, openBackend, openSimulated } = this.#options;
    const open: OpenBackend = (to, request) => (to.isSimulated ? openSimulated : openBackend)?.(to, request);
    this.#connector ??= import('./connector.ts').then(({ BackendConnector: Made }) => new Made(identity, open));
    return this.#connector;
  }
}

/** Whether the apiserver handles the upgrade of a request. For others, the Upgrade header is ignored. */
export function isStreamingRequest(request: IncomingMessage): boolean {
  return /^\/api\/v1\/(namespaces\/[^/]+\/(pods|services)|nodes)\/[^/]+\/(exec|attach|portforward|proxy|log)(\/|\?|$)/.test(
    request.url ?? '',
  );
}

/** Rejects requests without an upgrade. These include HTTP/2 requests, whose clients then retry with HTTP/1.1. */
function noUpgrade(): Promise<never> {
  return Promise.reject(badRequest('Upgrade request required'));
}

import { listenHost, serveHealth, type DaemonContext, type HealthServer } from '@wherry/daemon';
import { parseListenAddress, type DnsFlags } from '../flags.ts';

export interface HealthEndpointsOptions {
  readonly flags: DnsFlags;
  readonly context: Pick<DaemonContext<object>, 'health' | 'metrics'>;
  /** Whether the sockets for DNS are open. */
  readonly isListening: () => boolean;
  readonly isReady: () => boolean;
}

/** Serves /health, /ready and /metrics on separate ports, as CoreDNS does. Each port also serves /livez and /readyz. */
export async function serveHealthEndpoints({
  flags,
  context,
  isListening,
  isReady,
}: HealthEndpointsOptions): Promise<AsyncDisposable> {
  await using servers = new AsyncDisposableStack();
  const { health } = context;
  health.addCheck('listening', () => isListening() || 'the DNS port is not open');
  health.addCheck('informer-sync', () => isReady() || 'caches have not synced', { health: false, live: false });
  const serve = async (
    flag: string,
    text: string,
    options: Pick<Parameters<typeof serveHealth>[0], 'handle' | 'metrics'>,
  ): Promise<void> => {
    const listen = parseListenAddress(flag, text);
    if (listen !== undefined)
      servers.use<HealthServer>(await serveHealth({ ...listen, host: listenHost(listen.host), health, ...options }));
  };
  await serve('--health-bind-address', flags.healthBindAddress, { handle: statusHandler('/health', isListening) });
  await serve('--ready-bind-address', flags.readyBindAddress, { handle: statusHandler('/ready', isReady) });
  await serve('--metrics-bind-address', flags.metricsBindAddress, { metrics: context.metrics });
  return servers.move();
}

type Handle = NonNullable<Parameters<typeof serveHealth>[0]['handle']>;

/** Handles one path. The response is 200, or 503 with the name of the CoreDNS plugin that is not ready. */
function statusHandler(path: string, isOk: () => boolean): Handle {
  return (request, response) => {
    if (request.url?.split('?', 1)[0] !== path) return Promise.resolve(false);
    const ok = isOk();
    response.writeHead(ok ? 200 : 503, { 'content-type': 'text/plain; charset=utf-8' });
    response.end(ok ? 'OK' : 'kubernetes');
    return Promise.resolve(true);
  };
}

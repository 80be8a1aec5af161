import type { Pod } from '@wherry/api';
import { pathAuthorizer, type RestClient } from '@wherry/client';
import { serveHealth, type DaemonContext, type HealthServer } from '@wherry/daemon';
import { readServingFiles } from '@wherry/pki/serving';
import type { flags as table } from './options.ts';
import { resourceMetrics } from './resource-metrics.ts';

type Flags = typeof table;

/**
 * Serves /healthz, /livez and /readyz to all clients, and /metrics to authorized ones, over HTTPS. Returns undefined if
 * --secure-port is 0.
 */
export async function serveHealthAndMetrics(
  context: DaemonContext<Flags>,
  client: RestClient,
  pods: () => readonly Pod[],
): Promise<HealthServer | undefined> {
  const { health, metrics, log } = context;
  const { bindAddress, securePort } = context.flags;
  if (securePort === 0) return undefined;
  const { identity, clientCa } = await readServingFiles(context.flags, log);
  const authorize = pathAuthorizer(client, { acceptCertificates: clientCa !== undefined });
  const tls = { ...identity, clientCa, authorize };
  return serveHealth({
    host: bindAddress,
    port: securePort,
    health,
    metrics,
    tls,
    async handle(request, response) {
      if (request.method !== 'GET' || request.url?.split('?', 1)[0] !== '/metrics/resources') return false;
      const text = await resourceMetrics(pods());
      response.writeHead(200, { 'content-type': metrics.contentType }).end(text);
      return true;
    },
  });
}

import { pathAuthorizer, type RestClient } from '@wherry/client';
import { serveHealth, type DaemonContext, type HealthServer } from '@wherry/daemon';
import { readServingFiles } from '@wherry/pki/serving';
import type { flags as table } from './options.ts';

type Context = DaemonContext<typeof table>;

/**
 * Serves /healthz, /livez and /readyz to all clients, and /metrics to authorized ones, over HTTPS. Returns undefined if
 * --secure-port is 0.
 */
export async function serveHealthAndMetrics(context: Context, client: RestClient): Promise<HealthServer | undefined> {
  const { health, metrics, flags, log } = context;
  if (flags.securePort === 0) return undefined;
  const { identity, clientCa } = await readServingFiles(flags, log);
  const authorize = pathAuthorizer(client, { acceptCertificates: clientCa !== undefined });
  const tls = { ...identity, clientCa, authorize };
  return serveHealth({ host: flags.bindAddress, port: flags.securePort, health, metrics, tls });
}

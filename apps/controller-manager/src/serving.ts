import { readFile } from 'node:fs/promises';
import { pathAuthorizer, type RestClient } from '@wherry/client';
import { serveHealth, type DaemonContext, type FlagValues, type HealthServer, type Logger } from '@wherry/daemon';
import type { KeyPair } from '@wherry/pki';
import { loadServingCertificate } from '@wherry/pki/serving';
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

export async function readServingFiles(
  { clientCaFile, tlsCertFile, tlsPrivateKeyFile }: FlagValues<typeof table>,
  log: Logger,
): Promise<{ identity: KeyPair; clientCa: string | undefined }> {
  const clientCa = clientCaFile === undefined ? undefined : await readFile(clientCaFile, 'utf8');
  const identity = await loadServingCertificate(tlsCertFile, tlsPrivateKeyFile, () =>
    log.info('no certificate configured, creating a self-signed one'),
  );
  return { identity, clientCa };
}

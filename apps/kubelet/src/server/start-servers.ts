import { readFile } from 'node:fs/promises';
import { familyOf } from '@wherry/basics';
import { checkLog, serveHealth } from '@wherry/daemon';
import {
  findServingCertificate,
  mayRenewServingCertificate,
  type ServingCertificateOptions,
} from '../bootstrap/serving-renewal.ts';
import type { KubeletContext } from '../options.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import { KubeletServer } from './server.ts';
import { selfSignedCertificate } from './serving-certificate.ts';

/** Starts the kubelet's HTTPS API, and the healthz endpoint, which uses unencrypted HTTP. */
export async function startServers(
  context: KubeletContext,
  parts: KubeletComponents,
  manager: PodManager,
  serving: Omit<ServingCertificateOptions, 'use'>,
  certDir: string,
): Promise<KubeletServer> {
  const { flags: options, log, signal, health, metrics } = context;
  const renews = options.rotateServerCertificates && mayRenewServingCertificate(serving);
  const signed = renews ? await findServingCertificate(serving, serving.now()) : undefined;
  const node = { name: parts.nodeName, addresses: serving.addresses };
  const { cert, key } = signed ?? serving.given ?? (await selfSignedCertificate(certDir, node, log));
  const clientCa = options.clientCaFile === '' ? undefined : await readFile(options.clientCaFile, 'utf8');
  health.addCheck('log', () => checkLog(log));
  // Upstream's 0.0.0.0 means all addresses of both families.
  const servesIpv6 = options.address === '0.0.0.0' && parts.hostIPs.map(familyOf).includes(6);
  const server = new KubeletServer({
    host: servesIpv6 ? '::' : options.address,
    port: options.port,
    cert,
    key,
    clientCa,
    parts,
    manager,
    log,
    configuration: options,
    metrics: () => metrics.metrics(),
    health,
  });
  await server.listen(signal);
  if (options.healthzPort === 0) return server;
  const plain = await serveHealth({ host: options.healthzBindAddress, port: options.healthzPort, health });
  signal.addEventListener('abort', () => void plain.close(), { once: true });
  return server;
}

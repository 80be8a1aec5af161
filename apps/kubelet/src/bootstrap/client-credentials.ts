import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { writeFileAtomically } from '@wherry/basics';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { RestClient, clusterEntryOf, isTemporaryFailure, loadKubeconfig, type ClientConfig } from '@wherry/client';
import type { Logger } from '../logger.ts';
import type { CertificateFiles } from './certificate-files.ts';
import { keepCertificateRenewed } from './certificate-renewal.ts';
import { parseCertificate, type CertificateWithKey } from './certificate-with-key.ts';
import { requestNodeCertificate } from './request-node-certificate.ts';

export interface ClientCredentialsOptions {
  readonly kubeconfig: string;
  /**
   * Path to a kubeconfig for requesting a certificate if --kubeconfig has no valid one. It may be empty, and the file
   * does not need to exist.
   */
  readonly bootstrapKubeconfig: string;
  /** Whether the client certificate is renewed before it expires. */
  readonly rotate: boolean;
  readonly files: CertificateFiles;
  readonly nodeName: string;
  readonly log: Logger;
  readonly now: () => number;
  readonly random?: (() => number) | undefined;
  readonly maxSleepMs?: number | undefined;
}

export interface ClientCredentials {
  readonly config: ClientConfig;
  /** Renews the certificate before it expires, until the signal is aborted. `client` then uses each new certificate. */
  keepRenewed(client: RestClient, signal: AbortSignal, failed?: () => void): Promise<void>;
  /** Time at which the current certificate expires; undefined if the kubelet has none. */
  expiresAtMs(): number | undefined;
}

const retryMs = 2_000;

/**
 * Finds the kubelet's credentials for the apiserver. If both the kubeconfig and the certificate directory have a client
 * certificate, the one that expires later is used. If no certificate is valid, requests one with the bootstrap
 * kubeconfig (TLS bootstrapping).
 * @throws {Error} if there are no valid credentials and no bootstrap kubeconfig. The message explains what to do.
 */
export async function openClientCredentials(
  options: ClientCredentialsOptions,
  signal: AbortSignal,
): Promise<ClientCredentials> {
  const { kubeconfig, files, rotate, log, now, maxSleepMs, random = Math.random } = options;
  if (await files.repair()) log.warn({ path: files.path }, 'lost client certificate replaced by a stored one');
  const found = await findCredentials(options);
  let config: ClientConfig;
  let held: CertificateWithKey | undefined;
  if ('problem' in found) {
    const bootstrap = bootstrapConfig(options);
    if (bootstrap === undefined) throw new Error(`${found.problem}${nextSteps(options)}`);
    log.info({ reason: found.problem }, 'requesting a client certificate');
    held = await requestFirstCertificate(options, bootstrap, signal);
    await writeKubeconfig(kubeconfig, bootstrap, files.path);
    config = loadConfig(kubeconfig);
  } else {
    ({ config, held } = found);
  }
  const obtain = async (client: RestClient, current: CertificateWithKey | undefined, renewalSignal: AbortSignal) => {
    const next = await files.store(
      await requestNextCertificate(options, client, current, renewalSignal),
      new Date(now()),
    );
    client.useCertificate(next);
    return (held = next);
  };
  return {
    config,
    expiresAtMs: () => held?.notAfterMs,
    async keepRenewed(client, renewalSignal, failed) {
      if (!rotate || held === undefined) return;
      await keepCertificateRenewed(
        {
          purpose: 'client',
          current: held,
          log,
          now,
          random,
          maxSleepMs,
          failed,
          obtain: (current, s) => obtain(client, current, s),
        },
        renewalSignal,
      );
    },
  };
}

/** @throws {Error} if `openClientCredentials` would find no credentials. Nothing is requested or written. */
export async function checkClientCredentials(options: ClientCredentialsOptions): Promise<void> {
  const found = await findCredentials(options);
  if (!('problem' in found)) return new RestClient(found.config).close();
  const replacement = found.problem.includes(options.files.path) && (await options.files.findReplacement());
  if (replacement && replacement.notAfterMs > options.now()) return;
  if (bootstrapConfig(options) === undefined) throw new Error(`${found.problem}${nextSteps(options)}`);
}

type FoundCredentials =
  | { readonly config: ClientConfig; readonly held: CertificateWithKey | undefined }
  | { readonly problem: string };

async function findCredentials({
  kubeconfig,
  files,
  rotate,
  nodeName,
  now,
}: ClientCredentialsOptions): Promise<FoundCredentials> {
  let config: ClientConfig;
  try {
    config = loadConfig(kubeconfig);
  } catch (error) {
    const { message } = error as Error;
    return { problem: message.includes(kubeconfig) ? message : `${kubeconfig}: ${message}` };
  }
  // The kubelet does not renew tokens and the credentials of exec plugins.
  if (config.cert === undefined || config.key === undefined) return { config, held: undefined };
  let fromKubeconfig: CertificateWithKey;
  try {
    fromKubeconfig = parseCertificate({ cert: config.cert, key: config.key });
  } catch (error) {
    const isDamaged = existsSync(files.path) && (await files.current()) === undefined;
    const reason = isDamaged ? `${files.path} is damaged` : (error as Error).message;
    return { problem: `the client certificate of ${kubeconfig} cannot be read: ${reason}` };
  }
  const renewed = rotate ? await files.current() : undefined;
  const isForThisNode = renewed?.commonName === `system:node:${nodeName}`;
  const held = isForThisNode && renewed.notAfterMs > fromKubeconfig.notAfterMs ? renewed : fromKubeconfig;
  if (held.notAfterMs > now()) return { config: { ...config, cert: held.cert, key: held.key }, held };
  return { problem: `the client certificate of ${kubeconfig} expired at ${new Date(held.notAfterMs).toISOString()}` };
}

function bootstrapConfig({ bootstrapKubeconfig: path }: ClientCredentialsOptions): ClientConfig | undefined {
  if (path === '' || !existsSync(path)) return undefined;
  return loadConfig(path);
}

/** The apiserver derives the name of a field manager from the user agent. */
function loadConfig(path: string): ClientConfig {
  return { ...loadKubeconfig({ path }).config, userAgent: `kubelet/${kubernetesVersion.gitVersion}` };
}

function nextSteps({ bootstrapKubeconfig: path }: ClientCredentialsOptions): string {
  const missing = path === '' ? 'no --bootstrap-kubeconfig is given' : `${path} does not exist`;
  return `, and ${missing}, so no new certificate can be requested. Run "wherry token create --print-join-command" on a control-plane host, and then the printed command on this host. If this host is a control plane, run "wherry maintain" instead`;
}

/**
 * Requests the first certificate. Retries while the apiserver is unreachable or busy, because the hosts of a cluster may
 * start in any order.
 */
async function requestFirstCertificate(
  options: ClientCredentialsOptions,
  config: ClientConfig,
  signal: AbortSignal,
): Promise<CertificateWithKey> {
  await using client = new RestClient(config);
  for (;;) {
    try {
      const pair = await requestNodeCertificate(client, 'client', options.nodeName, {}, signal);
      return await options.files.store(pair, new Date(options.now()));
    } catch (error) {
      if (signal.aborted || !isTemporaryFailure(error)) throw explainError(error, options);
      options.log.warn({ err: error }, 'apiserver not reachable, will retry');
      await sleep(retryMs, undefined, { signal });
    }
  }
}

function explainError(error: unknown, { bootstrapKubeconfig }: ClientCredentialsOptions): unknown {
  const code = (error as { status?: { code?: number } }).status?.code;
  if (code !== 401) return error;
  return new Error(
    `the apiserver rejected the token in ${bootstrapKubeconfig}: it is invalid or has expired. Run "wherry token create --print-join-command" on a control-plane host, and then the printed command on this host`,
    { cause: error },
  );
}

/** Requests a new certificate with the current one, or with the bootstrap kubeconfig if the current one has expired. */
async function requestNextCertificate(
  options: ClientCredentialsOptions,
  client: RestClient,
  current: CertificateWithKey | undefined,
  signal: AbortSignal,
): Promise<{ cert: string; key: string }> {
  const bootstrap = current !== undefined && current.notAfterMs > options.now() ? undefined : bootstrapConfig(options);
  if (bootstrap === undefined) return requestNodeCertificate(client, 'client', options.nodeName, {}, signal);
  await using other = new RestClient(bootstrap);
  return await requestNodeCertificate(other, 'client', options.nodeName, {}, signal);
}

/**
 * Writes a kubeconfig that refers to the link `kubelet-client-current.pem`, which always points to the newest
 * certificate.
 */
async function writeKubeconfig(
  path: string,
  { servers, ca, proxyUrl }: ClientConfig,
  certificatePath: string,
): Promise<void> {
  const name = 'default';
  const authority = ca === undefined ? {} : { 'certificate-authority-data': Buffer.from(ca).toString('base64') };
  const file = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { ...clusterEntryOf(servers), ...authority, 'proxy-url': proxyUrl } }],
    users: [{ name, user: { 'client-certificate': certificatePath, 'client-key': certificatePath } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  };
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await writeFileAtomically(path, `${JSON.stringify(file, null, 2)}\n`);
}

import { setTimeout as sleep } from 'node:timers/promises';
import { configMaps } from '@wherry/api';
import { type ClientConfig, ConnectionError, RestClient } from '@wherry/client';
import { type ClockDifference, compareClock } from '../../host/clock.ts';
import { areCaCertsPinned, caCertHashes, parseCaCertHash } from './ca-cert-hash.ts';
import {
  clusterInfoName,
  clusterInfoNamespace,
  isSignedWithToken,
  parseClusterInfo,
  clusterInfoSignaturePrefix,
} from './cluster-info.ts';
import { parseBootstrapToken, type BootstrapToken } from './token.ts';

export interface ClusterInfoDiscoveryOptions {
  /** Address of an apiserver, as `host:port` or URL. */
  readonly server: string;
  readonly token: string;
  /** Hashes of the public key of the cluster's CA certificate, as `sha256:<hex>`. */
  readonly caCertHashes: readonly string[];
  /**
   * Whether to skip the check of the CA certificate's hash. This is unsafe, because every host that has joined with the
   * same token could then impersonate the apiserver.
   */
  readonly unsafeSkipCaVerification?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Time limit for reaching the server. The default is one minute. */
  readonly timeoutMs?: number | undefined;
  /**
   * Time limit for the signature of cluster-info, which is added shortly after a token is created. Default: ten
   * seconds.
   */
  readonly signatureTimeoutMs?: number | undefined;
  /**
   * Receives the server's clock before its certificate is verified, because verification fails if the clocks differ. An
   * error that the function throws ends the discovery.
   */
  readonly checkClock?: ((clock: ClockDifference) => void) | undefined;
}

interface ClusterInfoResponse {
  /** Data of the ConfigMap. It can be anything, because the server is not trusted yet. */
  readonly data: unknown;
  readonly clock: ReturnType<typeof compareClock>;
}

const retryDelayMs = 500;
const requestTimeoutMs = 10_000;
/** Maximum size of the response, which is the size limit of API objects. The server is not trusted yet. */
const maxBytes = 1 << 20;
const identityError = "couldn't validate the identity of the API Server: ";

/** Error that may disappear after a retry. */
class RetryableError extends Error {
  readonly reachable: boolean;
  constructor(message: string, reachable: boolean) {
    super(message);
    this.reachable = reachable;
  }
}

/**
 * Fetches the CA certificate and the servers of a cluster from an apiserver that is not trusted yet, like kubeadm's
 * token-based discovery. Its cluster-info must be signed with the token, the CA certificate must match a pinned hash,
 * and a second request over verified TLS must return the same content.
 * @throws {Error} with kubeadm's message and a suggestion
 */
export async function discoverClusterInfo(
  options: ClusterInfoDiscoveryOptions,
): Promise<{ caPem: string; servers: string[] }> {
  const token = parseBootstrapToken(options.token);
  const pins = options.caCertHashes.map(parseCaCertHash);
  if (pins.length === 0 && options.unsafeSkipCaVerification !== true)
    throw new Error(
      'using token-based discovery without --discovery-token-ca-cert-hash can be unsafe: pass the hash that "wherry token create --print-join-command" prints, or --discovery-token-unsafe-skip-ca-verification to continue',
    );
  const server = options.server.includes('://') ? options.server : `https://${options.server}`;
  const { content: unverified, clock } = await fetchSignedClusterInfo(
    { servers: [server], insecureSkipTlsVerify: true },
    token,
    options,
  );
  if (clock !== undefined) options.checkClock?.({ source: server, ...clock });
  const { caPem, servers } = parseClusterInfo(unverified);
  if (pins.length > 0) {
    if (!areCaCertsPinned(caPem, pins)) {
      const found = caCertHashes(caPem).join(', ');
      throw new Error(
        `cluster CA found in cluster-info ConfigMap is invalid: public key ${found} is not pinned. Check --discovery-token-ca-cert-hash, and that ${options.server} belongs to the right cluster`,
      );
    }
    const { content: verified } = await fetchSignedClusterInfo({ servers: [server], ca: caPem }, token, options);
    if (verified !== unverified)
      throw new Error(
        `${identityError}its cluster-info ConfigMap is different when requested over a verified connection`,
      );
  }
  return { caPem, servers: [...servers] };
}

/** Returns the content of cluster-info after verifying its signature, and the clock of the server. */
async function fetchSignedClusterInfo(
  config: ClientConfig,
  token: BootstrapToken,
  options: ClusterInfoDiscoveryOptions,
): Promise<Pick<ClusterInfoResponse, 'clock'> & { content: string }> {
  const { signal, timeoutMs = 60_000, signatureTimeoutMs = 10_000 } = options;
  await using client = new RestClient(config);
  const startMs = performance.now();
  let reachedMs: number | undefined;
  let reason: RetryableError | undefined;
  for (;;) {
    const leftMs = startMs + timeoutMs - performance.now();
    const requestMs = Math.ceil(Math.max(1, Math.min(requestTimeoutMs, leftMs)));
    try {
      const { data, clock } = await fetchClusterInfo(client, requestMs, signal);
      return { content: verifiedContent(data, token), clock };
    } catch (error) {
      if (!(error instanceof RetryableError)) throw error;
      // The last request can time out because little time is left. The previous error is then more helpful.
      if (reason === undefined || error.reachable || requestMs === requestTimeoutMs) reason = error;
      const nowMs = performance.now();
      if (error.reachable) reachedMs ??= nowMs;
      const [sinceMs, limitMs] =
        error.reachable && reachedMs !== undefined ? [reachedMs, signatureTimeoutMs] : [startMs, timeoutMs];
      if (nowMs + retryDelayMs - sinceMs > limitMs) throw new Error(identityError + reason.message, { cause: reason });
      await sleep(retryDelayMs, undefined, { signal });
    }
  }
}

async function fetchClusterInfo(
  client: RestClient,
  timeoutMs: number,
  signal: AbortSignal | undefined,
): Promise<ClusterInfoResponse> {
  const path = client.resource(configMaps).path(clusterInfoNamespace, clusterInfoName);
  const limit = AbortSignal.timeout(timeoutMs);
  const requestSignal = signal === undefined ? limit : AbortSignal.any([signal, limit]);
  try {
    const request = { method: 'GET', path, signal: requestSignal, timeoutMs: Number.POSITIVE_INFINITY } as const;
    const requestedAt = Date.now();
    const { headers, body } = await client.stream(request);
    const clock = compareClock(headers['date'], requestedAt, Date.now());
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of body as AsyncIterable<Buffer>) {
      if ((bytes += chunk.length) > maxBytes) throw new Error('the answer is too large');
      chunks.push(chunk);
    }
    const found = JSON.parse(Buffer.concat(chunks).toString('utf8')) as { data?: unknown } | null;
    return { data: found?.data, clock };
  } catch (error) {
    signal?.throwIfAborted();
    const reason = limit.aborted ? `no answer within ${timeoutMs} ms` : (error as Error).message;
    const failed = `failed to request the cluster-info ConfigMap: ${reason}`;
    // A retry does not help if the certificate was signed by another CA.
    if (error instanceof ConnectionError && isCertificateError(error.code)) {
      const isTime = /NOT_YET_VALID|HAS_EXPIRED/.test(error.code ?? '');
      const clocks = isTime ? '. Compare the clocks of this host and the server' : '';
      throw new Error(identityError + failed + clocks, { cause: error });
    }
    if (error instanceof ConnectionError || limit.aborted)
      throw new RetryableError(
        `${failed}. Check the address, and that no firewall blocks the connection. "wherry status" on a control plane shows whether the cluster works`,
        false,
      );
    throw new RetryableError(failed, true);
  }
}

function verifiedContent(data: unknown, token: BootstrapToken): string {
  const text = (key: string): string | undefined => {
    const value: unknown = typeof data === 'object' && data !== null && Object.hasOwn(data, key) && data[key as never];
    return typeof value === 'string' ? value : undefined;
  };
  const content = text('kubeconfig');
  if (content === undefined) throw new RetryableError('the cluster-info ConfigMap contains no kubeconfig', true);
  const signature = text(clusterInfoSignaturePrefix + token.id);
  if (signature === undefined)
    throw new RetryableError(
      `could not find a JWS signature in the cluster-info ConfigMap for token ID ${JSON.stringify(token.id)}: the token is invalid for this cluster or it has expired. Use "wherry token create" on a control-plane host to create a new valid token`,
      true,
    );
  if (!isSignedWithToken(token, content, signature))
    // The content may have changed a moment ago, and is signed again soon.
    throw new RetryableError(
      "failed to verify JWS signature of received cluster info object, can't trust this API Server",
      true,
    );
  return content;
}

function isCertificateError(code: string | undefined): boolean {
  return /CERT|SIGNATURE|ERR_TLS|ALTNAME/.test(code ?? '');
}

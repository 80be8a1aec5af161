import { createHmac, timingSafeEqual } from 'node:crypto';
import { configMaps } from '@wherry/api';
import { poll } from '@wherry/basics';
import { clusterEntryOf, clusterServers, parseKubeconfig, type RestClient } from '@wherry/client';
import { stringify } from 'yaml';
import { type BootstrapToken, parseBootstrapToken } from './token.ts';

const signatureTimeoutMs = 300_000;

export const clusterInfoNamespace = 'kube-public';
export const clusterInfoName = 'cluster-info';
export const clusterInfoSignaturePrefix = 'jws-kubeconfig-';

/** Servers of a cluster, and the CA certificate that signs their certificates. */
export interface ClusterInfo {
  readonly caPem: string;
  /** Base URLs of the apiservers. */
  readonly servers: readonly string[];
}

/** Returns the kubeconfig for the ConfigMap cluster-info. It has no user, because anybody may read it. */
export function clusterInfoKubeconfig({ caPem, servers }: ClusterInfo): string {
  const cluster = { 'certificate-authority-data': Buffer.from(caPem).toString('base64'), ...clusterEntryOf(servers) };
  const file = {
    apiVersion: 'v1',
    clusters: [{ cluster, name: '' }],
    contexts: null,
    'current-context': '',
    kind: 'Config',
    preferences: {},
    users: null,
  };
  return stringify(file, { lineWidth: 0 });
}

/** @throws {Error} if the kubeconfig does not have exactly one cluster with servers and a CA certificate */
export function parseClusterInfo(kubeconfig: string): ClusterInfo {
  const invalid = (problem: string): Error => new Error(`the kubeconfig in the cluster-info ConfigMap ${problem}`);
  const file = parseKubeconfig(kubeconfig, '/');
  const [entry, ...others] = file.clusters ?? [];
  if (entry === undefined || others.length > 0) throw invalid('does not contain exactly one cluster');
  const servers = clusterServers(entry.cluster);
  if (servers.length === 0) throw invalid('contains no server');
  const caPem = Buffer.from(entry.cluster['certificate-authority-data'] ?? '', 'base64').toString('utf8');
  if (!caPem.includes('-----BEGIN CERTIFICATE-----')) throw invalid('contains no CA certificate');
  return { caPem, servers };
}

const maxSignatureLength = 4096;

/**
 * Returns whether `signature` was created with the token's secret for `content`. It must be a compact JWS with detached
 * content (RFC 7515, appendix F), algorithm HS256, and the ID of the token as key ID.
 */
export function isSignedWithToken({ id, secret }: BootstrapToken, content: string, signature: string): boolean {
  if (signature.length > maxSignatureLength) return false;
  const [header, payload, mac, ...rest] = signature.split('.');
  if (header === undefined || payload !== '' || mac === undefined || rest.length > 0) return false;
  if (!isValidHeader(header, id)) return false;
  const signed = `${header}.${Buffer.from(content).toString('base64url')}`;
  const expected = createHmac('sha256', secret).update(signed).digest();
  const given = Buffer.from(mac, 'base64url');
  // The decoder ignores invalid characters, so only the canonical encoding of the bytes is accepted.
  return given.length === expected.length && given.toString('base64url') === mac && timingSafeEqual(given, expected);
}

/**
 * Whether a JWS header has the algorithm HS256 and the token ID. Otherwise an attacker could choose a weaker algorithm.
 */
function isValidHeader(header: string, id: string): boolean {
  try {
    const value: unknown = JSON.parse(Buffer.from(header, 'base64url').toString('utf8'));
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
    const { alg, kid, crit } = value as Record<string, unknown>;
    return alg === 'HS256' && kid === id && crit === undefined;
  } catch {
    return false;
  }
}

/** After a restart, the controller that signs cluster-info waits for its old lease, which is longer than `join` waits. */
export async function waitForSignature(admin: RestClient, token: string): Promise<void> {
  const isSigned = async (): Promise<boolean> => {
    const { data } = await admin.resource(configMaps).get(clusterInfoName, { namespace: clusterInfoNamespace });
    return data?.[`jws-kubeconfig-${parseBootstrapToken(token).id}`] !== undefined;
  };
  if (!(await poll(isSigned, { timeoutMs: signatureTimeoutMs, intervalMs: 100 })))
    throw new Error('the controller-manager has not signed the ConfigMap cluster-info for a new bootstrap token');
}

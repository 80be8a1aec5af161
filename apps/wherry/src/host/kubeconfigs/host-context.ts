import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { hostOfUrl } from '@wherry/basics';
import {
  type ClientConfig,
  type KubeconfigOptions,
  type LoadedKubeconfig,
  readKubeconfig,
  loadKubeconfig,
} from '@wherry/client';
import { pemBlocks } from '@wherry/pki/cluster-keys';
import { listControlPlanes, maxControlPlanes } from '../../config/control-plane.ts';
import { hasAddress } from '../network/host-address.ts';
import type { ClusterPaths } from '../paths.ts';

type KubeconfigSource = Pick<KubeconfigOptions, 'path' | 'env'>;

/** Returns the name of a context of the user that leads to this host's apiserver. The current one is preferred. */
export function findContextOfHost(paths: ClusterPaths, source: KubeconfigSource): string | undefined {
  const file = ifUsable(() => readKubeconfig(source));
  const names = [file?.['current-context'], ...(file?.contexts ?? []).map(({ name }) => name)];
  return names.find((context) => {
    const loaded = context ? ifUsable(() => loadKubeconfig({ ...source, context })) : undefined;
    return loaded !== undefined && leadsToHost(paths, loaded.config);
  });
}

export function findCurrentContext(source: KubeconfigSource): LoadedKubeconfig | undefined {
  return ifUsable(() => loadKubeconfig(source));
}

/**
 * Whether a connection has the CA and the server of this control plane. The CA alone is not enough, because a restored
 * copy of the cluster has it too. Only public certificates are read.
 */
export function leadsToHost({ pki }: ClusterPaths, { ca = '', servers, insecureSkipTlsVerify }: ClientConfig): boolean {
  const isOwn = ifUsable(() => {
    const authorities = fingerprintsOf(readFileSync(join(pki, 'ca.crt'), 'utf8'));
    const serving = new X509Certificate(readFileSync(join(pki, 'apiserver.crt')));
    // During a rotation, one side can have two authorities.
    const hasOwnCa = fingerprintsOf(ca.toString()).some((fingerprint) => authorities.includes(fingerprint));
    return hasOwnCa && servers.some((server) => isOwnServer(new URL(server), serving));
  });
  return isOwn === true && insecureSkipTlsVerify !== true;
}

/** The serving certificate has the addresses of this host, and the endpoint in front of all control planes. */
function isOwnServer(url: URL, serving: X509Certificate): boolean {
  const host = hostOfUrl(url);
  if ((isIP(host) === 0 ? serving.checkHost(host) : serving.checkIP(host)) === undefined) return false;
  // Another port of this machine can be a tunnel to any cluster.
  const isLocal = host === 'localhost' || host === '127.0.0.1' || (isIP(host) !== 0 && hasAddress(host));
  return !isLocal || listControlPlanes(maxControlPlanes, '').some(({ securePort }) => securePort === Number(url.port));
}

function fingerprintsOf(pem: string): string[] {
  return pemBlocks(pem).map((block) => new X509Certificate(block).fingerprint256);
}

function ifUsable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    // A missing, damaged or private file proves nothing. The command then asks for root, which needs no such proof.
    return undefined;
  }
}

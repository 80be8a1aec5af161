import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClientConfig } from '@wherry/client';
import { issue } from '@wherry/pki';
import { stringify } from 'yaml';
import type { ClusterCredentials } from '../credentials.ts';
import { createUserKubeconfig, kubeconfigOf, type KubeconfigUser } from './kubeconfig.ts';

/** Returns the members of a cluster that give credentials to other clients. */
export function createAccess(config: ClientConfig, credentials: ClusterCredentials, resources: AsyncDisposableStack) {
  const kubeconfig = kubeconfigOf(config);
  const kubeconfigText = stringify(kubeconfig);
  const clientConfig = async (user: string, groups: readonly string[] = []): Promise<ClientConfig> => {
    // A connection without TLS has no client certificate.
    if (config.connect) return { ...config, impersonate: { user, groups } };
    const { cert, key } = await issue(credentials.clientCa, {
      commonName: user,
      organizations: [...groups],
      usages: ['client'],
    });
    return { servers: config.servers, ca: config.ca, cert, key };
  };
  const requireSockets = (): void => {
    if (config.connect) throw new Error('a cluster without sockets has no kubeconfig; use cluster.clientConfig()');
  };
  const kubeconfigFor = async (user: KubeconfigUser): Promise<string> => {
    requireSockets();
    return createUserKubeconfig(user, clientConfig);
  };
  const writeKubeconfig = async (target?: string | (KubeconfigUser & { readonly path?: string | undefined })) => {
    requireSockets();
    const isForOtherUser = typeof target === 'object';
    const path = isForOtherUser ? target.path : target;
    const text = isForOtherUser ? await kubeconfigFor(target) : kubeconfigText;
    const file = path ?? join(await temporaryFolder(resources), 'kubeconfig');
    await writeFile(file, text, { mode: 0o600 });
    return file;
  };
  return { config, kubeconfig, kubeconfigText, clientConfig, kubeconfigFor, writeKubeconfig };
}

async function temporaryFolder(resources: AsyncDisposableStack): Promise<string> {
  const dir = await mkdtemp(join(tmpdir(), 'wherry-standalone-'));
  resources.defer(() => rm(dir, { recursive: true, force: true }));
  return dir;
}

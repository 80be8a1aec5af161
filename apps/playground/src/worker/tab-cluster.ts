import { dirname } from 'node:path';
import { RestClient } from '@wherry/client';
import {
  Interactive,
  kubeconfigOf,
  laptopCapacity,
  startClusterWith,
  withoutKeys,
  type Cluster,
} from '@wherry/standalone/for-playground';
import { stringify } from 'yaml';
import type { PageApi } from './messages.ts';
import { existsSync, mkdirSync, writeFileSync } from '../node/fs.ts';
import { apiserverPort } from '../node/net.ts';
import { deployFile } from '../node/small-modules.ts';
import { maxStoreBytes, TabLimits } from './tab-limits.ts';
import { openSavedCluster } from './saved-cluster.ts';

/** The text of deploy/simulated-images.yaml, which the build inserts. */
declare const simulatedImages: string;

/** Connections do not leave the worker, so they have no TLS, and the token is no secret. */
const token = 'playground';
const { apiserver, credentials } = withoutKeys;

/** Starts the cluster of `wherry play`, with the data of the last visit. */
export async function startTabCluster(database: string, page: PageApi): Promise<Cluster> {
  const { clock, dataDirectory, started } = await openSavedCluster(database, page);
  ensureFile(deployFile('simulated-images.yaml'), simulatedImages);
  const limits = new TabLimits((message) => page.warn(message));
  const interactive = new Interactive({
    ingressPorts: [80],
    keepsStoppedParts: true,
    onStoppedParts: (parts) => page.setStopped(parts),
  });
  const cluster = await startClusterWith(
    {
      realistic: true,
      programs: true,
      lifelike: true,
      port: apiserverPort,
      store: { path: '/var/lib/wherry' },
      nodes: { count: 3, capacity: laptopCapacity },
      apiserver: {
        ...apiserver,
        faults: limits,
        compactionRetentionBytes: maxStoreBytes / 8,
        authentication: { ...apiserver.authentication, tokenFile: `${token},kubernetes-admin,admin,system:masters` },
      },
    },
    { clock, credentials, interactive, storeOptions: { dataDirectory, limits: { quotaBytes: maxStoreBytes } } },
  );
  // Another name would be one more client in the live picture.
  limits.client = new RestClient({ ...cluster.config, userAgent: 'wherry-dashboard' });
  ensureFile('/root/.kube/config', stringify(kubeconfigOf({ servers: [cluster.url], token })));
  ensureFile('/etc/hosts', '127.0.0.1 localhost\n');
  mkdirSync('/tmp');
  started();
  return cluster;
}

function ensureFile(path: string, text: string): void {
  mkdirSync(dirname(path));
  if (!existsSync(path)) writeFileSync(path, text);
}

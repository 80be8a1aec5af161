import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createCa, ensureClusterPki, issue, type KeyPair } from '@wherry/pki';

/** Certificates and keys of a cluster, PEM. */
export interface ClusterCredentials {
  /** CA for client certificates. */
  readonly clientCa: KeyPair;
  /** Certificate of the CA that signed `serving`. */
  readonly servingCa: string;
  readonly serving: KeyPair;
  /** Client certificate with which the apiserver connects to aggregated API servers, and its CA. */
  readonly frontProxy: { readonly ca: string; readonly client: KeyPair };
  /** Key that signs service account tokens. Without it, the cluster issues none. */
  readonly serviceAccountKey: string | undefined;
}

const names = {
  dnsNames: [
    'localhost',
    'kubernetes',
    'kubernetes.default',
    'kubernetes.default.svc',
    'metrics-server.kube-system.svc',
  ],
  ipAddresses: ['127.0.0.1'],
};

type SharedCertificates = Pick<ClusterCredentials, 'servingCa' | 'serving' | 'frontProxy'>;

/**
 * Certificates that all clusters of this process share, because creating them takes as long as all other steps of
 * `startCluster`.
 */
let sharedCertificates: Promise<SharedCertificates> | undefined;

/**
 * Creates credentials for a cluster in memory. Each cluster has its own client CA, so clients cannot access other
 * clusters.
 */
export async function createCredentials(): Promise<ClusterCredentials> {
  sharedCertificates ??= createSharedCertificates();
  const [apiserver, clientCa] = await Promise.all([sharedCertificates, createCa('kubernetes')]);
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
  const serviceAccountKey = privateKey.export({ type: 'sec1', format: 'pem' }).toString();
  return { clientCa, ...apiserver, serviceAccountKey };
}

async function createSharedCertificates(): Promise<SharedCertificates> {
  const [ca, proxyCa] = await Promise.all([createCa('wherry-standalone'), createCa('front-proxy-ca')]);
  const [serving, client] = await Promise.all([
    issue(ca, { commonName: 'kube-apiserver', usages: ['server', 'client'], ...names }),
    issue(proxyCa, { commonName: 'front-proxy-client', usages: ['client'] }),
  ]);
  return { servingCa: ca.cert, serving, frontProxy: { ca: proxyCa.cert, client } };
}

/**
 * Loads or creates credentials in `dir`, so that tokens and certificates stay valid when the cluster is started again.
 */
export async function loadCredentials(dir: string): Promise<ClusterCredentials> {
  const { ca } = await ensureClusterPki({ dir, ...names, now: new Date() });
  const read = (name: string): Promise<string> => readFile(join(dir, name), 'utf8');
  const pair = async (name: string): Promise<KeyPair> => ({
    cert: await read(`${name}.crt`),
    key: await read(`${name}.key`),
  });
  return {
    clientCa: ca,
    servingCa: ca.cert,
    serving: await pair('apiserver'),
    frontProxy: { ca: await read('front-proxy-ca.crt'), client: await pair('front-proxy-client') },
    serviceAccountKey: await read('sa.key'),
  };
}

/** Users of the components. They authenticate with static tokens, which are faster to create than certificates. */
export const componentUsers = {
  admin: { user: 'kubernetes-admin', groups: ['system:masters'] },
  controllers: { user: 'system:kube-controller-manager', groups: [] },
  scheduler: { user: 'system:kube-scheduler', groups: [] },
  nodes: { user: 'wherry:simulated-nodes', groups: ['system:masters'] },
  'vertical-autoscaler': { user: 'system:serviceaccount:kube-system:vertical-pod-autoscaler', groups: [] },
} as const;
export type ComponentName = keyof typeof componentUsers;

export function createComponentTokens(): { tokens: Record<ComponentName, string>; tokenFile: string } {
  const tokens = Object.fromEntries(
    Object.keys(componentUsers).map((part) => [part, randomBytes(24).toString('base64url')]),
  ) as Record<ComponentName, string>;
  const lines = Object.entries(componentUsers).map(
    ([part, { user, groups }]) => `${tokens[part as ComponentName]},${user},${part},"${groups.join(',')}"`,
  );
  return { tokens, tokenFile: `${lines.join('\n')}\n` };
}

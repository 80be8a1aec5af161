import { copyFileSync, existsSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureClusterPki, ensureEtcdPki } from '@wherry/pki';
import { describeLostKeys, findLostKeys } from '@wherry/pki/cluster-keys';
import { allowFirstStart } from '@wherry/store/first-start';
import { hasHadStore, writeKubeconfigs, clusterPaths } from '@wherry/wherry/for-compose';

/** Folder with one volume for each node, so that no node can read the keys of another one. */
const credentialsRoot = '/credentials';
/** Address of the Service default/kubernetes, the first one of the service range. */
const apiServiceIp = '10.96.0.1';
const loadBalancer = 'load-balancer';
const internalUrl = `https://${loadBalancer}:6443`;

/**
 * Creates missing certificates and kubeconfigs for the control plane, the nodes and the administrator. The
 * administrator gets two kubeconfigs: one for the network of the containers, and one for the published port.
 * @param names container names of the apiservers, then `--`, then container names of the nodes
 */
export async function issueCredentials(
  names: readonly string[],
  root = credentialsRoot,
  now = new Date(),
): Promise<void> {
  const end = names.indexOf('--');
  if (end < 1) throw new Error('expected the names of the apiservers, --, and the names of the nodes');
  const apiservers = names.slice(0, end);
  const nodes = names.slice(end + 1);
  const volumes = ['control-plane', 'admin', ...nodes].map((name) => join(root, name));
  const before = readFiles(volumes);
  const hasStore = apiservers.some((name) => existsSync(join(root, name, 'apiserver', 'log')));
  const isExisting = hasStore || before.keys().some((path) => path.endsWith('.kubeconfig'));
  if (isExisting) requireKeys(join(root, 'control-plane', 'pki'));
  const folder = (name: string): ReturnType<typeof clusterPaths> => {
    const paths = clusterPaths(join(root, name));
    mkdirSync(paths.pki, { recursive: true, mode: 0o700 });
    return paths;
  };
  const controlPlane = folder('control-plane');
  if (!hasHadStore(controlPlane)) for (const name of apiservers) allowFirstStart(join(root, name, 'apiserver'));
  const kubernetes = 'kubernetes.default.svc.cluster.local'.split('.');
  const inCluster = [1, 2, 3, 5].map((labels) => kubernetes.slice(0, labels).join('.'));
  const others = (process.env['EXTRA_SANS'] ?? '').split(',').filter((name) => name !== '');
  const isAddress = (name: string): boolean => /^[\d.]+$/.test(name);
  const { ca } = await ensureClusterPki({
    dir: controlPlane.pki,
    dnsNames: ['localhost', loadBalancer, ...apiservers, ...inCluster, ...others.filter((name) => !isAddress(name))],
    ipAddresses: ['127.0.0.1', apiServiceIp, ...others.filter(isAddress)],
    now,
  });
  const member = { commonName: 'member', dnsNames: [...apiservers], ipAddresses: [] };
  await ensureEtcdPki({ dir: controlPlane.pki, ...member, now });
  const containerConfig = { ca, servers: [internalUrl], now };
  await writeKubeconfigs(controlPlane, { ...containerConfig, nodeName: '' }, ['controller-manager', 'scheduler']);
  for (const nodeName of nodes) {
    const paths = folder(nodeName);
    await writeKubeconfigs(paths, { ...containerConfig, nodeName }, ['kubelet', 'kube-proxy']);
    copyFileSync(join(controlPlane.pki, 'ca.crt'), join(paths.pki, 'ca.crt'));
  }
  await writeKubeconfigs(folder('admin'), { ...containerConfig, nodeName: '' }, ['admin']);
  const outside = `https://127.0.0.1:${process.env['API_PORT'] ?? '6443'}`;
  await writeKubeconfigs(folder('admin/outside'), { ...containerConfig, servers: [outside], nodeName: '' }, ['admin']);
  for (const [path, text] of isExisting ? readFiles(volumes) : [])
    if (text !== before.get(path))
      process.stderr.write(`warn ${path} was missing, damaged or outdated; written again\n`);
}

function requireKeys(pki: string): void {
  const lost = findLostKeys(pki);
  if (lost.length > 0)
    throw new Error(
      `${describeLostKeys(lost)}; copy them into the volume control-plane from a backup of it (docs/host-files.md), and run "docker compose up" again`,
    );
}

function readFiles(folders: readonly string[]): Map<string, string> {
  const paths = folders.flatMap((cwd) =>
    globSync('**/*.{crt,key,pub,kubeconfig}', { cwd }).map((name) => join(cwd, name)),
  );
  return new Map(paths.map((path) => [path, readFileSync(path, 'utf8')]));
}

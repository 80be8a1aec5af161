import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { certificateProblem, type FileProblem, keyPairProblems, pemContentProblem } from '@wherry/basics';
import { describeLostKeys, findLostKeys, findSigner } from '@wherry/pki/cluster-keys';
import { rejoinRemedy } from '../../certs/check-certificates.ts';
import { certificatePath } from '../../certs/find-certificates.ts';
import { intactKubeconfigs, kubeconfigNames, readHostKubeconfig } from '../../certs/host-kubeconfigs.ts';
import { certificateAuthorities, knownCertificates, kubeletClientCertificate } from '../../certs/known-certificates.ts';
import { copyRemedy } from '../../certs/lost-keys.ts';
import { findUnfinishedKeyFiles } from '../../certs/rotation/key-journal.ts';
import type { Host } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { type Damage, extractionAdvice, writeRecordText } from '../../host/files/record-file.ts';
import { hasSuperAdmin } from '../../host/kubeconfigs/admin-files.ts';
import type { IdentityName } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { hasStateFolder } from './damaged-records.ts';

/** The supervisor looks for damage regularly, and must not load the X.509 library for that. */
const issuer = () => import('../../certs/issue-again.ts');

/** Returns the damaged keys, certificates and kubeconfigs, in the order in which they can be rebuilt. */
export function findDamagedCredentials(paths: ClusterPaths, host: Host): Damage[] {
  const unfinished = findUnfinishedKeyFiles(paths);
  if (unfinished !== undefined) return [unfinished];
  const trust = findDamagedTrust(paths, host);
  if (host.role === 'worker') {
    const needsOwner = trust.some(({ remedy }) => remedy);
    return needsOwner ? trust : [...trust, ...findDamageOnWorker(paths, host)];
  }
  const lost = findLostKeys(paths.pki).filter(({ path }) => !trust.some(({ files }) => files.includes(path)));
  const keys = { ...summarize(lost), problem: describeLostKeys(lost), remedy: copyRemedy(paths, lost) };
  const issued = [...findDamagedPairs(paths, host), ...findDamagedPublicKey(paths), ...findDamagedClients(paths, host)];
  if (lost.length === 0) return [...trust, ...issued];
  // The other files are rebuilt as soon as the keys are back.
  return [...trust, { ...keys, files: [...keys.files, ...issued.flatMap(({ files }) => files)] }];
}

/** Every kubeconfig contains the certificate of the authority, so that file can be copied back unchanged. */
function findDamagedTrust(paths: ClusterPaths, host: Host): Damage[] {
  const path = join(paths.pki, 'ca.crt');
  const keyPath = join(paths.pki, 'ca.key');
  const problem = certificateProblem(path);
  if (problem === undefined) return [];
  const isWorker = host.role === 'worker';
  if (!isWorker && pemContentProblem(keyPath, createPrivateKey) !== undefined) return [];
  const copy = intactKubeconfigs(paths, host)
    .flatMap(({ ca }) => ca ?? [])
    .find((ca) => isWorker || new X509Certificate(ca).checkPrivateKey(createPrivateKey(readFileSync(keyPath))));
  if (copy !== undefined) return [{ files: [path], problem, rebuild: () => writeRecordText(path, copy, 0o644) }];
  return isWorker ? [{ files: [path], problem, remedy: 'copy the file from a control plane' }] : [];
}

function findDamagedPairs(paths: ClusterPaths, host: Host): Damage[] {
  // Hosts of `init` and `join` get the certificates of their node from the cluster.
  const own = knownCertificates.filter(
    ({ usedBy = '' }) => !setupOf(host).usesBootstrapToken || !/^kube(let|-proxy)$/.test(usedBy),
  );
  return own.flatMap(({ storage, authority }): Damage[] => {
    if (storage.as === 'kubelet') return [];
    const name = storage.as === 'pair' ? storage.path : storage.pair;
    if (name === 'super-admin-client' && !hasSuperAdmin(paths)) return [];
    const cert = join(paths.pki, `${name}.crt`);
    const key = join(paths.pki, `${name}.key`);
    const found = summarize(keyPairProblems(cert, key));
    if (found.files.length === 0) return [];
    const signer = certificateAuthorities[authority].path;
    if (isForeign(cert, join(paths.pki, `${signer}.crt`)))
      return [{ ...found, remedy: `Wherry did not issue ${cert}; take its key ${extractionAdvice(paths, [key])}` }];
    return [{ ...found, rebuild: async (now) => (await issuer()).issuePair(paths, host, { name, signer }, now) }];
  });
}

function isForeign(certPath: string, authorityPath: string): boolean {
  if ((certificateProblem(certPath) ?? certificateProblem(authorityPath)) !== undefined) return false;
  return findSigner(readFileSync(certPath, 'utf8'), readFileSync(authorityPath, 'utf8')) === undefined;
}

function findDamagedPublicKey({ pki }: ClusterPaths): Damage[] {
  const path = join(pki, 'sa.pub');
  const problem = pemContentProblem(path, createPublicKey);
  const rebuild = async (): Promise<void> => (await import('@wherry/pki')).ensureServiceAccountPublicKey(pki);
  return problem === undefined ? [] : [{ files: [path], problem, rebuild }];
}

function findDamagedClients(paths: ClusterPaths, host: Host): Damage[] {
  const node = setupOf(host).usesBootstrapToken && hasStateFolder(paths) ? nodeCertificateProblems(paths) : [];
  const rebuild = async (now: Date): Promise<void> => (await issuer()).issueNodeCertificate(paths, host, now);
  const kubeconfigs = kubeconfigNames(paths, host).flatMap((name) => findDamagedKubeconfig(paths, host, name));
  return node.length === 0 ? kubeconfigs : [{ ...summarize(node), rebuild }, ...kubeconfigs];
}

/** A worker has no key of an authority. It needs the certificate of its node, and one kubeconfig with the servers. */
function findDamageOnWorker(paths: ClusterPaths, host: Host): Damage[] {
  const kubeconfigs = kubeconfigNames(paths, host).flatMap((name) => findDamagedKubeconfig(paths, host, name));
  const node = nodeCertificateProblems(paths);
  const stored = node.flatMap(fromStoredCertificate);
  if (stored.length === node.length && intactKubeconfigs(paths, host).length > 0) return [...stored, ...kubeconfigs];
  const problem = [...node, ...kubeconfigs].map((one) => one.problem).join(', ');
  const mount = hasStateFolder(paths) ? '' : `mount the disk of ${paths.state}; if it is lost, `;
  const files = [kubeconfigPath(paths, 'kubelet'), ...kubeconfigs.flatMap((one) => one.files)];
  return [{ files, problem, remedy: `${mount}${rejoinRemedy}` }];
}

/** The kubelet also keeps its certificates in files that have their dates in their names. */
function fromStoredCertificate({ path, problem }: FileProblem): Damage[] {
  const names = globSync('kubelet-client-[0-9]*.pem', { cwd: dirname(path) }).sort();
  const newest = names
    .map((name) => join(dirname(path), name))
    .findLast((file) => keyPairProblems(file, file).length === 0);
  if (newest === undefined) return [];
  return [{ files: [path], problem, rebuild: () => writeRecordText(path, readFileSync(newest, 'utf8'), 0o600) }];
}

function findDamagedKubeconfig(paths: ClusterPaths, host: Host, name: IdentityName): Damage[] {
  const found = readHostKubeconfig(paths, name);
  const rebuild = async (now: Date): Promise<void> => (await issuer()).issueKubeconfig(paths, host, name, now);
  return 'problem' in found ? [{ ...summarize([found]), rebuild }] : [];
}

function nodeCertificateProblems(paths: ClusterPaths): FileProblem[] {
  const path = certificatePath(paths, kubeletClientCertificate);
  return keyPairProblems(path, path).slice(0, 1);
}

function summarize(problems: readonly FileProblem[]): Pick<Damage, 'files' | 'problem'> {
  return { files: problems.map(({ path }) => path), problem: problems.map(({ problem }) => problem).join(', ') };
}

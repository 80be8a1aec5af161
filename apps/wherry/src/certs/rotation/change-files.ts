import { globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { certificateProblem } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { renew } from '@wherry/pki';
import { findSigner, pemBlocks, sharedFiles } from '@wherry/pki/cluster-keys';
import { type DaemonName, daemonNames } from '../../config/extra-args.ts';
import type { Host } from '../../config/host.ts';
import { openHostClient, withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { changeClusters } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import {
  kubeletIdentity,
  kubeProxyIdentity,
  requestClientCertificate,
} from '../bootstrap/request-client-certificate.ts';
import { rotateRemedy } from '../check-certificates.ts';
import { findCertificates } from '../find-certificates.ts';
import { issueKubeconfig, issuePair, readPair } from '../issue-again.ts';
import {
  certificateAuthorities,
  type KnownCertificate,
  kubeletClientCertificate,
  kubeProxyCertificate,
} from '../known-certificates.ts';
import { saveCertificate } from '../renew-certificates.ts';
import { updateAdminKubeconfig } from '../users/admin-user.ts';
import { writeKeyFiles } from './key-journal.ts';
import { exchangeKeyPath, findNewKeys } from './new-keys.ts';
import { type KeyFiles, newAuthorityOf, type Plan } from './plan.ts';
import { stages } from './stages.ts';

const nodeDaemons: readonly DaemonName[] = ['kubelet', 'kube-proxy'];

/** Changes the files of this host for one stage, which can be repeated. Returns the daemons that must read them again. */
export async function changeFiles(
  paths: ClusterPaths,
  host: Host,
  plan: Plan,
  stage: number,
): Promise<readonly DaemonName[]> {
  const isForNode = ({ usedBy }: KnownCertificate): boolean => nodeDaemons.includes(usedBy as DaemonName);
  if (stage === stages.trust) {
    changeTrust(paths, plan, (now, next) => [...now, next]);
    return daemonNames;
  }
  if (stage === stages.nodes) {
    if (host.role === 'worker') await requestNodeCertificates(paths, host, plan);
    else await signAgain(paths, isForNode);
    removeOldKubeletCertificates(paths, newAuthorityOf(plan));
    return nodeDaemons;
  }
  if (stage === stages.drop) {
    changeTrust(paths, plan, (_, next) => [next]);
    rmSync(exchangeKeyPath(paths), { force: true });
    return daemonNames;
  }
  if (host.role === 'worker') return [];
  if (stage === stages.serve) {
    await signAgain(paths, () => true);
    return ['apiserver'];
  }
  const keys = findNewKeys(paths, host.nodeName, plan);
  if (keys === undefined) throw new CliError(`this control plane has not got the new keys; ${rotateRemedy}`);
  changeTrust(paths, plan, (now, next) => [next, ...now], keys);
  // The API keeps its certificate for now, so that clients which know only the old authority still work.
  await signAgain(paths, (known) => !isForNode(known) && known.name !== 'apiserver');
  await issuePair(paths, host, { name: 'super-admin-client', signer: 'ca' }, new Date());
  await issueKubeconfig(paths, host, 'super-admin', new Date());
  await withHostClient(paths, (client) => updateAdminKubeconfig(paths, client));
  return ['apiserver', 'controller-manager', 'scheduler'];
}

/** Changes the authorities and public keys that this host has. The first one in a file is the one that signs. */
function changeTrust(
  paths: ClusterPaths,
  plan: Plan,
  choose: (now: string[], next: string) => string[],
  keys: KeyFiles = {},
): void {
  const files = { ...keys };
  for (const [name, next] of Object.entries(plan.publicFiles)) {
    const text = sharedFiles.includes(name) ? readFileIfExists(join(paths.pki, name)) : undefined;
    if (text !== undefined) files[name] = [...new Set(choose(pemBlocks(text), next))].join('');
  }
  writeKeyFiles(paths, files);
  const data = Buffer.from(files['ca.crt']!).toString('base64');
  changeClusters(paths, (cluster) =>
    'certificate-authority-data' in cluster ? { ...cluster, 'certificate-authority-data': data } : cluster,
  );
}

/** Replaces the chosen certificates that an old authority has signed. Those of other authorities are the owner's. */
async function signAgain(paths: ClusterPaths, isChosen: (known: KnownCertificate) => boolean): Promise<void> {
  for (const { known, cert } of findCertificates(paths).certificates) {
    if (cert === undefined || !isChosen(known)) continue;
    const ca = readPair(paths, certificateAuthorities[known.authority].path);
    const oldAuthorities = pemBlocks(ca.cert).slice(1).join('');
    if (findSigner(cert, oldAuthorities) !== undefined)
      await saveCertificate(paths, known, await renew(cert, ca, new Date()));
  }
}

async function requestNodeCertificates(paths: ClusterPaths, { nodeName }: Host, plan: Plan): Promise<void> {
  await using client = openHostClient(paths);
  const wanted = [
    { known: kubeletClientCertificate, identity: kubeletIdentity(nodeName) },
    { known: kubeProxyCertificate, identity: kubeProxyIdentity },
  ];
  for (const { known, identity } of wanted) {
    const pair = await requestClientCertificate(client, identity);
    if (findSigner(pair.cert, newAuthorityOf(plan)) === undefined)
      throw new CliError('the controller-manager does not sign with the new authority; check its settings');
    await saveCertificate(paths, known, pair);
  }
}

/** The kubelet must not fall back to these. At its start, it requests a serving certificate if it has none. */
export function removeOldKubeletCertificates(paths: ClusterPaths, authorities: string): void {
  const folder = join(paths.kubeletRoot, 'pki');
  const old = globSync('kubelet-*.pem', { cwd: folder })
    .map((name) => join(folder, name))
    .filter((path) => certificateProblem(path) !== undefined || !findSigner(readFileSync(path, 'utf8'), authorities));
  for (const path of old) rmSync(path);
}

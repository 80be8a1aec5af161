import { join } from 'node:path';
import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { programPath } from '@wherry/bundle/program-path';
import { CliError } from '@wherry/command-line';
import { pemBlocks } from '@wherry/pki/cluster-keys';
import { demoImage, recordImage } from '../../add-ons/images/image-record.ts';
import { rejoinRemedy } from '../../certs/check-certificates.ts';
import { findCertificates } from '../../certs/find-certificates.ts';
import { findDamagedCredentials } from '../../checks/files/damaged-credentials.ts';
import type { Damage } from '../../host/files/record-file.ts';
import { readHost } from '../../host/host.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import { allOf, type Progress } from '../../host/progress.ts';
import { missingStoreProblem } from '../../store/missing-store.ts';
import { type NodeRecord, writeCluster } from './cluster-record.ts';
import { joinNode, joinNodes } from './join-nodes.ts';
import type { LocalNode } from './local-node.ts';
import type { NamedCluster } from './named-cluster.ts';
import { outOfService, removeTaint, waitUntilReady } from './node-objects.ts';
import { requireWorkingPlane } from './working-api.ts';

/** Time for the API after a control plane was turned on, and otherwise for a supervisor that had ended. */
const apiStartMs = 180_000;
const apiRestartMs = 30_000;

/** Identifies the programs that a node gets from this command. */
export async function thisInstallation(): Promise<string> {
  return `${process.execPath} ${programPath('wherry')} ${describeBuild(await buildInfo())}`;
}

/** Brings nodes from any state to Ready: it starts, connects, upgrades and joins them as far as that is necessary. */
export async function startNodes(
  cluster: NamedCluster,
  records: readonly NodeRecord[],
  progress: Progress,
): Promise<void> {
  const startMs = Date.now();
  const stopped = records.filter((record) => !cluster.node(record).host.isOn);
  await progress.step('namespaces and Docker engines', async () => {
    await allOf(records.map((record) => cluster.startNode(record)));
    return stopped.length === 0 ? 'already running' : `started ${stopped.length}`;
  });
  const planesFirst = records.toSorted((a, b) => Number(a.role === 'worker') - Number(b.role === 'worker'));
  const joined = planesFirst.filter(({ hasJoined }) => hasJoined);
  if (joined.length > 0) await progress.step('daemons', () => startDaemons(cluster, joined, stopped));
  for (const record of joined) requireStoreOf(cluster.node(record));
  const readySince = (record: NodeRecord): number => (stopped.includes(record) ? startMs : 0);
  if (joined.length > 0) await progress.step('nodes', () => waitForNodes(cluster, joined, readySince));
  await joinNodes(
    cluster,
    records.filter(({ hasJoined }) => !hasJoined),
    progress,
  );
  for (const record of records) recordImage(cluster.node(record).paths, demoImage);
}

function requireStoreOf({ name, paths }: LocalNode): void {
  const problem = missingStoreProblem(paths, undefined, (args) => `wherry node exec ${name} -- wherry ${args}`);
  if (problem !== undefined) throw new CliError(`${name}: ${problem}`);
}

async function startDaemons(
  cluster: NamedCluster,
  records: readonly NodeRecord[],
  stopped: readonly NodeRecord[],
): Promise<string | void> {
  const installation = await thisInstallation();
  // Certificates may have expired while the node was off, and files may be damaged.
  const planes = records.filter((record) => record.role === 'control-plane' && stopped.includes(record));
  const damaged = records.filter((record) => record.role === 'control-plane' && damageOf(cluster, record).length > 0);
  await allOf(
    [...new Set([...planes, ...damaged])].map(async (record) => {
      const node = cluster.node(record);
      for (const warning of await node.wherry(['maintain'])) process.stderr.write(`  warn ${node.name}: ${warning}\n`);
    }),
  );
  if (installation === cluster.record.installation) {
    for (const record of records) cluster.node(record).startDaemons();
    return;
  }
  // The earlier programs may be gone. Control planes start together, because none is ready before the store has a quorum.
  await allOf(planes.map((record) => cluster.node(record).wherry(['upgrade', '--force'])));
  for (const record of records.filter((one) => !planes.includes(one))) {
    await renewExpiredCertificates(cluster, record);
    await cluster.node(record).wherry(['upgrade', '--force']);
  }
  cluster.record.installation = installation;
  writeCluster(cluster.record);
  return `upgraded to ${describeBuild(await buildInfo())}`;
}

async function waitForNodes(
  cluster: NamedCluster,
  records: readonly NodeRecord[],
  readySince: (record: NodeRecord) => number,
): Promise<string> {
  const isStarting = records.some((record) => record.role === 'control-plane' && readySince(record) > 0);
  await using admin = cluster.adminClient(await requireWorkingPlane(cluster, isStarting ? apiStartMs : apiRestartMs));
  for (const record of records) {
    const node = cluster.node(record);
    await renewExpiredCertificates(cluster, record);
    await waitUntilReady(admin, node, readySince(record));
    await removeTaint(admin, node.name, outOfService.key);
  }
  return `${records.length} Ready`;
}

/** A worker cannot renew a certificate that has expired, is lost or has an earlier authority, so it joins again. */
async function renewExpiredCertificates(cluster: NamedCluster, record: NodeRecord): Promise<void> {
  const node = cluster.node(record);
  if (record.role !== 'worker') return;
  const hasExpired = findCertificates(node.paths).certificates.some(
    ({ expires }) => expires !== undefined && expires < new Date(),
  );
  const isLost = damageOf(cluster, record).some(({ remedy }) => remedy === rejoinRemedy);
  const [own, ...others] = [node, ...(await cluster.runningPlanes())].map(({ paths }) =>
    pemBlocks(readFileIfExists(join(paths.pki, 'ca.crt')) ?? ''),
  );
  const isCutOff = own!.length > 0 && others.length > 0 && !others.flat().some((authority) => own!.includes(authority));
  if (hasExpired || isLost || isCutOff) await joinNode(cluster, node, record);
}

function damageOf(cluster: NamedCluster, record: NodeRecord): Damage[] {
  const { paths } = cluster.node(record);
  const host = readHost(paths);
  return host === undefined ? [] : findDamagedCredentials(paths, host);
}

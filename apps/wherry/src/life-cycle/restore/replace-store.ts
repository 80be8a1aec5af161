import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { leases, nodes } from '@wherry/api';
import { hostOfUrl, shellWord } from '@wherry/basics';
import { typedCommandAsRoot } from '@wherry/bundle/typed-command';
import { restoreStore } from '@wherry/store/backup';
import { buildDemoImage, isDemoImageUsed } from '../../add-ons/images/demo.ts';
import { demoImage, recordImage, wantedImages } from '../../add-ons/images/image-record.ts';
import { waitForSignature } from '../../certs/bootstrap/cluster-info.ts';
import { generateBootstrapToken } from '../../certs/bootstrap/token.ts';
import { controlPlaneLabel, controlPlanesOf, type Host, hostControlPlane } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { writeHost } from '../../host/host.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { apiserverDataFolder } from '../../host/store-folders.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import type { EtcdMember } from '../../store/etcd-client.ts';
import { leavingMember, removeApiserverRecord } from '../../store/leave-store.ts';
import { keptPath, moveFolder, setStoreAside } from '../../store/move-store.ts';
import { firstControlPlane, startFirstControlPlane } from '../create/init.ts';
import { up } from '../create/up.ts';
import { hostAdminClient } from '../steps/start-control-plane.ts';
import { findLostNodes } from './lost-nodes.ts';

/** More revisions than a cluster writes after a backup. */
const skippedRevisions = 1_000_000_000;
const tokenTtlMs = 3_600_000;

/** Verified data of a store. */
export interface StoreData {
  revision: number;
  snapshot: () => AsyncIterable<Uint8Array>;
}

/**
 * Makes the apiservers of this host the only members of a new store. The old data directories are kept, and their
 * paths are printed. The apiservers are stopped only when the new directories are complete.
 * @param former the members of the old store, which the new one rejects
 */
export async function replaceStore(
  paths: ClusterPaths,
  host: Host,
  { command, data, former = [] }: { command: string; data: StoreData; former?: readonly EtcdMember[] },
): Promise<void> {
  const planes = controlPlanesOf(host);
  const staging = join(paths.state, 'new-store');
  const options = {
    initialCluster: Object.fromEntries(planes.map(({ member, peerUrl }) => [member, [peerUrl]])),
    initialClusterToken: randomUUID(),
    skipRevisions: revisionsToSkip(data.revision, Date.now()),
    formerMembers: former.map(({ id }) => Number(id)),
  };
  // The folder of the store is private, but the one around it is not.
  mkdirSync(paths.state, { recursive: true });
  rmSync(staging, { recursive: true, force: true });
  try {
    await new Progress().step('new store', async () => {
      for (const { name } of planes) await restoreStore(data.snapshot, { ...options, path: join(staging, name) });
    });
    await stopControllers(paths, host);
    await retireStores(paths, host, command);
    for (const plane of planes) moveFolder(join(staging, plane.name), apiserverDataFolder(paths, plane));
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/** Controllers remember the old store. For example, the garbage collector assumes that no deleted owner returns. */
export async function stopControllers(paths: ClusterPaths, host: Host): Promise<void> {
  for (const { name, app = name } of hostDaemons(paths, host))
    if (app === 'controller-manager' || app === 'scheduler') await chooseDaemonManager(paths, host).stop(name);
}

/** Stops the apiservers of this host, moves their data directories away, and prints the new paths. */
export async function retireStores(paths: ClusterPaths, host: Host, command: string): Promise<void> {
  const folder = keptPath(paths, command);
  for (const plane of controlPlanesOf(host)) {
    await chooseDaemonManager(paths, host).stop(plane.name);
    const kept = setStoreAside(paths, plane, folder);
    if (kept !== undefined) process.stdout.write(`The old store is kept at ${kept}\n`);
  }
}

/**
 * The new store must be ahead of every revision that a client has seen, also after several restores of different
 * files. The time in milliseconds is such a number, unless the clock is wrong.
 */
export function revisionsToSkip(revision: number, nowMs: number): number {
  return nowMs > Math.max(revision, skippedRevisions) ? nowMs - revision : skippedRevisions;
}

interface ReplacedStart {
  home: string | undefined;
  former?: readonly EtcdMember[];
  /** The URLs at which the old cluster was sought. The kubeconfigs lose them, but `status` needs them to find a split. */
  servers?: readonly string[] | undefined;
}

/** Starts all daemons after `replaceStore`, and announces this host as the only control plane. */
export async function startReplacedStore(
  paths: ClusterPaths,
  host: Host,
  { home, former = [], servers = [] }: ReplacedStart,
): Promise<void> {
  if (setupOf(host).command === 'up') return up({ home, demo: false, controlPlanes: undefined });
  const others = servers.filter((server) => server !== hostControlPlane(host).url);
  const replacedStore = others.length === 0 ? undefined : { atMs: Date.now(), servers: others };
  const alone = { ...host, store: firstControlPlane(host).store, replacedStore };
  writeHost(paths, alone);
  const token = generateBootstrapToken();
  const description = 'The bootstrap token for the kubelet of a restored control plane.';
  await startFirstControlPlane(paths, alone, { token, ttlMs: tokenTtlMs, description });
  const access = { pki: paths.pki, endpoints: [hostControlPlane(host).clientUrl] };
  const formerAddresses = former.flatMap(({ peerUrls }) => peerUrls).map((url) => hostOfUrl(new URL(url)));
  for (const nodeIp of formerAddresses)
    if (nodeIp !== host.nodeIp) await removeApiserverRecord(access, leavingMember({ ...host, nodeIp }));
  await using admin = hostAdminClient(paths);
  await new Progress().step('controllers', () => waitForSignature(admin, token));
}

/**
 * Builds the image of the demo, if the restored objects need it. The maintenance then keeps it, as after `up`. A failure
 * is only a warning, because the restore is complete, and the user needs its further instructions.
 */
export async function restoreDemoImage(paths: ClusterPaths, { runtimeEndpoint }: Host): Promise<void> {
  const progress = new Progress();
  try {
    await using admin = hostAdminClient(paths);
    if (wantedImages(paths).includes(demoImage) || !(await isDemoImageUsed(admin))) return;
    await progress.step('demo image', async () => buildDemoImage(await requireHostRuntime(runtimeEndpoint)));
    recordImage(paths, demoImage);
  } catch (error) {
    const remedy = commandFor(paths, 'maintain --demo-image', typedCommandAsRoot());
    progress.warn(`the image of the demo was not built (${(error as Error).message}). If pods need it, run: ${remedy}`);
  }
}

/** Returns advice about the lost control planes of a restored cluster, whose pods would be missing for five minutes. */
export async function lostNodesAdvice(paths: ClusterPaths, { nodeName }: Host): Promise<string> {
  await using admin = hostAdminClient(paths);
  const { items } = await admin.resource(nodes).list({ labelSelector: controlPlaneLabel });
  const others = items.map(({ metadata }) => metadata.name).filter((name) => name !== nodeName);
  const names = await findLostNodes(admin.resource(leases), others);
  if (names.length === 0) return '';
  return `These hosts do not report. If they are lost, delete their Nodes, so that their pods, such as those of the DNS, are replaced:
  kubectl delete node --ignore-not-found -- ${names.map(shellWord).join(' ')}
`;
}

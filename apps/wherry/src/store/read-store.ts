import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { removeTemporaryFiles, retry, writeFileAtomically } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readStoredMembers } from '@wherry/store/backup';
import { maintenanceService, clusterService } from '@wherry/store/etcd-proto';
import { isStoreMissing } from '@wherry/store/first-start';
import { type ControlPlane, controlPlaneAt, listControlPlanes } from '../config/control-plane.ts';
import { clusterClientConfig } from '../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { apiserverDataFolder } from '../host/store-folders.ts';
import { EtcdClient, type EtcdClientOptions, NoMemberError, isMemberStarted, type EtcdMember } from './etcd-client.ts';
import { requireStore } from './missing-store.ts';

/** An apiserver that is starting has locked its data directory, but does not answer yet. */
const retryLimits = { timeoutMs: 15_000, intervalMs: 500 };

/** Length of the SHA-256 checksum at the end of a snapshot file. */
const hashBytes = 32;

/** Yields a snapshot from a member that answers. If none does, and no endpoint was chosen, it reads this host's disk. */
export async function* readStore(options: EtcdClientOptions): AsyncGenerator<Uint8Array> {
  try {
    yield* verifiedSnapshot(requestSnapshot(options));
  } catch (error) {
    if (!(error instanceof NoMemberError) || (options.endpoints ?? []).length > 0) throw error;
    yield* readStoppedStore(clusterPaths(options.home || undefined));
  }
}

/** Yields a snapshot from the data directory of this host's stopped apiserver. */
export async function* readStoppedStore(paths: ClusterPaths): AsyncGenerator<Uint8Array> {
  requireStore(paths);
  const { readStoppedMember } = await import('@wherry/store/backup');
  const member = await readStoppedMember(apiserverDataFolder(paths, { name: 'apiserver' })).catch((error: unknown) => {
    throw new CliError(`no member answers, and the store cannot be read from the disk: ${(error as Error).message}`);
  });
  yield* member.snapshot();
}

async function* requestSnapshot(options: EtcdClientOptions): AsyncGenerator<Uint8Array> {
  using etcd = new EtcdClient(options);
  for await (const { blob } of etcd.stream(maintenanceService.snapshot, {})) yield blob;
}

/** Yields the chunks of a snapshot from the etcd v3 API. Throws CliError at the end if its checksum is wrong. */
export async function* verifiedSnapshot(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let tail: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    yield chunk;
    const joined = Buffer.concat([tail, chunk]);
    const hashed = Math.max(0, joined.length - hashBytes);
    hash.update(joined.subarray(0, hashed));
    tail = joined.subarray(hashed);
  }
  if (!hash.digest().equals(tail))
    throw new CliError('the received snapshot is incomplete or damaged (checksum mismatch); run the command again');
}

/**
 * Replaces a file atomically by one that only its owner can read. Returns its size. If `chunks` throws, the earlier
 * file stays.
 */
export async function writePrivateFile(path: string, chunks: AsyncIterable<Uint8Array>): Promise<number> {
  // An interrupted backup is large, and contains secrets.
  await removeTemporaryFiles(path);
  await writeFileAtomically(path, chunks);
  return (await stat(path)).size;
}

/** Returns the members of the store that an apiserver of this host knows, whether it runs or not. */
export function readKnownMembers(paths: ClusterPaths, plane: ControlPlane): Promise<readonly EtcdMember[]> {
  const ask = async (): Promise<readonly EtcdMember[]> => {
    using etcd = new EtcdClient({ pki: paths.pki, endpoints: [plane.clientUrl] });
    return (await etcd.call(clusterService.memberList, { linearizable: false }, plane.clientUrl)).members;
  };
  return retry(() => ask().catch(() => readStoredMembers(apiserverDataFolder(paths, plane))), retryLimits);
}

/** @throws {CliError} if one of the further control planes of `up` is a member of the store, but has lost its data */
export async function requireFurtherStores(paths: ClusterPaths): Promise<void> {
  const planes = listControlPlanes(clusterClientConfig(paths)?.servers.length ?? 0, '').slice(1);
  const empty = planes.filter((plane) => isStoreMissing(apiserverDataFolder(paths, plane)));
  if (empty.length === 0) return;
  const members = (await readKnownMembers(paths, controlPlaneAt(0, ''))).filter(isMemberStarted);
  for (const plane of empty)
    if (members.some(({ peerUrls }) => peerUrls.includes(plane.peerUrl))) requireStore(paths, plane);
}

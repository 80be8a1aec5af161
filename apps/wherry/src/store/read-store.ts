import { CliError } from '@wherry/command-line';
import { maintenanceService } from '@wherry/store/etcd-proto';
import { apiserverDataFolder } from '../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { verifiedSnapshot } from './backup-file.ts';
import { EtcdClient, type EtcdClientOptions, NoMemberError } from './etcd-client.ts';
import { requireStore } from './missing-store.ts';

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

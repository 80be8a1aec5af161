import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DaemonContext, Health, Logger } from '@wherry/daemon';
import { StorageError, type Storage } from '@wherry/store';
import type { ExternalStorage } from '@wherry/store/external';
import type { storeFlags } from './flags.ts';
import { rejectUpstreamData } from './upstream-data.ts';

type Flags = DaemonContext<typeof storeFlags>['flags'];

const retryMs = 1_000;
const readinessMs = 2_000;

/** Opens the etcd of --etcd-servers. Waits until it is available, because it may start later. */
export async function openExternalEtcd(flags: Flags, log: Logger, signal: AbortSignal): Promise<ExternalStorage> {
  const [{ openExternalStore }, ca, cert, key] = await Promise.all([
    import('@wherry/store/external'),
    ...[flags.etcdCafile, flags.etcdCertfile, flags.etcdKeyfile].map(readIfGiven),
  ] as const);
  const options = { endpoints: flags.etcdServers, tls: { ca, cert, key }, keyPrefix: flags.etcdPrefix, log };
  for (;;) {
    signal.throwIfAborted();
    try {
      const storage = await openExternalStore(options);
      await rejectUpstreamData(storage, flags.etcdPrefix);
      return storage;
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== 'unavailable') throw error;
      log.warn({ reason: error.message }, 'waiting for etcd');
    }
    await sleep(retryMs, undefined, { signal });
  }
}

/** Adds health checks with upstream's names, like those of the built-in store. */
export function addEtcdChecks(health: Health, storage: Storage): void {
  for (const name of ['etcd', 'etcd-readiness']) {
    health.addCheck(
      name,
      () => {
        const late = sleep(readinessMs, `no answer within ${readinessMs} ms`, { ref: false });
        return Promise.race([storage.currentRevision('linearizable').then(() => true as const), late]);
      },
      { live: false },
    );
  }
}

async function readIfGiven(path: string | undefined): Promise<string | undefined> {
  return path === undefined ? undefined : readFile(path, 'utf8');
}

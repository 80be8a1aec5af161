import { readFile } from 'node:fs/promises';
import type { DaemonContext, FlagValues, Logger } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';
import { openStore, type PeerTls, type Storage, type Store } from '@wherry/store';
import { endFirstStart, isStoreMissing } from '@wherry/store/first-start';
import { openExternalEtcd } from './external-etcd.ts';
import type { storeFlags } from './flags.ts';
import { leasesPrefix } from './leases-prefix.ts';
import { type EmbeddedStoreOptions, embeddedStoreOptions } from './member-options.ts';
import { createGrpcObserver, etcdMetrics, createStoreObserver } from './observe-store.ts';

type Flags = DaemonContext<typeof storeFlags>['flags'];

/** An open store: a member of the embedded store, or an external etcd. */
export interface OpenedStore extends AsyncDisposable {
  readonly storage: Storage;
  /** The member of the embedded store; undefined with an external etcd. */
  readonly member: Store | undefined;
  /** Rejects when the member of the embedded store has failed. Never resolves. */
  readonly failed: Promise<never>;
  /** Returns the size of the database. */
  readonly sizeBytes: () => Promise<number>;
}

/** Opens the store that the flags select: a member of the embedded store, with its etcd v3 API, or an external etcd. */
export async function openStorage(
  flags: Flags,
  log: Logger,
  metrics: Registry,
  signal: AbortSignal,
): Promise<OpenedStore> {
  if (flags.etcdServers.length === 0) return openMember(flags, log, metrics);
  const storage = await openExternalEtcd(flags, log, signal);
  return {
    storage,
    member: undefined,
    sizeBytes: () => storage.sizeBytes(),
    failed: new Promise(() => undefined),
    [Symbol.asyncDispose]: () => storage[Symbol.asyncDispose](),
  };
}

/** Reads the options and certificates of the embedded store. @throws {Error} for invalid flags */
export async function readMemberFlags(
  flags: FlagValues<typeof storeFlags>,
): Promise<EmbeddedStoreOptions & Record<'peerTls' | 'tls', PeerTls | undefined>> {
  const options = embeddedStoreOptions(flags);
  const { cluster, listenClient } = options;
  const peerTls = await readTls('--etcd-peer', {
    cert: flags.etcdPeerCertFile,
    key: flags.etcdPeerKeyFile,
    ca: flags.etcdPeerTrustedCaFile,
  });
  if (cluster !== undefined && peerTls === undefined)
    throw new Error('--etcd-initial-cluster needs --etcd-peer-cert-file');
  const tls = await readTls('--etcd-server', {
    cert: flags.etcdServerCertFile,
    key: flags.etcdServerKeyFile,
    ca: flags.etcdServerTrustedCaFile,
  });
  if (listenClient !== undefined && tls === undefined) {
    throw new Error('--etcd-listen-client-urls needs --etcd-server-cert-file');
  }
  return { ...options, peerTls, tls };
}

async function openMember(flags: Flags, log: Logger, metrics: Registry): Promise<OpenedStore> {
  if (flags.requireStore && isStoreMissing(flags.dataDir, flags.etcdInitialClusterState))
    throw missingStoreError(flags.dataDir);
  const { cluster, listenClient, name, clientUrls, peerTls, tls } = await readMemberFlags(flags);
  const failure = Promise.withResolvers<never>();
  // Prevents an unhandled rejection when the member fails before a caller waits for this promise.
  failure.promise.catch(() => undefined);
  const member = await openStore({
    path: flags.dataDir,
    unsafeNoFsync: flags.etcdUnsafeNoFsync,
    name,
    clientUrls,
    ...(cluster === undefined ? {} : { cluster: { ...cluster, peerTls } }),
    limits: {
      renewalPrefixes: [leasesPrefix],
      ...(flags.etcdQuotaBackendBytes === 0 ? {} : { quotaBytes: flags.etcdQuotaBackendBytes }),
    },
    log,
    onFailure: failure.reject,
    observer: createStoreObserver(metrics),
  });
  try {
    endFirstStart(flags.dataDir);
    const api = listenClient && (await serveEtcdApi(member, listenClient, tls, log, metrics));
    return {
      storage: member,
      member,
      sizeBytes: async () => member.status().dbSizeBytes,
      failed: failure.promise,
      async [Symbol.asyncDispose]() {
        await api?.close();
        await member[Symbol.asyncDispose]();
      },
    };
  } catch (error) {
    await member[Symbol.asyncDispose]();
    throw error;
  }
}

function missingStoreError(dataDir: string): Error {
  return new Error(
    `this control plane has had a store, but ${dataDir} contains none. Mount its disk or volume. If the data is lost, ` +
      'copy it from another control plane ("wherry recover --from=ADDRESS"), restore a backup ("wherry restore ' +
      '--in-place FILE"), or give up the cluster ("wherry reset", "wherry down" or "docker compose down -v")',
  );
}

/** Serves the etcd v3 API. Its module is loaded only here, because few clusters need it. */
async function serveEtcdApi(
  store: Store,
  address: { host: string; port: number },
  tls: PeerTls | undefined,
  log: Logger,
  metrics: Registry,
): Promise<{ close(): Promise<void> }> {
  const { startEtcdApi } = await import('@wherry/store/etcd-api');
  return startEtcdApi({
    store,
    listen: [address],
    tls,
    log,
    observer: createGrpcObserver(metrics),
    metrics: () => etcdMetrics(metrics),
  });
}

/** Reads a certificate, its key and a CA bundle. Either all three files must be given or none. */
async function readTls(
  flag: string,
  paths: { cert: string | undefined; key: string | undefined; ca: string | undefined },
): Promise<PeerTls | undefined> {
  const { cert, key, ca } = paths;
  if (cert === undefined && key === undefined && ca === undefined) return undefined;
  if (cert === undefined || key === undefined || ca === undefined) {
    throw new Error(`${flag}-cert-file, ${flag}-key-file and ${flag}-trusted-ca-file must be given together`);
  }
  const [certText, keyText, caText] = await Promise.all([cert, key, ca].map((path) => readFile(path, 'utf8')));
  return { cert: certText!, key: keyText!, ca: caText! };
}

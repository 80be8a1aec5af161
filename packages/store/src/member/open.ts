import { joinHostPort } from '@wherry/basics';
import { systemClock, type Transport } from '@wherry/raft';
import { MemoryDataDirectory, openDataDirectory, type DataDirectory } from '@wherry/raft/disk';
import { loadState } from '../disk/load.ts';
import { corruptStoreError } from '../disk/record.ts';
import type { Member } from '../interface/etcd-store.ts';
import { StorageError, type StoreLogger } from '../interface/storage.ts';
import { asStorageError } from '../interface/storage-error.ts';
import { identifyMember } from './identify.ts';
import { openMember } from './member.ts';
import type { ClusterOptions, OpenStoreOptions, StoreObserver, StoreOptions } from './options.ts';
import type { Store } from './store.ts';

const silentLogger: StoreLogger = { info() {}, warn() {}, error() {} };

/** Heartbeats are most of the work of idle members. Three of them fit into the shortest election timeout of 10 ticks. */
const heartbeatTicks = 3;

/** The transport of a member without peers. */
const singleMemberTransport: Transport = {
  start: async () => undefined,
  send() {},
  sendSnapshot: () => Promise.reject(new Error('there is no other member')),
  setPeers() {},
  close: async () => undefined,
};

/**
 * Opens, verifies and loads a member of a store. Rejects with StorageError: `corrupt` if the data is damaged, `cluster`
 * if it belongs to another cluster or member, and `unavailable` if another process has the store open, it has a newer
 * format, or it is not accessible.
 */
export async function openStore(options: OpenStoreOptions): Promise<Store> {
  try {
    return await openAndConnect(options);
  } catch (error) {
    const isCorrupt = error instanceof StorageError && error.code === 'corrupt';
    if (!isCorrupt || 'dataDirectory' in options || error.message.includes(options.path)) throw error;
    throw new StorageError('corrupt', `${options.path}: ${error.message}`);
  }
}

async function openAndConnect(options: OpenStoreOptions): Promise<Store> {
  const {
    name = 'default',
    clientUrls = [],
    cluster,
    clock = systemClock,
    limits,
    log = silentLogger,
    onFailure,
    observer,
  } = options;
  const dataDirectory =
    'dataDirectory' in options
      ? options.dataDirectory
      : await openDirectory(options.path, observer, options.unsafeNoFsync);
  const { loaded, id, initialState } = await loadAndIdentify(dataDirectory, options);
  let members = (): Member[] => initialState.members;
  const transport =
    cluster === undefined
      ? singleMemberTransport
      : await createTransport(cluster, id, initialState.clusterId, log, () => members(), observer);
  const store = await openMember({
    dataDirectory,
    loaded,
    id,
    name,
    clientUrls,
    initialState,
    transport,
    clock,
    limits,
    log,
    onFailure,
    random: Math.random,
    heartbeatTicks,
  });
  members = () => store.members();
  return store;
}

/**
 * Creates the transport to the other members. The module is imported only here, because it takes time and memory to
 * load.
 */
async function createTransport(
  cluster: ClusterOptions,
  id: number,
  clusterId: number,
  log: StoreLogger,
  members: () => Member[],
  observer: StoreObserver | undefined,
): Promise<Transport> {
  const { GrpcTransport } = await import('@wherry/raft/transport');
  const { host, port } = cluster.listenPeer;
  return new GrpcTransport({
    id,
    clusterId: clusterId.toString(16),
    log,
    tls: cluster.peerTls,
    listen: joinHostPort(host, port),
    members: () => Buffer.from(JSON.stringify({ clusterId, members: members() })),
    observer,
  });
}

/** Opens a store in memory, for tests and for embedding. */
export function openMemoryStore(options: StoreOptions = {}): Promise<Store> {
  return openStore({ ...options, dataDirectory: new MemoryDataDirectory() });
}

async function loadAndIdentify(dataDirectory: DataDirectory, options: OpenStoreOptions) {
  try {
    const loaded = await loadState(dataDirectory.state);
    if (loaded.state.clusterId === 0 && loaded.state.appliedIndex === 0) await requireFirstStart(dataDirectory);
    return { loaded, ...(await identifyMember(loaded.state, options)) };
  } catch (error) {
    await dataDirectory.close();
    throw asStorageError(error);
  }
}

/** The first state is on disk before the log is written. So an empty state beside a log has lost its data. */
async function requireFirstStart(dataDirectory: DataDirectory): Promise<void> {
  const problem = 'its state is empty: the state folder, or a file *.log in it, is missing or incomplete';
  if (dataDirectory.readAcknowledged() !== undefined) throw corruptStoreError(problem);
  for await (const page of dataDirectory.log.pages()) if (page.length > 0) throw corruptStoreError(problem);
}

async function openDirectory(
  path: string,
  observer: StoreObserver | undefined,
  unsafeNoFsync: boolean | undefined,
): Promise<DataDirectory> {
  try {
    return await openDataDirectory(path, observer, unsafeNoFsync);
  } catch (error) {
    throw asStorageError(error);
  }
}

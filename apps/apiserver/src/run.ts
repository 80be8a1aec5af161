import { waitForAbort } from '@wherry/basics';
import type { DaemonContext } from '@wherry/daemon';
import { chooseAdvertiseAddress, waitForAdvertiseAddress } from './addresses.ts';
import { openAuditor } from './audit/open-auditor.ts';
import { readAuthenticationOptions } from './access/authentication/read-authentication-options.ts';
import { externalAccessOptions } from './access/external/flags.ts';
import type { Store } from '@wherry/store';
import type { apiserverFlags } from './flags.ts';
import { handOverAddress } from './hand-over.ts';
import { defaults, type ApiserverOptions } from './options.ts';
import { readCertificates } from './read-certificates.ts';
import { startApiserver, type Apiserver } from './server.ts';
import { detectUsableMemory } from './storage/capacity/usable-memory.ts';
import { openEncryption } from './storage/encryption/open-encryption.ts';
import { addEtcdChecks } from './storage/external-etcd.ts';
import { addStoreChecks, LeaderWatch, waitForLeader } from './storage/leader-watch.ts';
import { addStorageSizeMetric, addStoreMetrics } from './storage/metrics.ts';
import { openStorage } from './storage/open.ts';
import { openStoreIdentity } from './storage/store-identity.ts';

type ApiserverContext = DaemonContext<typeof apiserverFlags>;

/** Starts the server. A program that embeds the apiserver can start other components with it. */
type Start = (options: ApiserverOptions) => Promise<Pick<Apiserver, 'close'>>;

/** Runs the apiserver until the signal is aborted. The server is closed before the store. */
export async function runApiserver(context: ApiserverContext, start: Start = startApiserver): Promise<void> {
  const { flags, log, signal, health, metrics } = context;
  await waitForAdvertiseAddress(flags, log);
  // Wrong ranges and addresses are refused before the store is created.
  const advertiseAddress = chooseAdvertiseAddress(flags);
  await using auditor = await openAuditor(flags, log, metrics);
  await using store = await openStorage(flags, log, metrics, signal);
  const { member, failed } = store;
  addStorageSizeMetric(metrics, store.sizeBytes, log);
  using leaders = member && new LeaderWatch(member);
  if (member && leaders) {
    addStoreChecks(health, member);
    addStoreMetrics(metrics, member, leaders);
    await Promise.race([waitForLeader(member, log, signal), failed]);
  } else {
    addEtcdChecks(health, store.storage);
  }
  const encrypted = await openEncryption(store.storage, {
    path: flags.encryptionProviderConfig,
    reloadMs: flags.encryptionProviderConfigAutomaticReload ? defaults.encryptionReloadMs : 0,
    signal,
    log,
    metrics,
  });
  const stopped = waitForAbort(signal);
  const starting = start({
    storage: encrypted,
    capacity: {
      member,
      name: flags.etcdName,
      quotaBytes: flags.etcdQuotaBackendBytes,
      memoryBytes: detectUsableMemory(flags.maxMemoryMib, log),
    },
    advertiseAddress,
    ...(await optionsFromFlags(flags)),
    auditor,
    log,
    health,
    isStoreLeader: member && (() => member.stats().isLeader),
    storeIdentity: member && (await openStoreIdentity(member, flags.dataDir, log)),
    storeReachable: leaders && ((listener) => leaders.onReachable(listener)),
    metrics,
  });
  // The apiserver cannot work without a store, so a failure of the store ends the process.
  const server = await Promise.race([starting, failed, stopped]);
  if (server === undefined) return;
  context.loaded?.();
  // The first backup of a new cluster contains the objects that the apiserver creates at its start.
  const backups = member && startBackups(member, context);
  await Promise.race([stopped, failed]);
  await handOverAddress(context);
  await server.close();
  await backups;
}

/** Returns the options that depend only on the flags, and on the files that the flags name. */
async function optionsFromFlags(flags: ApiserverContext['flags']) {
  return {
    bindAddress: flags.bindAddress,
    securePort: flags.securePort,
    permitPortSharing: flags.permitPortSharing,
    ...(await readCertificates(flags)),
    enableAdmissionPlugins: flags.enableAdmissionPlugins,
    disableAdmissionPlugins: flags.disableAdmissionPlugins,
    admissionConfig: flags.admissionControlConfigFile ? { path: flags.admissionControlConfigFile } : undefined,
    authentication: await readAuthenticationOptions(flags),
    authorizationMode: flags.authorizationMode,
    externalAccess: externalAccessOptions(flags, defaults.authorizationMode),
    allowLoopbackNodes: defaults.allowLoopbackNodes,
    serviceClusterIpRange: flags.serviceClusterIpRange,
    serviceNodePortRange: flags.serviceNodePortRange,
    maxRequestsInFlight: flags.maxRequestsInflight,
    maxMutatingRequestsInFlight: flags.maxMutatingRequestsInflight,
    enablePriorityAndFairness: flags.enablePriorityAndFairness,
    requestTimeoutMs: flags.requestTimeout,
    minRequestTimeoutSeconds: flags.minRequestTimeout,
    eventTtlSeconds: flags.eventTtl / 1_000,
    compactionIntervalMs: flags.etcdCompactionInterval,
    compactionRetentionMs: flags.etcdCompactionRetention,
    compactionRetentionBytes: flags.etcdCompactionRetentionBytes,
    shutdownGraceMs: defaults.shutdownGraceMs,
  } satisfies Partial<ApiserverOptions>;
}

async function startBackups(member: Store, { flags, log, signal }: ApiserverContext): Promise<void> {
  const { backupInterval: intervalMs, backupDir: directory, backupRetention: retention, etcdName: name } = flags;
  if (intervalMs === 0) return;
  const { runScheduledBackups } = await import('./storage/scheduled-backups.ts');
  await runScheduledBackups({
    member,
    name,
    directory,
    dataDirectory: flags.dataDir,
    intervalMs,
    retention,
    log,
    signal,
  });
}

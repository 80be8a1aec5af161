import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from '@wherry/daemon';
import { Counter, Gauge, type Registry } from '@wherry/daemon/metrics';
import type { Store } from '@wherry/store';
import type { LeaderWatch } from './leader-watch.ts';

const sizeTimeoutMs = 1_000;

/** Adds the metrics of the store under etcd's names. Values are read at each scrape. */
export function addStoreMetrics(registers: Registry, member: Store, leaders: LeaderWatch): void {
  addGauges(registers, member);
  addCounters(registers, member, leaders);
}

/** Adds the size of the database. As in upstream, a scrape lacks it if an external etcd does not answer in time. */
export function addStorageSizeMetric(registry: Registry, sizeBytes: () => Promise<number>, log: Logger): void {
  new Gauge({
    name: 'apiserver_storage_size_bytes',
    help: 'Size of the database of the store in bytes.',
    labelNames: ['storage_cluster_id'],
    registers: [registry],
    async collect() {
      const reading = sizeBytes().catch((error: unknown) => log.info({ err: error }, 'size of the store not read'));
      const size = await Promise.race([reading, sleep(sizeTimeoutMs, undefined, { ref: false })]);
      if (typeof size === 'number') this.set({ storage_cluster_id: 'etcd-0' }, size);
      else this.reset();
    },
  });
}

function addGauges(registers: Registry, member: Store): void {
  const gauge = (name: string, help: string, read: () => number): void => {
    new Gauge({
      name,
      help,
      registers: [registers],
      collect() {
        this.set(read());
      },
    });
  };
  gauge('etcd_server_has_leader', 'Whether or not a leader exists. 1 is existence, 0 is not.', () =>
    Number(member.stats().hasLeader),
  );
  gauge('etcd_server_is_leader', 'Whether or not this member is a leader. 1 if is, 0 otherwise.', () =>
    Number(member.stats().isLeader),
  );
  gauge('etcd_server_is_learner', 'Whether or not this member is a learner. 1 if is, 0 otherwise.', () =>
    Number(member.status().isLearner),
  );
  gauge(
    'etcd_server_proposals_committed_total',
    'The total number of consensus proposals committed.',
    () => member.stats().committedIndex,
  );
  gauge(
    'etcd_server_proposals_applied_total',
    'The total number of consensus proposals applied.',
    () => member.stats().appliedIndex,
  );
  gauge(
    'etcd_server_proposals_pending',
    'The current number of pending proposals to commit.',
    () => member.stats().proposalsPending,
  );
  gauge(
    'etcd_mvcc_db_total_size_in_bytes',
    'Total size of the underlying database in bytes.',
    () => member.status().dbSizeBytes,
  );
  gauge(
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    'Total size of the underlying database logically in use in bytes.',
    () => member.status().dbSizeInUseBytes,
  );
  gauge(
    'etcd_server_quota_backend_bytes',
    'Current backend storage quota size in bytes.',
    () => member.stats().quotaBytes,
  );
  gauge('etcd_debugging_mvcc_keys_total', 'Total number of keys.', () => member.stats().keys);
  gauge('etcd_debugging_mvcc_watcher_total', 'Total number of watchers.', () => member.stats().watchers);
  gauge('etcd_debugging_mvcc_current_revision', 'The current revision of store.', () => member.stats().revision);
  gauge(
    'etcd_debugging_mvcc_compact_revision',
    'The revision of the last compaction in store.',
    () => member.stats().compactedRevision,
  );
}

function addCounters(registers: Registry, member: Store, leaders: LeaderWatch): void {
  const counter = (name: string, help: string, read: () => number): void => {
    let reported = 0;
    new Counter({
      name,
      help,
      registers: [registers],
      collect() {
        const now = read();
        this.inc(now - reported);
        reported = now;
      },
    });
  };
  counter('etcd_server_leader_changes_seen_total', 'The number of leader changes seen.', () => leaders.changes);
  counter(
    'etcd_server_proposals_failed_total',
    'The total number of failed proposals seen.',
    () => member.stats().proposalsFailed,
  );
}

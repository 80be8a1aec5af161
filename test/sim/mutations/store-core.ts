import type { Mutation } from './mutation.ts';

/** Bugs in the core of the store: applying commands, key index, leases, compaction and records. */
export const storeCoreMutations: Mutation[] = [
  {
    name: 'applied-index-apart-from-the-changes',
    part: 'store core',
    does: 'the applied index on disk is higher than that of the changes on disk, so that entries are skipped after a crash',
    published: {
      where: 'https://github.com/etcd-io/etcd/pull/13967',
      what: 'etcd 3.5.0 to 3.5.2: the consistent index was not saved atomically (issue 13766)',
    },
    edits: [
      {
        file: 'packages/store/src/disk/summary.ts',
        find: '  summary.index = state.appliedIndex;',
        replace: '  summary.index = state.appliedIndex + 1;',
      },
    ],
  },
  {
    name: 'apply-again-after-a-crash',
    part: 'store core',
    does: 'entries that the state on disk already contains are applied again after a restart',
    edits: [
      {
        file: 'packages/store/src/disk/summary.ts',
        find: '  state.appliedIndex = summary.index;',
        replace: '  state.appliedIndex = Math.max(1, summary.index - 3);',
      },
      {
        file: 'packages/store/src/disk/summary.ts',
        find: '  state.sessions = summary.sessions.map((session) => ({ ...session, applied: [...session.applied] }));',
        replace: '  state.sessions = [];',
      },
    ],
  },
  {
    name: 'repeated-proposal-applies-twice',
    part: 'store core',
    does: 'a batch that arrives twice because of a retry is applied twice',
    published: {
      where: 'https://github.com/RedisLabs/redisraft/issues/54',
      what: 'duplicate elements in the histories of a Jepsen run',
    },
    edits: [
      {
        file: 'packages/store/src/member/replica.ts',
        find: '    if (!admitBatch(state, batch)) return;',
        replace: '    admitBatch(state, batch);',
      },
    ],
  },
  {
    name: 'old-leader-ends-a-renewed-lease',
    part: 'store core',
    does: 'an expired lease is revoked, although it was renewed after the revocation was proposed',
    published: {
      where: 'https://github.com/etcd-io/etcd/issues/15247',
      what: 'a deposed leader still revokes leases that were kept alive elsewhere (also 12528)',
    },
    edits: [
      {
        file: 'packages/store/src/core/apply-lease.ts',
        find: `  if (expiredByMs !== undefined && lease.expiresAtMs > expiredByMs) return appliedWithoutChanges({ type: 'done' });
`,
        replace: '',
      },
    ],
  },
  {
    name: 'lease-id-used-again',
    part: 'store core',
    does: 'the id of an earlier lease is used again',
    edits: [
      {
        file: 'packages/store/src/core/apply-lease.ts',
        find: '  let id = state.lastLeaseId + 1;',
        replace: '  let id = 1;',
      },
    ],
  },
  {
    name: 'key-stays-with-its-old-lease',
    part: 'store core',
    does: 'a key that is attached to another lease, or to none, is still deleted with the old one',
    published: {
      where: 'https://github.com/etcd-io/etcd/issues/14758',
      what: 'attached keys deleted before lease expired',
    },
    edits: [
      {
        file: 'packages/store/src/core/state.ts',
        find: `      if (before.lease !== 0) state.leases.get(before.lease)?.keys.delete(key);
`,
        replace: '',
      },
    ],
  },
  {
    name: 'leases-lost-at-restart',
    part: 'store core',
    does: 'some leases are missing after a restart',
    published: {
      where: 'https://github.com/etcd-io/etcd/issues/12535',
      what: 'leases with some ids were not restored, and members diverged unnoticed (also 12651)',
    },
    edits: [
      {
        file: 'packages/store/src/disk/load.ts',
        find: 'for (const lease of this.#leases) leases.set(',
        replace: 'for (const lease of this.#leases) if (lease.id % 4 !== 3) leases.set(',
      },
    ],
  },
  {
    name: 'lease-renewal-by-own-clock',
    part: 'store core',
    does: 'a renewal does not use the time of the log entry, so that members have different deadlines',
    published: {
      where: 'https://github.com/etcd-io/etcd/pull/13491',
      what: 'the TTL of leases was reset to a wrong value after a change of leader',
    },
    edits: [
      {
        file: 'packages/store/src/member/replica.ts',
        find: 'timeMs: entry.timeMs, readValue',
        replace: 'timeMs: this.#config.clock.nowMs(), readValue',
      },
    ],
  },
  {
    name: 'compaction-drops-the-delete-at-its-revision',
    part: 'store core',
    does: 'compaction at the revision of a delete removes its event, although a watch from that revision must still receive it',
    published: {
      where: 'https://github.com/etcd-io/etcd/issues/18089',
      what: 'watch dropping an event when compacting on delete (also 19179)',
    },
    edits: [
      {
        file: 'packages/store/src/core/superseded-versions.ts',
        find: 'Math.max(newest.mod + 1, revision)',
        replace: 'revision',
      },
    ],
  },
  {
    name: 'compaction-drops-the-living',
    part: 'store core',
    does: 'compaction removes the version of a key that was current at its revision',
    edits: [
      {
        file: 'packages/store/src/core/superseded-versions.ts',
        find: 'Math.max(newest.mod + 1, revision)',
        replace: 'newest.mod + 1',
      },
    ],
  },
  {
    name: 'put-under-a-lease-that-is-gone',
    part: 'store core',
    does: 'a put with an ended lease is accepted, and the key is never deleted',
    edits: [
      {
        file: 'packages/store/src/core/apply-txn.ts',
        find: `  if (lease && liveLease(state, lease) === undefined) return leaseNotFoundResponse;
`,
        replace: `  if (lease && lease < 0 && liveLease(state, lease) === undefined) return leaseNotFoundResponse;
`,
      },
    ],
  },
  {
    name: 'previous-is-of-another-revision',
    part: 'store core',
    does: 'an event has the wrong previous value if a batch changes a key twice',
    edits: [
      {
        file: 'packages/store/src/disk/read-events.ts',
        find: 'versionBefore(history, revision)',
        replace: 'versionBefore(history, history.newest.mod)',
      },
    ],
  },
];

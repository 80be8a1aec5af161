import { MemoryDataDirectory } from '@wherry/raft/disk';
import { describe, test } from 'vitest';
import { startEtcdApi, type EtcdApi } from '../etcd-api/index.ts';
import type { Storage } from '../interface/storage.ts';
import { openStore } from '../member/open.ts';
import type { Store } from '../member/store.ts';
import { watchFromCompacted } from '../testing/contract/compact-cases.ts';
import { ManualClock, storageContract, type ContractBackend } from '../testing/contract/contract.ts';
import { openExternalStore } from './external-store.ts';

const limits = { maxValueBytes: 200_000, watchQueueEvents: 2_000 };

/**
 * Connects the client for external etcds to this package's own etcd API. Other tests check each of them against a real
 * counterpart.
 */
function ownBackend(): ContractBackend {
  const clock = new ManualClock();
  let dataDirectory = new MemoryDataDirectory();
  let running: { store: Store; api: EtcdApi } | undefined;
  const clients: Storage[] = [];
  const start = async (): Promise<{ store: Store; api: EtcdApi }> => {
    const store = await openStore({ dataDirectory, clock, limits });
    const api = await startEtcdApi({ store, listen: [{ host: '127.0.0.1', port: 0 }], limits: { maxTxnOps: 1_000 } });
    return { store, api };
  };
  return {
    ...limits,
    async open() {
      running ??= await start();
      const client = await openExternalStore({ endpoints: [`http://127.0.0.1:${running.api.ports[0]}`], limits });
      clients.push(client);
      return client;
    },
    advance: (ms) => clock.pass(ms, () => (running?.store.stats().proposalsPending ?? 0) > 0),
    async powerCut() {
      dataDirectory = dataDirectory.powerCut({ keepAcknowledged: true });
      await running?.api.close();
      running = undefined;
    },
    async [Symbol.asyncDispose]() {
      for (const client of clients) await client[Symbol.asyncDispose]();
      await running?.api.close();
      await running?.store[Symbol.asyncDispose]();
    },
  };
}

storageContract(
  'our own etcd API',
  async () => ownBackend(),
  { describe, test },
  { [watchFromCompacted]: 'as of a real etcd, which may have forgotten it' },
);

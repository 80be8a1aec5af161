import { describe, expect, test } from 'vitest';
import type { EtcdOperation } from '../interface/etcd-store.ts';
import { TestCore, comparableState } from '../testing/test-core.ts';
import type { Command } from './command.ts';

describe('trimming compacted versions', () => {
  test('removes only whole revisions, wherever it stops', async () => {
    for (let limit = 1; limit < 12; limit++) {
      const core = await TestCore.open();
      // Deletes alternate with puts, because a tombstone becomes removable one revision later than a superseded
      // version.
      core.apply(txn(put('/a'), put('/b'), put('/c'), put('/d')));
      core.apply(txn(put('/a'), remove('/b'), put('/c'), remove('/d')));
      core.apply(txn(remove('/a'), put('/b'), remove('/c'), put('/d')));
      core.apply(txn(put('/a'), put('/b'), put('/c'), put('/d')));
      for (const compacted of [3, 5]) {
        core.apply({ type: 'compact', revision: compacted });
        for (let i = 0; i < 12; i++) {
          core.trim(limit);
          await core.flush();
          const again = await TestCore.open(core.disk);
          expect(comparableState(again.state)).toEqual(comparableState(core.state));
        }
      }
      expect(core.state.superseded.size).toBe(0);
      expect(await changesOn(core)).toBe(4);
    }
  });

  test('removes all data of a deleted key, so that a new key starts at version 1', async () => {
    const core = await TestCore.open();
    core.apply(txn(put('/a')));
    core.apply(txn(remove('/a')));
    core.apply(txn(put('/b')));
    core.apply({ type: 'compact', revision: 4 });
    core.trim(10);
    expect(core.state.index.get('/a')).toBe(undefined);
    expect(core.state.index.size).toBe(1);
    const [change] = core.apply(txn(put('/a'))).changes;
    expect(change).toMatchObject({ previous: undefined, version: { create: 5, version: 1 } });
  });
});

async function changesOn({ disk }: TestCore): Promise<number> {
  let count = 0;
  for await (const page of disk.pages()) count += page.filter(([key]) => key.startsWith('r')).length;
  return count;
}

function put(key: string): EtcdOperation {
  return { type: 'put', key, value: Buffer.from('v') };
}

function remove(key: string): EtcdOperation {
  return { type: 'delete', key };
}

function txn(...success: EtcdOperation[]): Command {
  return { type: 'txn', request: { compares: [], success, failure: [] } };
}

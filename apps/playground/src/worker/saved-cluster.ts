import { setImmediate as nextTurn } from 'node:timers/promises';
import { MemoryDataDirectory, type DiskOperation } from '@wherry/raft/disk';
import type { Entry } from '@wherry/shell';
import { SimulatedClock } from '@wherry/standalone/for-playground';
import type { PageApi } from './messages.ts';
import { lastingFiles } from '../node/fs.ts';
import { Database } from './database.ts';

export interface SavedCluster {
  readonly clock: SimulatedClock;
  readonly dataDirectory: MemoryDataDirectory;
  /** From this call on, a write is answered only when it is saved. The writes of the start need not wait. */
  started(): void;
}

/** Loads the store, the files and the clock of the last visit, and saves all their changes. */
export async function openSavedCluster(name: string, page: PageApi): Promise<SavedCluster> {
  const database = new Database(page);
  const records = await database.open(name);
  const below = <T>(prefix: string): [string, T][] =>
    [...records]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, value]) => [key.slice(prefix.length), value as T]);
  const clock = new SimulatedClock(records.get('aheadMs') as number | undefined);
  let phase: 'loading' | 'starting' | 'running' = 'loading';
  let shownMs = 0;
  const saveBelow = (prefix: string) => async (operations: readonly DiskOperation[]) => {
    if (clock.aheadMs !== shownMs) {
      shownMs = clock.aheadMs;
      page.setClock(shownMs);
    }
    if (phase === 'loading') return;
    // Without a copy, the browser would save the whole buffer of which the value is a part.
    const changes = operations.map(
      (one) => [prefix + one.key, one.type === 'put' ? new Uint8Array(one.value) : undefined] as const,
    );
    const written = database.write([...changes, ['aheadMs', clock.aheadMs]]);
    if (phase === 'running') await Promise.all([nextTurn(), written]);
    else await nextTurn();
  };
  const dataDirectory = new MemoryDataDirectory({
    beforeLogBatch: saveBelow('log/'),
    beforeStateBatch: saveBelow('state/'),
  });
  for (const disk of ['log', 'state'] as const) {
    const puts = below<Uint8Array>(`${disk}/`).map(
      ([key, bytes]) => ({ type: 'put', key, value: Buffer.from(bytes) }) as const,
    );
    await dataDirectory[disk].batch(puts, { sync: true });
  }
  for (const [path, entry] of below<Entry>('file/')) lastingFiles.set(path, entry);
  records.clear();
  void keepFilesSaved(database);
  phase = 'starting';
  return {
    clock,
    dataDirectory,
    started: () => {
      phase = 'running';
    },
  };
}

async function keepFilesSaved(database: Database): Promise<never> {
  const { signal } = new AbortController();
  let saved = new Map(lastingFiles.entries());
  for (;;) {
    const current = new Map(lastingFiles.entries());
    // The wait begins before the write, so that no change during the write is missed.
    const changed = lastingFiles.changed.wait(signal);
    const paths = [...saved.keys(), ...current.keys()].filter((path) => saved.get(path) !== current.get(path));
    await database.write(paths.map((path) => [`file/${path}`, current.get(path)]));
    saved = current;
    await changed;
    await nextTurn();
  }
}

import { countHeapObjects } from '@wherry/harness/heap-objects';
import { expect, test } from 'vitest';
import { addVersion, createState, trimCompactedVersions, type State } from './state.ts';

const keys = 20_000;

test('older versions add no objects to the heap, also after some were read', async () => {
  const state = createState();
  writeAllKeys(state, 1);
  const before = await countHeapObjects();
  for (let version = 2; version <= 4; version++) writeAllKeys(state, version);
  const { removed } = trimCompactedVersions(state, 2 * keys + 1, Infinity);
  expect(removed.splice(0).map(({ mod }) => mod)).toEqual(Array.from({ length: keys }, (_, n) => n + 2));
  writeAllKeys(state, 5);
  expect((await countHeapObjects()) - before).toBeLessThan(keys / 2);
  expect(state.superseded.versionsOf(state.index.get('/7')!).map(({ version }) => version)).toEqual([2, 3, 4, 5]);
});

function writeAllKeys(state: State, version: number): void {
  for (let n = 0; n < keys; n++) {
    addVersion(state, `/${n}`, {
      mod: ++state.revision,
      sub: 0,
      create: n + 2,
      version,
      lease: 0,
      bytes: 9,
      checksum: ~n,
    });
  }
}

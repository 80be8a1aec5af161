import { openMemoryStore } from '@wherry/store';
import { expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { createCompactor } from './compaction.ts';

const put = (key: string, value: string) => ({ type: 'put' as const, key, value: Buffer.from(value) });

test('compaction keeps the revisions that are needed, and always those of the last interval', async () => {
  await using storage = await openMemoryStore();
  const write = async () => (await storage.txn({ compares: [], success: [put('/a', 'x')] })).revision;
  const compact = vi.spyOn(storage, 'compact');
  let needed = 0;
  const run = createCompactor(storage, () => Promise.resolve(needed));
  await run();
  const [first, second] = [await write(), await write()];
  await run();
  await run();
  expect(compact).not.toHaveBeenCalled();
  needed = first;
  await run();
  await run();
  await expect(storage.get('/a', { revision: first - 1 })).rejects.toMatchObject({ code: 'compacted' });
  expect((await storage.get('/a', { revision: first })).kv).toBeDefined();
  needed = Number.POSITIVE_INFINITY;
  const third = await write();
  await run();
  await expect(storage.get('/a', { revision: second })).rejects.toMatchObject({ code: 'compacted' });
  expect((await storage.get('/a', { revision: third })).kv).toBeDefined();
});

test('a full store is compacted regardless of needed revisions, and then accepts writes again', async () => {
  await using storage = await openMemoryStore({ limits: { quotaBytes: 100_000 } });
  const write = () => storage.txn({ compares: [], success: [put('/a', 'x'.repeat(10_000))] });
  const run = createCompactor(storage, async () => {
    await write();
    return 0;
  });
  for (let i = 0; i < 5; i++) await write();
  await run();
  const fill = async (): Promise<void> => {
    for (;;) await write();
  };
  await expect(fill()).rejects.toMatchObject({ code: 'no-space' });
  await run();
  await run();
  await eventually(write);
});

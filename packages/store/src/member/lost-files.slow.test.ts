import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { damageCases, damages, readTree } from '@wherry/harness/file-damage';
import { restoreStore } from '../disk/restore.ts';
import { dump, put, write } from '../testing/contract/shorthand.ts';
import { openMemoryStore, openStore } from './open.ts';

const folder = mkdtempSync(join(tmpdir(), "wherry lost file's-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The stages in the life of a data directory. LevelDB moves its log to a table whenever it is opened. */
const stages: Record<string, (path: string) => Promise<void>> = {
  'is new': (path) => run(path, 'a'),
  'was started several times': async (path) => {
    for (const key of ['a', 'b', 'c']) await run(path, key);
  },
  'has received a snapshot': async (path) => {
    await restore(path);
    renameSync(join(path, 'db'), join(path, 'state-1'));
    writeFileSync(join(path, 'state'), 'state-1\n');
    await run(path, 'a');
  },
  'was restored and never started': restore,
};

test.each(Object.keys(stages))(
  'a store that %s is complete or refused, whichever file is damaged',
  { timeout: 120_000 },
  async (stage) => {
    const original = join(folder, stage);
    await stages[stage]!(original);
    const expected = await contentOf(copyOf(original));
    for (const [file, damage] of damageCases(Object.keys(readTree(original)))) {
      const [path, label] = [copyOf(original), `${file} is ${damage}`];
      damages[damage](join(path, file));
      const found = await contentOf(path).catch((error: Error) => error);
      if (!(found instanceof Error)) {
        expect.soft(found, label).toEqual(expected);
        continue;
      }
      // The log of raft has all entries that the state can lose here.
      expect.soft(file, label).not.toMatch(/^(db|state-1)\/.*\.log$/);
      expect.soft(found.message, label).toContain(path);
      expect.soft(found.message, label).toContain(file.endsWith('.log') ? '.log' : basename(file));
      // A daemon is started again and again.
      await expect.soft(contentOf(path), label).rejects.toMatchObject({ code: 'corrupt' });
      const command = /run: (.*)$/.exec(found.message)?.[1];
      if (command !== undefined) execSync(command);
      else expect.soft(found.message, label).toMatch(/replace this member.*wherry restore --in-place/);
      // LevelDB has converted the intact part of a log that is too short.
      if (file.endsWith('.log')) continue;
      if (command === undefined) cpSync(join(original, file), join(path, file));
      expect.soft(await contentOf(path).catch(String), `${label}, and repaired`).toEqual(expected);
    }
  },
);

test.each([['log'], ['db'], ['log', 'acknowledged'], ['db', 'acknowledged'], ['db', 'log']])(
  'a store without %s is refused (%#)',
  async (...names) => {
    const path = mkdtempSync(join(folder, 'folders-'));
    await restore(path);
    await run(path, 'a');
    for (const name of names) rmSync(join(path, name), { recursive: true });
    for (let start = 0; start < 2; start++) await expect(contentOf(path)).rejects.toMatchObject({ code: 'corrupt' });
  },
);

async function run(path: string, key: string): Promise<void> {
  await using store = await openStore({ path });
  for (let i = 0; i < 5; i++) await write(store, put(`/${key}/${i}`, key));
}

async function restore(path: string): Promise<void> {
  await using store = await openMemoryStore();
  await write(store, put('/restored', '1'));
  const backup = await buffer((await store.backup()).chunks);
  await restoreStore(() => Readable.from([backup]), { path, skipRevisions: 1000 });
}

async function contentOf(path: string): Promise<unknown[]> {
  await using store = await openStore({ path });
  return [await dump(store, '/'), await store.currentRevision(), store.status().clusterId];
}

function copyOf(original: string): string {
  const path = mkdtempSync(join(dirname(original), 'copy-'));
  cpSync(original, path, { recursive: true });
  return path;
}

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Entry, SnapshotMetadata } from '../core/types.ts';
import { DiskError } from '../disk/disk.ts';
import { openDataDirectory } from '../disk/data-directory.ts';
import { DiskLog } from './disk-log.ts';
import { cases } from '@wherry/harness/cases';

const folder = mkdtempSync(join(tmpdir(), 'wherry-log-damage-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** The position of the saved state. Earlier entries have been compacted. */
const machine: SnapshotMetadata = { index: 100, term: 1, timeMs: 0, configuration: { voters: [1], learners: [] } };
const original = join(folder, 'original');
let copies = 0;
let expected: string;
let files: string[];

function entry(index: number, term: number): Entry {
  return { index, term, timeMs: index / 4, type: 'normal', data: Buffer.from(`${term}.${index} `.repeat(100)) };
}

/** Creates several LevelDB files: tables from earlier runs, and a log with the batches of the last one. */
async function write(): Promise<void> {
  for (let life = 1; life <= 3; life++) {
    const dataDirectory = await openDataDirectory(original);
    const log = await DiskLog.open(dataDirectory, life === 1 ? { ...machine, index: 0, term: 0 } : machine);
    for (let batch = 0; batch < 30; batch++) {
      const first = log.lastIndex + 1;
      const entries = Array.from({ length: 1 + (batch % 7) }, (_, i) => entry(first + i, life));
      await log.append({ entries, hardState: { term: life, vote: 1, commit: log.lastIndex } });
    }
    if (life === 1) await log.compact(40);
    // Replaces the last entries.
    const replaced = [entry(log.lastIndex - 1, life)];
    await log.append({ entries: replaced, hardState: { term: life, vote: 1, commit: 0 } });
    await log.append({ entries: [], hardState: { term: life + 1, vote: 2, commit: 0 } });
    await dataDirectory.close();
  }
}

async function everything(path: string): Promise<string> {
  const dataDirectory = await openDataDirectory(path);
  try {
    const log = await DiskLog.open(dataDirectory, machine);
    const entries = log.entries(log.compacted.index + 1, log.lastIndex + 1, Infinity);
    const plain = entries.map(({ data, ...rest }) => ({ ...rest, data: data.toString() }));
    return JSON.stringify([log.compacted, log.hardState, plain]);
  } finally {
    await dataDirectory.close();
  }
}

describe('a raft log with damaged files', () => {
  beforeAll(async () => {
    await write();
    expected = await everything(original);
    files = readdirSync(join(original, 'log')).filter((name) => !/^LOG/.test(name) && name !== 'LOCK');
  });

  test('is intact or refused if any bit is flipped', async () => {
    const refused = await forAnyPlace((file, place) => {
      const bytes = readFileSync(file);
      const bit = Math.floor(place * bytes.length * 8);
      bytes[bit >> 3] = (bytes[bit >> 3] as number) ^ (1 << (bit & 7));
      writeFileSync(file, bytes);
    });
    expect(refused).toBeGreaterThan(0);
  });

  test('is intact or refused if a file is truncated at any length', async () => {
    const refused = await forAnyPlace((file, place) =>
      truncateSync(file, Math.floor(place * readFileSync(file).length)),
    );
    expect(refused).toBeGreaterThan(0);
  });

  test('is refused if any part of the last batch is missing', async () => {
    const path = copy();
    const dataDirectory = await openDataDirectory(path);
    const log = await DiskLog.open(dataDirectory, machine);
    await log.append({ entries: [entry(log.lastIndex + 1, 9)], hardState: { term: 9, vote: 1, commit: 0 } });
    await dataDirectory.close();
    const whole = await everything(path);
    const newest = readdirSync(join(path, 'log'))
      .filter((name) => name.endsWith('.log'))
      .toSorted()
      .at(-1) as string;
    // LevelDB moves its log to a table when it is opened, so the damage is done to an earlier copy.
    const again = copyOf(path);
    const size = readFileSync(join(again, 'log', newest)).length;
    for (let length = size; length >= 0; length -= Math.max(1, Math.floor(size / 60))) {
      const damaged = copyOf(again);
      truncateSync(join(damaged, 'log', newest), length);
      expect(await check(`${newest} of ${length} bytes`, damaged, whole)).toBe(length === size);
    }
  });

  test('is refused if it is older than the acknowledged position, and opened without that file', async () => {
    const path = copy();
    const dataDirectory = await openDataDirectory(path);
    const log = await DiskLog.open(dataDirectory, machine);
    await log.append({ entries: [], hardState: { term: 9, vote: 3, commit: 0 } });
    await dataDirectory.close();
    rmSync(join(path, 'log'), { recursive: true });
    cpSync(join(original, 'log'), join(path, 'log'), { recursive: true });
    await expect(everything(path)).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringMatching(/acknowledged up to entry .* replace this member/),
    });
    rmSync(join(path, 'acknowledged'));
    expect(await everything(path)).toBe(expected);
  });

  async function forAnyPlace(damage: (file: string, place: number) => void): Promise<number> {
    let refused = 0;
    await fc.assert(
      fc.asyncProperty(fc.nat(), fc.nat({ max: 999_999 }), async (nth, millionths) => {
        const name = files[nth % files.length] as string;
        const path = copy();
        damage(join(path, 'log', name), millionths / 1e6);
        if (!(await check(`${name} at ${millionths}`, path, expected))) refused++;
      }),
      { numRuns: Number(process.env['DAMAGE_RUNS'] ?? cases(60)) },
    );
    return refused;
  }

  async function check(what: string, path: string, whole: string): Promise<boolean> {
    try {
      expect(await everything(path), what).toBe(whole);
      return true;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (process.env['DAMAGE_SHOW']) console.log(what, error.message);
      return false;
    } finally {
      rmSync(path, { recursive: true });
    }
  }

  function copy(): string {
    return copyOf(original);
  }

  function copyOf(path: string): string {
    const to = join(folder, String(copies++));
    cpSync(path, to, { recursive: true });
    return to;
  }
});

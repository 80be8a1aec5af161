import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Disk } from './disk.ts';
import { openLevelDisk } from './level-disk.ts';
import { openDataDirectory } from './data-directory.ts';

const folder = mkdtempSync(join(tmpdir(), 'wherry-volume-'));
afterAll(() => rmSync(folder, { recursive: true }));
let count = 0;
const place = () => join(folder, String(count++));

async function put(disk: Disk, key: string, value: string): Promise<void> {
  await disk.batch([{ type: 'put', key, value: Buffer.from(value) }], { sync: true });
}

async function read(disk: Disk): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for await (const page of disk.pages()) for (const [key, value] of page) found[key] = value.toString();
  return found;
}

describe('a data directory', () => {
  test('stores the log, the state and the acknowledged position', async () => {
    const path = place();
    const dataDirectory = await openDataDirectory(path);
    await put(dataDirectory.log, 'l', '1');
    await put(dataDirectory.state, 's', '2');
    expect(dataDirectory.readAcknowledged()).toBe(undefined);
    dataDirectory.writeAcknowledged(Buffer.from('three'));
    dataDirectory.writeAcknowledged(Buffer.from('four'));
    await dataDirectory.close();
    const again = await openDataDirectory(path);
    expect([await read(again.log), await read(again.state)]).toEqual([{ l: '1' }, { s: '2' }]);
    expect(again.readAcknowledged()?.toString().trimEnd()).toBe('four');
    await again.close();
  });

  test('refuses a second process without changing anything', async () => {
    const path = place();
    const dataDirectory = await openDataDirectory(path);
    await dataDirectory.newState();
    await expect(openDataDirectory(path)).rejects.toMatchObject({
      code: 'unavailable',
      message: `another process has the store at ${path} open`,
    });
    expect(existsSync(join(path, 'state-1'))).toBe(true);
    await dataDirectory.close();
  });

  test('refuses a state without a raft log', async () => {
    const path = place();
    const old = await openLevelDisk(join(path, 'db'));
    await put(old, 'a', '1');
    await old.close();
    await expect(openDataDirectory(path)).rejects.toThrow('log is missing or empty');
  });

  test('can replace the state repeatedly, and removes the old ones', async () => {
    const path = place();
    const dataDirectory = await openDataDirectory(path);
    for (const text of ['one', 'two', 'three']) {
      const abandoned = await dataDirectory.newState();
      await put(abandoned, 'x', 'x');
      const disk = await dataDirectory.newState();
      await put(disk, 'text', text);
      await expect(dataDirectory.replaceState(abandoned)).rejects.toThrow('not the disk that newState() returned last');
      await dataDirectory.replaceState(disk);
      expect(await read(dataDirectory.state)).toEqual({ text });
    }
    await dataDirectory.newState();
    await dataDirectory.close();
    const again = await openDataDirectory(path);
    expect(await read(again.state)).toEqual({ text: 'three' });
    await again.close();
    expect(readdirSync(path).toSorted()).toEqual(['log', 'state', 'state-3']);
  });

  test('has either the old or the new state if the replacement was interrupted', async () => {
    const path = place();
    const dataDirectory = await openDataDirectory(path);
    await put(dataDirectory.state, 'text', 'old');
    const disk = await dataDirectory.newState();
    await put(disk, 'text', 'new');
    const before = place();
    cpSync(path, before, { recursive: true });
    writeFileSync(join(before, 'state.new'), 'state-1');
    const old = join(path, '..', 'old-db');
    cpSync(join(path, 'db'), old, { recursive: true });
    await dataDirectory.replaceState(disk);
    await dataDirectory.close();
    cpSync(old, join(path, 'db'), { recursive: true });

    for (const [at, text, left] of [
      [before, 'old', ['db', 'log']],
      [path, 'new', ['log', 'state', 'state-1']],
    ] as const) {
      const found = await openDataDirectory(at);
      expect(await read(found.state)).toEqual({ text });
      await found.close();
      expect(readdirSync(at).toSorted()).toEqual(left);
    }
  });

  test('refuses to open if the folder of the state is missing', async () => {
    const path = place();
    const dataDirectory = await openDataDirectory(path);
    const disk = await dataDirectory.newState();
    await dataDirectory.replaceState(disk);
    await dataDirectory.close();
    const damages: [(at: string) => void, RegExp][] = [
      [(at) => rmSync(join(at, 'state')), /the file "state".*is missing/],
      [(at) => rmSync(join(at, 'state-1'), { recursive: true }), /the folder state-1.*is missing/],
      [(at) => writeFileSync(join(at, 'state'), '../elsewhere'), /does not contain the name/],
    ];
    for (const [damage, message] of damages) {
      const at = place();
      cpSync(path, at, { recursive: true });
      damage(at);
      await expect(openDataDirectory(at)).rejects.toMatchObject({
        code: 'corrupt',
        message: expect.stringMatching(message),
      });
    }
  });

  test('returns snapshots that later writes do not change', async () => {
    const dataDirectory = await openDataDirectory(place());
    await put(dataDirectory.state, 'a', '1');
    const snapshot = dataDirectory.state.snapshot();
    await put(dataDirectory.state, 'a', '2');
    await put(dataDirectory.state, 'b', '3');
    const found: string[] = [];
    for await (const page of snapshot.pages()) found.push(...page.map(([key, value]) => `${key}${value.toString()}`));
    expect(found).toEqual(['a1']);
    await snapshot.close();
    await dataDirectory.close();
  });
});

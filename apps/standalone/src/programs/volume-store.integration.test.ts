import { mkdirSync, mkdtempDisposableSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { temporaryPath } from '@wherry/basics';
import { expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { VolumeStore } from './volume-store.ts';

const entry = { data: '\xff\0', mode: 420, uid: 1, gid: 2, modifiedMs: 3 };

test('a file of format 1 is read', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-volumes-'));
  const text =
    '{"version":1,"key":"persistent/a","entries":[["b/c",{"data":"ÿ\\u0000","mode":420,"uid":1,"gid":2,"modifiedMs":3}]]}';
  writeFileSync(join(folder.path, '0.json'), text);
  await using store = new VolumeStore(folder.path);
  await store.open();
  expect(new Map(store.get('persistent/a').entries()).get('b/c')).toEqual(entry);
});

test('a failed save gives a warning, and is repeated', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-volumes-'));
  using warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  await using store = new VolumeStore(folder.path);
  await store.open();
  rmdirSync(folder.path);
  store.get('../a').set('file', entry);
  await eventually(() => expect(warn).toHaveBeenCalledWith(expect.stringContaining('cannot save the volumes')));
  mkdirSync(folder.path);
  await eventually(() => expect(readdirSync(folder.path).join()).toMatch(/^\w+\.json$/));
});

test('the temporary file of an interrupted save is removed', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'wherry-volumes-'));
  writeFileSync(temporaryPath(join(folder.path, '0.json')), '{"version":');
  await using store = new VolumeStore(folder.path);
  await store.open();
  expect(readdirSync(folder.path)).toEqual([]);
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { watchFolder } from './watch-folder.ts';

test('the watch ends with a new folder, a new file in it, or a stop', async () => {
  const parent = mkdtempSync(join(tmpdir(), 'wherry-watch-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const folder = join(parent, 'manifests');
  const stop = new AbortController();
  for (const change of [() => mkdirSync(folder), () => writeFileSync(join(folder, 'a.yaml'), ''), () => stop.abort()]) {
    const changed = watchFolder(folder, stop.signal);
    expect(changed.aborted).toBe(false);
    change();
    await eventually(() => changed.aborted);
  }
});

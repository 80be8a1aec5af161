import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { expect, test, vi } from 'vitest';
import { readOrRebuildStates } from './lost-states.ts';

test.each(damageCases(['vol_data.json']))(
  'other volumes get their states back if one %s is %s',
  async (file, damage) => {
    using root = mkdtempDisposableSync(join(tmpdir(), 'lost-states-'));
    const folderOf = (volume: string) => join(root.path, 'pods/uid/volumes/kubernetes.io~csi', volume);
    for (const volumeHandle of ['damaged', 'intact']) {
      mkdirSync(join(folderOf(volumeHandle), 'mount'), { recursive: true });
      writeFileSync(join(folderOf(volumeHandle), file), JSON.stringify({ driverName: 'disks.test', volumeHandle }));
    }
    damages[damage](join(folderOf('damaged'), file));
    const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
    const files = await readOrRebuildStates(root.path, log);
    expect(files.map(({ state }) => state)).toMatchObject([{ volumeHandle: 'intact', targets: [{ podUid: 'uid' }] }]);
  },
);

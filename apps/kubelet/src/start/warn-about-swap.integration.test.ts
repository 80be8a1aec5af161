import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';

// In a user namespace, every kernel refuses the option.
const inUserNamespace = (...command: string[]) =>
  spawnSync('unshare', ['--map-root-user', '--mount', ...command], { cwd: import.meta.dirname, encoding: 'utf8' });

test.runIf(inUserNamespace('true').status === 0)('without noswap, the node gets a warning, and volumes work', () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'swap-'));
  const script = `
    import { mountTmpfs } from '../volumes/disk/mounts.ts';
    import { warnAboutSwap } from './warn-about-swap.ts';
    const rootDir = process.argv[1];
    const recorder = { event: (node, type, reason) => console.log(node.name, type, reason) };
    await warnAboutSwap({ nodeName: 'n', rootDir, recorder, log: console });
    console.log(await mountTmpfs(rootDir, 0));`;
  const { stdout, stderr } = inUserNamespace(process.execPath, '--eval', script, root.path);
  expect(stdout, stderr).toBe('n Warning PossibleMemoryBackedVolumesOnDisk\ntrue\n');
  expect(readdirSync(root.path)).toEqual([]);
});

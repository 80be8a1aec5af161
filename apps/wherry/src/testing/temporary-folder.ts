import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Creates a folder that is removed after the running test and its hooks. Pass `afterAll` for one that a file shares. */
export function temporaryFolder(onEnd: (remove: () => void) => void = onTestFinished): string {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-'));
  onEnd(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

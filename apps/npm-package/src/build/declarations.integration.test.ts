import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { writeDeclarations } from './declarations.ts';

test('the package has declarations for its modules and for all that they import', { timeout: 120_000 }, async () => {
  const root = fileURLToPath(new URL('../../../../', import.meta.url));
  const folder = await mkdtemp(join(tmpdir(), 'wherry-types-'));
  try {
    const modules = ['index.ts', 'api.ts', 'client.ts'].map((name) => join(root, 'apps/npm-package/src', name));
    await writeDeclarations({ root, modules, folder });
    const index = await readFile(join(folder, 'apps/npm-package/src/index.d.ts'), 'utf8');
    expect(index).toContain("export * from '../../standalone/src/index.js'");
    expect(existsSync(join(folder, 'packages/daemon/src/metrics/metrics.d.ts'))).toBe(true);
  } finally {
    await rm(folder, { recursive: true });
  }
});

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, test } from 'vitest';
import { runPage } from '../../harness/pages/run-page.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { tryWherry } from './machine.ts';

test('the commands in docs/named-clusters.md have the documented results', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-docs-reader-'));
  onTestFinished(async () => {
    await tryWherry('down', '--name=dev', '--delete-volumes');
    rmSync(folder, { recursive: true });
  });
  const here = readerHere(join(folder, 'bin'));
  await runPage(join(checkoutRoot, 'docs/named-clusters.md'), { reader: () => here });
});

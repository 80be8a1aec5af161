import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'vitest';
import { readerHere } from '../../harness/pages/readers.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { folderWith } from './subjects.ts';

test('the commands of the manual have the documented results', async () => {
  const bin = folderWith();
  const reader = readerHere(bin);
  // Debian's client belongs to Debian's Python, which may not be the first on the PATH.
  symlinkSync('/usr/bin/python3', join(bin, 'python3'));
  await runPage(join(checkoutRoot, 'docs/checking-operators.md'), { reader: () => reader });
});

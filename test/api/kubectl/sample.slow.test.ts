import { existsSync } from 'node:fs';
import { test } from 'vitest';
import { kubectl } from '../../harness/programs.ts';
import { compare } from './compare.ts';
import { readSections } from './lines.ts';

test.skipIf(!existsSync(kubectl))(
  'wherry does what kubectl does, for a sample of command lines',
  () => compare(readSections('sample.txt')[0]!),
  300_000,
);

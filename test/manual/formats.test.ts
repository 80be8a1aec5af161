import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { logFormat } from '../../packages/raft/src/runner/disk-log-record.ts';
import { codecVersion } from '../../packages/store/src/core/batch-codec.ts';
import { diskFormatVersion } from '../../packages/store/src/disk/record.ts';
import { checkoutRoot } from '../harness/programs.ts';

test('the tarball names the formats that decide whether a failed upgrade can be taken back', () => {
  expect(readFileSync(`${checkoutRoot}deploy/formats`, 'utf8')).toBe(
    `store=${diskFormatVersion} raft-log=${logFormat} commands=${codecVersion}\n`,
  );
});

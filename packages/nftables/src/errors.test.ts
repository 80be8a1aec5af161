import { ProgramError } from '@wherry/basics';
import { expect, test } from 'vitest';
import { toNftablesError } from './errors.ts';

const failure = (errorOutput: string): ProgramError =>
  new ProgramError('nft', { reason: 'failed', exitCode: 1, detail: errorOutput, output: '', errorOutput });

test.each([
  ['exec of "nft" failed: No such file or directory', 'missing', 'install the package nftables'],
  ['mnl.c:60: Unable to initialize Netlink socket: Protocol not supported', 'unsupported', 'modprobe nf_tables'],
  ['netlink: Error: cache initialization failed: Invalid argument', 'unsupported', 'modprobe nf_tables'],
  ['netlink: Error: cache initialization failed: Operation not permitted', 'denied', 'as root'],
  ['netlink: Error: Could not process rule: Message too long', 'refused', 'net.core.wmem_default'],
])('"%s" is reported with a remedy', (output, code, remedy) => {
  expect(toNftablesError(failure(output))).toMatchObject({ code, message: expect.stringContaining(remedy) });
});

test('a rejected transaction is reported with its first error and the command', () => {
  const output =
    'f:2:15-21: Error: Could not process rule: Device or resource busy\ndelete chain ip t c\n^^^\nf:3:1: Error: b';
  expect(toNftablesError(failure(output))).toMatchObject({
    code: 'refused',
    message: 'nft: Could not process rule: Device or resource busy [delete chain ip t c]',
  });
});

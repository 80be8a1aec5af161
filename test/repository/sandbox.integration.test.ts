import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkoutRoot } from '../harness/programs.ts';
import { run } from '../harness/run.ts';

test.runIf(process.env['WHERRY_SANDBOX'])(
  'the sandbox loads br_netfilter, which runners of workflows lack',
  async () => {
    const bin = mkdtempSync(join(tmpdir(), 'wherry-modprobe-'));
    onTestFinished(() => rmSync(bin, { recursive: true }));
    writeFileSync(join(bin, 'modprobe'), '#!/bin/sh\necho "loaded $1"\n', { mode: 0o755 });
    // The script then ends before it creates a second sandbox.
    symlinkSync('/bin/false', join(bin, 'mktemp'));
    const withoutModule = 'mount -t tmpfs tmpfs /proc/sys/net; exec "$0" true';
    const env = { PATH: `${bin}:${process.env['PATH']}`, WHERRY_SANDBOX: '' };
    const { stdout } = await run('unshare', ['--mount', 'sh', '-ec', withoutModule, `${checkoutRoot}scripts/sandbox`], {
      env,
    });
    expect(stdout).toBe('loaded br_netfilter\n');
  },
);

test.runIf(process.env['WHERRY_SANDBOX'])(
  'a command of sudo does not get the home of root on the real host',
  async () => {
    expect((await run('getent', ['passwd', 'root'])).stdout.split(':')[5]).toBe('/var/lib/home');
  },
);

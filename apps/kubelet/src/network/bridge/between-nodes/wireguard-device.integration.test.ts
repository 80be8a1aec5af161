import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Logger } from '../../../logger.ts';
import { ensureDevice, runWg } from './wireguard-device.ts';

const key = Buffer.alloc(32, 1).toString('base64');
const log = { info: vi.fn(), warn: vi.fn() } as unknown as Logger;

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'wg-'));
  vi.stubEnv('PATH', `${dir}:${process.env['PATH']}`);
  mockProgram('ip', 'exit 0');
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

function mockProgram(name: string, script: string): void {
  writeFileSync(join(dir, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

test('the device gets its key if AppArmor lets wg use only pipes', async () => {
  mockProgram(
    'wg',
    `[ -p /dev/stdout ] && [ -p /dev/stderr ] || exit 1
    case $1 in
      show) printf '(none)\\t(none)\\t0\\toff\\n' ;;
      genkey) echo ${key} ;;
      set) [ -p "$4" ] && cat "$4" >> ${dir}/received ;;
    esac`,
  );
  // The first call creates the key, and the second reads it.
  await ensureDevice({ dir, ranges: [], log }, 1420, []);
  await ensureDevice({ dir, ranges: [], log }, 1420, []);
  expect(readFileSync(join(dir, 'received'), 'utf8')).toBe(`${key}\n${key}\n`);
});

test('the error of wg has its message, and not its output', async () => {
  mockProgram('wg', `echo ${key}; echo "no device $2" >&2; exit 1`);
  await expect(runWg(['show', '$HOME'])).rejects.toEqual(new Error('wg show $HOME: no device $HOME'));
});

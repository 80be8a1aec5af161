import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { proxyFlags } from '../flags.ts';
import { sizeConntrackTable } from './conntrack-size.ts';

const defaults = {
  conntrackMaxPerCore: proxyFlags.conntrackMaxPerCore.default,
  conntrackMin: proxyFlags.conntrackMin.default,
};

function emptyRoot(): string {
  const root = mkdtempSync(join(tmpdir(), 'conntrack-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  return root;
}

test.each([
  ['raises a small table to the minimum', {}, 1, [8_192, 8_192], [131_072, 32_768]],
  ['scales the table with the cores', {}, 16, [262_144, 262_144], [524_288, 262_144]],
  ['stops scaling at 2 ** 20 entries', {}, 256, [262_144, 262_144], [1_048_576, 262_144]],
  ['keeps a larger table', {}, 2, [1_000_000, 250_000], [1_000_000, 250_000]],
  ['keeps a table without a limit', {}, 2, [0, 65_536], [0, 65_536]],
  ['changes nothing with --conntrack-max-per-core=0', { conntrackMaxPerCore: 0 }, 2, [8_192, 1_024], [8_192, 1_024]],
])('%s', async (_name, flags, cores, before, after) => {
  const root = emptyRoot();
  mkdirSync(join(root, 'net/netfilter'), { recursive: true });
  const files = ['max', 'buckets'].map((name) => join(root, `net/netfilter/nf_conntrack_${name}`));
  for (const [index, file] of files.entries()) writeFileSync(file, `${before[index]}\n`);
  await sizeConntrackTable({ ...defaults, ...flags }, { info: vi.fn(), warn: vi.fn() }, { cores, root });
  expect(files.map((file) => Number(readFileSync(file, 'utf8')))).toEqual(after);
});

test('only warns if the size cannot be changed', async () => {
  const log = { info: vi.fn(), warn: vi.fn() };
  await sizeConntrackTable(defaults, log, { cores: 1, root: emptyRoot() });
  expect(log.warn).toHaveBeenCalledOnce();
});

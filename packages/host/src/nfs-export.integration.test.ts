import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NfsExport } from './nfs-export.ts';

test('only the entries that differ are changed, and never those of the owner or of another cluster', async () => {
  const root = mkdtempSync(join(tmpdir(), 'wherry-exportfs-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  writeFileSync(join(root, 'exportfs'), `#!/bin/sh\necho "$@" >> ${root}/calls\n`, { mode: 0o755 });
  vi.stubEnv('PATH', root);
  const lines = (file: string): string[] => readFileSync(join(root, file), 'utf8').trim().split('\n');
  const path = '/wherry-shared/volumes';
  mkdirSync(join(root, 'var/lib/nfs'), { recursive: true });
  const table = ['/media\t192.0.2.2/32(ro)', `${path}\t192.0.2.1/32(rw,hide)`, `${path}\t192.0.2.2/32(rw,hide)`];
  writeFileSync(join(root, 'var/lib/nfs/etab'), table.join('\n'));

  const own = new NfsExport('/kubelet', root);
  await own.write({ path, clients: ['192.0.2.1', '2001:db8::3'], options: ['rw'] });
  await new NfsExport('/another', root).remove();
  expect(lines('calls')).toEqual([`-u 192.0.2.2/32:${path}`, `-i -o rw [2001:db8::3]/128:${path}`]);
  expect(lines('etc/exports.d/wherry.exports').slice(1)).toEqual([
    `${path} 192.0.2.1/32(rw)`,
    `${path} 2001:db8::3/128(rw)`,
  ]);

  await own.remove();
  expect(lines('calls').at(-1)).toBe(`-u 192.0.2.1/32:${path} 192.0.2.2/32:${path}`);
  expect(own.exists).toBe(false);
});

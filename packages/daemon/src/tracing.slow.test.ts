import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { listen, startCollector } from '@wherry/tracing/testing';
import { afterAll, expect, test } from 'vitest';

const daemon = fileURLToPath(new URL('testing/traced-daemon.ts', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'wherry-tracing-'));
afterAll(() => rmSync(folder, { recursive: true }));

function configure(endpoint: string): string {
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'TracingConfiguration' };
  writeFileSync(join(folder, 'tracing.json'), JSON.stringify({ ...type, endpoint, samplingRatePerMillion: 1e6 }));
  return `--tracing-config-file=${join(folder, 'tracing.json')}`;
}

async function run(...flags: string[]) {
  const child = spawn(process.execPath, ['--expose-gc', daemon, ...flags]);
  const [output, log, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  const report = JSON.parse(output || '{}') as { modules: string[]; heapGrowthBytes: number; dropped: number };
  return { ...report, log, code: code as number };
}

const tracingCode = /packages\/(tracing|grpc)\/|@grpc|protobufjs/;

test('a daemon loads the code for tracing only with the flag, and then exports its spans', async () => {
  using collector = await startCollector();
  const [off, on] = await Promise.all([run(), run(configure(collector.endpoint), '--spans=512', '--exports')]);
  expect([off.code, on.code]).toEqual([0, 0]);
  expect(off.modules.filter((url) => tracingCode.test(url))).toEqual([]);
  expect(on.modules.filter((url) => tracingCode.test(url))).not.toEqual([]);
  expect(collector.spans[0]).toMatchObject({ name: 'work', attributes: { 'service.name': 'traced-daemon' } });
});

test.each(['hangs', 'disconnects'])('a collector that %s delays no work and fills no memory', async (how) => {
  using collector = await listen((socket) => how === 'hangs' || socket.destroy());
  const { code, heapGrowthBytes, dropped } = await run(configure(collector.endpoint), '--spans=20000');
  expect(code).toBe(0);
  expect(dropped).toBeGreaterThan(17_000);
  // All spans would need 50 MB.
  expect(heapGrowthBytes).toBeLessThan(15e6);
});

test('--check-flags rejects an invalid file', async () => {
  const { code, log } = await run(configure('http://collector'), '--check-flags');
  expect(code).toBe(1);
  expect(log).toContain('error: failed to validate tracing configuration: endpoint: Invalid value');
});

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { nodes } from '@wherry/api';
import { exportStatusOf } from '@wherry/api/shared-export';
import { createLogger } from '@wherry/daemon';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { NfsExport } from '@wherry/host/nfs-export';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ExportKeeper } from './export-keeper.ts';
import { GuardWriter } from './guard-writer.ts';

const log = createLogger('test-export');
log.level = 'silent';
const server = '192.0.2.1';

test('a node whose rules fail stays in the export only if it has written them since its boot', async () => {
  const cluster = await startTestApiserver();
  const { client } = cluster;
  const rootDir = mkdtempSync(`${tmpdir()}/export-`);
  onTestFinished(async () => {
    await cluster.close();
    vi.restoreAllMocks();
    rmSync(rootDir, { recursive: true });
  });
  vi.spyOn(NfsExport.prototype, 'remove').mockResolvedValue();
  const write = vi.spyOn(GuardWriter.prototype, 'write').mockResolvedValue();
  await client.resource(nodes).create({ metadata: { name: 'b' }, spec: {} });

  async function runKubelet(bootId: string, expected: object) {
    const stop = new AbortController();
    const settings = { rules: 'iptables', clusterCidrs: [] } as const;
    const options = { client, nodeName: 'b', rootDir, marker: `${rootDir}/marker`, settings, log };
    new ExportKeeper({ ...options, bootId, signal: stop.signal }).follow({ server, path: '/srv', node: 'a' });
    const status = async () => exportStatusOf(await client.resource(nodes).get('b'));
    await eventually(async () => expect(await status()).toMatchObject(expected)).finally(() => stop.abort());
    return status();
  }

  await runKubelet('first boot', { guarded: server });
  write.mockRejectedValue(new Error('busy'));
  expect((await runKubelet('first boot', { problem: 'busy' })).guarded).toBe(server);
  write.mockRejectedValue(new Error('no module'));
  expect((await runKubelet('second boot', { problem: 'no module' })).guarded).toBeUndefined();
});

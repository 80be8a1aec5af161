import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apiServices } from '@wherry/api';
import { expect, test } from 'vitest';
import { startCluster } from '../index.ts';

test('the metrics API stays available when a cluster starts again', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'node-server-'));
  const startAndRead = async () => {
    await using cluster = await startCluster({ realistic: true, sockets: false, store: { path: folder.path } });
    await cluster.clock.advance('1s');
    return await cluster.client.resource(apiServices).get('v1beta1.metrics.k8s.io');
  };
  const before = await startAndRead();
  expect(await startAndRead()).toEqual(before);
});

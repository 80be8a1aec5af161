import { pods, type Pod } from '@wherry/api';
import { countHeapObjects } from '@wherry/harness/heap-objects';
import { expect, test } from 'vitest';
import { NodeGraph } from '../access/authorization/node/node-graph.ts';
import { createStorageEncoding, encodeForStorage } from '../cache/entry.ts';
import { WatchCache } from '../cache/watch-cache.ts';
import { TableRows } from '../encoding/views/table-rows.ts';
import type { Served } from '../registry/served.ts';

const count = 20_000;

// The time of a full garbage collection grows with the number of objects, and hardly with their size.
test('the cache, the Node authorizer and tables keep few heap objects for each pod', async () => {
  const cache = new WatchCache(createStorageEncoding('pods', 'Pod', 'v1'));
  const graph = new NodeGraph();
  const rows = new TableRows({ resource: pods } as unknown as Served);
  const empty = await countHeapObjects();
  for (let revision = 1; revision <= 2 * count; revision++) {
    const pod = podOf(revision % count);
    const key = ['team', pod.metadata.name].join('/');
    cache.apply(key, revision, encodeForStorage(cache.encoding, pod));
    graph.setPod(key, pod);
  }
  const filled = await countHeapObjects();
  expect((filled - empty) / count).toBeLessThan(6);

  const now = new Date();
  for (const entry of cache.list()) {
    rows.cells(entry, now);
    entry.release();
  }
  expect(((await countHeapObjects()) - filled) / count).toBeLessThan(7);
  expect(rows.cells(cache.get('team/web-7')!, now)).toContain('"node-7"');
  expect(graph.relates('node-7', 'secrets', 'team', 'registry')).toBe(true);
});

function podOf(n: number): Pod {
  return {
    metadata: { name: `web-${n}`, namespace: 'team', creationTimestamp: '2020-01-01T00:00:00Z' },
    spec: {
      nodeName: `node-${n % 200}`,
      serviceAccountName: 'default',
      imagePullSecrets: [{ name: 'registry' }],
      containers: [{ name: 'app', image: 'app:1' }],
    },
  };
}

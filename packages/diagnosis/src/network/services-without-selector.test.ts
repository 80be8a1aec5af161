import { expect, test } from 'vitest';
import { examine, readSnapshot } from '../index.ts';

async function reasonsFor(spec: object): Promise<string[]> {
  const metadata = { name: 'settings', namespace: 'shop', uid: 'u', creationTimestamp: '2026-01-01T00:00:00Z' };
  const get = async (path: string) => ({
    metadata: {},
    items: path.includes('/services?') ? [{ metadata, spec }] : [],
  });
  const snapshot = await readSnapshot(get, { nowMs: Date.parse('2026-01-01T12:00:00Z') });
  return examine(snapshot).notes.map(({ reason }) => reason);
}

test('a Service without a selector needs endpoints only if it has ports', async () => {
  expect(await reasonsFor({ clusterIP: 'None', ports: [{ port: 80 }] })).toEqual(['NoEndpoints']);
  expect(await reasonsFor({ clusterIP: 'None' })).toEqual([]);
});

import { randomBytes, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { configMaps, namespaces, pods, secrets, serviceAccounts } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { assert, expect, test } from 'vitest';
import { peakBytes } from '../../harness/usage.ts';
import { ControlPlaneProcesses } from '../control-plane-processes.ts';
import { parsePage } from '../../harness/pages/markdown.ts';
import { type Recording, recordIfAsked } from '../../harness/pages/record-output.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { missingLine } from '../../harness/pages/shown-output.ts';

const heapMib = 512;
const flags = [`--max-memory-mib=${heapMib}`];
const namespace = 'releases';

/** Stores Secrets of 0.5 MB, like the releases of Helm, until one is refused. Returns their number and the error. */
async function fill(client: RestClient): Promise<{ count: number; error: unknown }> {
  const data = { release: randomBytes(375_000).toString('base64') };
  for (let count = 0; count < 4 * heapMib; count++) {
    try {
      await client.resource(secrets).create({ metadata: { name: `release-${randomUUID()}`, namespace }, data });
    } catch (error) {
      return { count, error };
    }
  }
  throw new Error('the store has accepted twice its memory');
}

test('a store that was filled until it refused starts three times, and works again after the steps of the manual', {
  timeout: 600_000,
}, async () => {
  await using plane = await ControlPlaneProcesses.prepare();
  await plane.startApiserver(flags);
  await using client = plane.client();
  await client.resource(namespaces).create({ metadata: { name: namespace }, spec: {} });
  await client.resource(serviceAccounts).create({ metadata: { name: 'default', namespace } });
  const owner = await client.resource(configMaps).create({ metadata: { name: 'owner', namespace } });
  await client
    .resource(configMaps)
    .patch(owner.metadata.name, { metadata: { finalizers: ['foregroundDeletion'] } }, { type: 'merge', namespace });
  // The node does not exist, so the controller-manager ends the grace period of this pod.
  const spec = { nodeName: 'lost', terminationGracePeriodSeconds: 0, containers: [{ name: 'app', image: 'web' }] };
  await client.resource(pods).create({ metadata: { name: 'bound', namespace }, spec });

  const { count, error } = await fill(client);
  expect(error).toMatchObject({ code: 503, message: expect.stringMatching(/the store is full.*Delete objects/) });
  expect(count).toBeGreaterThan(300);
  const runningBytes = await peakBytes(plane.apiserverPid);

  for (const signal of ['SIGTERM', 'SIGKILL', 'SIGTERM'] as const) {
    await plane.startApiserver(flags, signal);
    await using again = plane.client();
    expect((await fill(again)).count).toBeLessThanOrEqual(1);
    // The pages of the store's files that the start has read are a part of this number.
    expect(await peakBytes(plane.apiserverPid)).toBeLessThan(1.7 * runningBytes);
  }

  // The controller-manager has never run, so it must win its election on the full store.
  await plane.startControllerManager();
  const file = join(checkoutRoot, 'docs/full-store.md');
  const page = parsePage(readFileSync(file, 'utf8'));
  const steps = page.blocks.filter(({ section }) => section === 'Make room');
  expect(steps).toHaveLength(2);
  const recordings: Recording[] = [];
  for (const { text, output } of steps) {
    assert.isDefined(output);
    const { code, printed } = await plane.run(text);
    expect(code, printed).toBe(0);
    expect(missingLine(output.pattern, printed), printed).toBeUndefined();
    recordings.push({ output, printed });
  }
  recordIfAsked(file, recordings);
  expect(await plane.run('wherry etcd alarm list')).toEqual({ code: 0, printed: '' });
  expect((await plane.run('wherry etcd snapshot status wherry.backup')).printed).toMatch(/ 1[5-9]\d(\.\d+)? Mi?B/);
});

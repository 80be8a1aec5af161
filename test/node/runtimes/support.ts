import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pods, type Pod } from '@wherry/api';
import { expect } from 'vitest';
import type { KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

/** Returns a folder that disappears with the sandbox of the tests. */
export const newFolder = (): string => mkdtempSync(join(tmpdir(), 'runtime-'));

export const isRunning = ({ status }: Pod): boolean =>
  status?.containerStatuses?.every(({ state }) => state?.running) === true;

export async function deletePods(node: KubeletNode): Promise<void> {
  const api = node.client.resource(pods);
  const { items } = await api.list({ namespace: 'default' });
  await Promise.all(items.map(({ metadata }) => api.delete(metadata.name, { namespace: 'default' })));
  await eventually(async () => expect((await api.list()).items.length).toBe(0), 280_000);
}

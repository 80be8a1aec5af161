import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cri, GrpcError } from '@wherry/cri';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Logger } from '../../logger.ts';
import type { SandboxConfig } from '../container-config.ts';
import { CriSandboxes } from './cri-sandboxes.ts';

const image = '"registry.test/pause:1"';
const id = `"${'0a'.repeat(32)}"`;
const pull = `failed to pull image ${image}: no such host`;
const get = `failed to get sandbox image ${image}: ${pull}`;

/** Returns the image that the kubelet begins to load after the runtime has failed to run a sandbox. */
async function loadedAfter(detail: string, existing?: { id: string }): Promise<string | undefined> {
  const podLogsDir = await mkdtemp(join(tmpdir(), 'sandboxes-'));
  onTestFinished(() => rm(podLogsDir, { recursive: true }));
  const responses: Record<string, object> = { ListPodSandbox: { items: [] }, Version: { runtimeName: 'stand-in' } };
  const error = new GrpcError('Unknown', detail);
  const cri = {
    runtime: { call: async (name: string) => responses[name] ?? Promise.reject(error) },
    images: { call: async () => ({ image: existing, info: {} }) },
  } as unknown as Cri;
  const warn = vi.fn<(fields: { image: string }) => void>();
  const log = { warn } as unknown as Logger;
  const sandboxes = new CriSandboxes(cri, { owner: { home: 'h', node: 'n' }, podLogsDir, log });
  const pod = { metadata: { name: 'p', namespace: 'd', uid: 'u' }, spec: { containers: [] } };
  const failure = await sandboxes.run({ pod, attempt: 0, placement: {} } as unknown as SandboxConfig).catch(String);
  expect(failure).toContain(detail);
  return failure.includes('cannot be loaded into stand-in') ? warn.mock.lastCall?.[0].image : undefined;
}

test.each([
  ['1.6', get],
  ['2.0', `failed to start sandbox ${id}: ${get}`],
  ['2.3', pull],
])('the built-in image replaces the one that containerd %s cannot pull', async (_, detail) => {
  expect(await loadedAfter(detail)).toBe('registry.test/pause:1');
});

test.for([get, pull, `\n${get}`, `rpc error: code = Unknown desc = ${get}`, `failed to start sandbox ${id}: ${get}`])(
  'an error that quotes %j loads no image',
  async (quoted) => {
    expect(await loadedAfter(`failed to setup network for sandbox ${id}: ${quoted}`)).toBeUndefined();
    expect(await loadedAfter(`failed to start sandbox ${id}: failed to create task: "x": ${quoted}`)).toBeUndefined();
  },
);

test('an image that the node has is never replaced', async () => {
  expect(await loadedAfter(get, { id: 'sha256:1' })).toBeUndefined();
});

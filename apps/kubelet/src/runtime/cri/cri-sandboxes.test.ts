import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cri, GrpcError } from '@wherry/grpc/cri';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { Logger } from '../../logger.ts';
import type { SandboxConfig } from '../container-config.ts';
import { CriSandboxes } from './cri-sandboxes.ts';

const image = '"registry.test/pause:1"';
const id = `"${'0a'.repeat(32)}"`;
const pull = `failed to pull image ${image}: no such host`;
const get = `failed to get sandbox image ${image}: ${pull}`;

/** Returns the image that the kubelet begins to load after the runtime has failed to run a sandbox. */
async function loadedAfter(detail: string, existing?: { id: string }, note = ''): Promise<string | undefined> {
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
  const pod = { metadata: { name: 'p', namespace: 'd', uid: 'u', annotations: { note } }, spec: { containers: [] } };
  const failure = await sandboxes
    .run({ pod, attempt: 0, placement: {} } as unknown as SandboxConfig, 'registry.test/infra:1')
    .catch(String);
  expect(failure).toContain(detail);
  return failure.includes('cannot be loaded into stand-in') ? warn.mock.lastCall?.[0].image : undefined;
}

test.each([
  ['containerd 1.6', get],
  ['containerd 2.0', `failed to start sandbox ${id}: ${get}`],
  ['containerd 2.3', pull],
  ['CRI-O', 'creating pod sandbox with name "k8s_p": initializing source docker://registry.test/pause:1: no such host'],
  ['a later version', 'registry.test/pause:1 is unavailable'],
])('the built-in image replaces the one that %s cannot pull', async (_, detail) => {
  expect(await loadedAfter(detail)).toBe('registry.test/pause:1');
});

test('an image with any other name is replaced only if the runtime reports it as its own', async () => {
  expect(await loadedAfter(get.replaceAll('pause', 'infra'))).toBe('registry.test/infra:1');
  expect(await loadedAfter(get.replaceAll('pause', 'web'))).toBeUndefined();
});

test('an error that quotes an annotation of the pod loads no image', async () => {
  expect(await loadedAfter(`failed to setup network for sandbox ${id}: ${get}`, undefined, get)).toBeUndefined();
});

test('an image that the node has is never replaced', async () => {
  expect(await loadedAfter(get, { id: 'sha256:1' })).toBeUndefined();
});

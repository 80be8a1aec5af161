import { expect, test, vi } from 'vitest';
import { removeContainers } from './cri-host.ts';

test('containers are killed before their sandbox is stopped, because CRI-O would wait for them', async () => {
  const call = vi.fn<(method: string) => Promise<object>>(async (method) => {
    if (method === 'StopPodSandbox') throw new Error('far enough');
    return { containers: [{ id: 'c' }], items: [{ id: 's' }] };
  });
  await expect(removeContainers({ runtime: { call } } as never, { state: '/none' } as never)).rejects.toThrow(
    'far enough',
  );
  expect(call.mock.calls.slice(2)).toEqual([
    ['StopContainer', { containerId: 'c', timeout: 0 }],
    ['StopPodSandbox', { podSandboxId: 's' }],
  ]);
});

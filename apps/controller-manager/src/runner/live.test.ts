import { deployments } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { expect, test, vi } from 'vitest';
import { readMetrics } from '../horizontal-pod-autoscaler/read-metrics.ts';
import { createLiveReader } from './live.ts';

function reader() {
  const client = new RestClient({ servers: ['https://127.0.0.1:1'] });
  const request = vi.spyOn(client, 'request').mockResolvedValue({ items: [], resources: [] });
  return { live: createLiveReader(client, new Map()), request };
}

test('a reference in a namespace cannot reach the scale of a cluster-scoped object', async () => {
  const { live, request } = reader();
  await expect(live.scaleOf({ ...deployments, namespaced: false }, 'ns', 'a')).rejects.toThrow(
    'is not a namespaced resource',
  );
  expect(request).not.toHaveBeenCalled();
});

test('the names in an autoscaler cannot lead to other paths', async () => {
  const { live, request } = reader();
  await expect(live.resourceOf('../..', 'Thing')).rejects.toThrow('invalid name ".."');
  const external = { metric: { name: '..' }, target: { type: 'Value' } };
  expect(await readMetrics([{ type: 'External', external }], 'ns', '', live)).toMatchObject([
    { error: expect.stringContaining('invalid name ".."') as string },
  ]);
  expect(request).not.toHaveBeenCalled();
});

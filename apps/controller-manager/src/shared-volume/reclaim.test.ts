import { folderFinalizer, type Node, type PersistentVolume } from '@wherry/api';
import { expect, test } from 'vitest';
import { reclaim, type RemovalAttempts, type SharedVolumeView } from './reclaim.ts';

const minuteMs = 60_000;
const request = '{"server":"nas","path":"/volumes/data","mountOptions":[]}';
const volume: PersistentVolume = {
  metadata: { name: 'data', finalizers: [folderFinalizer] },
  spec: { persistentVolumeReclaimPolicy: 'Delete', nfs: { server: 'nas', path: '/volumes/data' } },
  status: { phase: 'Released' },
};

test('a released volume is deleted only after a node has removed its folder', () => {
  expect(reclaim(viewOf([node('a', request)]), 0).delete).toBeUndefined();
  expect(reclaim(viewOf([node('a', '')]), 0).delete).toMatchObject([{ name: 'data' }]);
});

test('after a failure and a pause, the next node is asked', () => {
  const failed = reclaim(viewOf([node('a', 'failed: no access'), node('b')]), 0);
  expect(failed.events?.[0]?.message).toBe('the node a has not removed the folder of the volume: no access');
  const view = viewOf([node('a'), node('b')], failed.remember);
  expect(reclaim(view, 400)).toEqual({ remember: failed.remember, requeueAfterMs: 600 });
  expect(reclaim(view, 1_000).patch).toMatchObject([{ name: 'b' }]);
});

test('a request fails if its node does not answer within 15 minutes', () => {
  const asked = reclaim(viewOf([node('a')]), 0);
  const view = viewOf([node('a', request)], asked.remember);
  expect(reclaim(view, 14 * minuteMs).requeueAfterMs).toBe(minuteMs);
  expect(reclaim(view, 15 * minuteMs).events?.[0]?.message).toContain('its kubelet does not answer');
});

test.each([1, 14])('if the asked node is deleted in minute %i, another one is asked at once', (minute) => {
  const asked = reclaim(viewOf([node('a'), node('b')]), 0);
  expect(reclaim(viewOf([node('b')], asked.remember), minute * minuteMs).patch).toMatchObject([{ name: 'b' }]);
});

function viewOf(nodes: Node[], attempts?: RemovalAttempts): SharedVolumeView {
  return { name: 'data', volume, users: [], nodes, attempts };
}

function node(name: string, annotation?: string): Node {
  const annotations = annotation === undefined ? {} : { 'remove.shared.wherry.io/data': annotation };
  return { metadata: { name, annotations }, spec: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
}

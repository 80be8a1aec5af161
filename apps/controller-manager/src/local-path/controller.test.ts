import { expect, test } from 'vitest';
import { localPath, type Pod } from '@wherry/api';
import type { Cache } from '../runner/controller.ts';
import { localPathProvisioner, usersOf } from './controller.ts';

test('a pod that names a claim without mounting it does not use the volume', () => {
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
  const pods = [[], [{ name: 'v', mountPath: '/v' }]].map(
    (volumeMounts): Pod => ({
      metadata: { name: 'p', namespace: 'a' },
      spec: { volumes, containers: [{ name: 'c', volumeMounts }] },
    }),
  );
  const volume = { metadata: { name: 'v' }, spec: { claimRef: { namespace: 'a', name: 'data' } } };
  expect(usersOf(volume, { byIndex: () => pods } as unknown as Cache)).toEqual([pods[1]]);
});

test('a volume is woken when the request for its removal disappears from the node', () => {
  const input = localPathProvisioner().inputs.find(({ resource }) => resource.kind === 'Node')!;
  const annotations = { [`${localPath.removalAnnotationPrefix}volume`]: '/data' };
  const woken = input.wakes({ metadata: { name: 'n', annotations } }, { metadata: { name: 'n' } }, {} as Cache);
  expect([...woken]).toEqual(['volume']);
});

import { expect, test } from 'vitest';
import { localPath } from '@wherry/api';
import type { Cache } from '../runner/controller.ts';
import { localPathProvisioner } from './controller.ts';

test('a volume is woken when the request for its removal disappears from the node', () => {
  const input = localPathProvisioner().inputs.find(({ resource }) => resource.kind === 'Node')!;
  const annotations = { [`${localPath.removalAnnotationPrefix}volume`]: '/data' };
  const woken = input.wakes({ metadata: { name: 'n', annotations } }, { metadata: { name: 'n' } }, {} as Cache);
  expect([...woken]).toEqual(['volume']);
});

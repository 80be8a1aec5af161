import type { RestClient } from '@wherry/client';
import { expect, test } from 'vitest';
import type { Logger } from '../../logger.ts';
import { VolumesInUse } from './volumes-in-use.ts';

test('an attached volume may be mounted when revisions go back', () => {
  const unused = { client: {} as RestClient, log: {} as Logger, changed: () => undefined };
  const volumes = new VolumesInUse({ ...unused, inUse: () => ['disk'] });
  const status = { volumesInUse: ['disk'] };
  volumes.follow({ metadata: { name: 'n', resourceVersion: '900' }, spec: {}, status });
  const attached = { ...status, volumesAttached: [{ name: 'disk', devicePath: '' }] };
  volumes.follow({ metadata: { name: 'n', resourceVersion: '5' }, spec: {}, status: attached });
  expect(volumes.mayMount('disk')).toBe(true);
});

import { expect, test } from 'vitest';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { checkSharedVolumes, missingNfsPrograms } from './check-shared-volumes.ts';

test('a host that cannot ask the API says that shared volumes were not checked', async () => {
  const { paths, record } = new HostWithVolumes();
  expect(await checkSharedVolumes(paths, record)).toMatchObject([
    { ok: false, fatal: false, problem: 'not checked: this host has no kubeconfig' },
  ]);
  await expect(missingNfsPrograms(paths)).rejects.toThrow('this host has no kubeconfig');
});

import { expect, test, vi } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { singleHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { restoreDemoImage } from './replace-store.ts';

test('a restore goes on with a warning if the image of the demo cannot be restored', async () => {
  using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const host = singleHost(1, { cluster: defaultClusterConfiguration() }, '');
  await restoreDemoImage(clusterPaths(temporaryFolder()), host);
  expect(write).toHaveBeenCalledWith(expect.stringContaining('maintain --demo-image --home='));
});

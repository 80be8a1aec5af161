import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { systemdManager } from '../../daemons/managers/systemd-manager.ts';
import { writeHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { checkDaemons } from './check-daemons.ts';

test('the units of a host are shown without its data disk', async () => {
  const paths = clusterPaths(temporaryFolder());
  const node = { nodeName: 'n', nodeIp: '127.9.9.9', runtimeEndpoint: '', cluster: defaultClusterConfiguration() };
  const host: Host = { ...node, role: 'worker', complete: true };
  const run = async () => 'SubState=auto-restart\nNRestarts=4';
  const daemons = systemdManager(paths, { unitFolder: join(paths.home, 'units'), run });
  writeHost(paths, host);
  await daemons.ensure(hostDaemon(paths, host, 'kubelet'));
  rmSync(paths.state, { recursive: true });
  expect(await checkDaemons(paths, daemons)).toMatchObject([{ name: 'kubelet', state: 'waiting', restarts: 4 }]);
});

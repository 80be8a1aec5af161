import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { writeHost } from '../../host/host.ts';
import { evictionFlag } from '../../config/extra-args.ts';
import { pathsOnDisk } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { forgetCluster, readCluster } from './cluster-record.ts';
import { nodePrefixes } from './plan.ts';

const nodes = [
  { number: 1, role: 'control-plane', hasJoined: true },
  { number: 12, role: 'worker', hasJoined: false },
] as const;
const settings = { cluster: defaultClusterConfiguration(), kubeletExtraArgs: [{ name: 'v', value: '4' }] };

function createCluster(family: 4 | 6): string {
  const root = temporaryFolder();
  for (const { number, role, hasJoined } of nodes)
    writeHost(pathsOnDisk(join(root, `dev/dev-${number}`)), {
      role,
      nodeName: `dev-${number}`,
      nodeIp: `${nodePrefixes(17)[family]}${number}`,
      runtimeEndpoint: '',
      cluster: { ...settings.cluster, podNetwork: { backend: 'host-gw' }, apiServer: { certSANs: ['10.200.17.250'] } },
      kubeletExtraArgs: [evictionFlag, ...settings.kubeletExtraArgs],
      complete: hasJoined,
    });
  writeFileSync(join(root, 'dev/cluster.json'), '{"version":1}');
  return join(root, 'dev');
}

test.each(damageCases(['cluster.json']))('a cluster keeps its nodes and ranges if %s is %s', (file, damage) => {
  for (const folder of [createCluster(4), createCluster(6)]) {
    damages[damage](join(folder, file));
    expect(readCluster('dev', folder)).toEqual({ name: 'dev', number: 17, installation: '', settings, nodes });
  }
});

test('the nodes that an interrupted down has left are no cluster', () => {
  const folder = createCluster(4);
  forgetCluster(folder);
  expect(readCluster('dev', folder)).toBeUndefined();
});

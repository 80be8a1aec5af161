import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { parseConfiguration } from '../../config/configuration-file.ts';
import { rangeChangeProblems, upConfigurationProblems } from './read-up-configuration.ts';

const problems = (kind: string, fields: string): string[] =>
  upConfigurationProblems(parseConfiguration(`apiVersion: wherry.io/v1\nkind: ${kind}\n${fields}`, 'x'));

test('accepts flags of daemons and backups for "wherry up"', () => {
  expect(problems('ClusterConfiguration', 'apiServer: { extraArgs: { v: "1" } }\nbackup: { interval: 1h }')).toEqual(
    [],
  );
  expect(problems('InitConfiguration', 'nodeRegistration: { kubeletExtraArgs: { v: "1" } }')).toEqual([]);
});

test('refers to "wherry init" for everything else', () => {
  const hint = '; use "wherry init"';
  expect(problems('ClusterConfiguration', 'controlPlaneEndpoint: a')).toEqual([
    `--config: "wherry up" does not support controlPlaneEndpoint${hint}`,
  ]);
  expect(problems('InitConfiguration', 'nodeRegistration: { name: a }\ncertificateKey: b')).toEqual([
    `--config: "wherry up" does not support certificateKey${hint}`,
    `--config: "wherry up" does not support nodeRegistration.name${hint}`,
  ]);
  expect(problems('ClusterConfiguration', 'apiServer: { extraArgs: { data-dir: /x } }').join()).toContain('--data-dir');
});

test('accepts ranges for a new cluster, and for an existing one only in another spelling', () => {
  const networking = 'networking: { podSubnet: "fd00:1::/56", serviceSubnet: "fd00:2::/112" }';
  expect(problems('ClusterConfiguration', networking)).toEqual([]);
  const defaults = defaultClusterConfiguration();
  const withPods = (podSubnet: string) => ({ ...defaults, networking: { ...defaults.networking, podSubnet } });
  expect(rangeChangeProblems(withPods('fd00:1::/56'), withPods('FD00:1:0::/56'))).toEqual([]);
  expect(rangeChangeProblems(withPods('fd00:1::/56'), defaults)).toEqual([
    'the ranges of a cluster cannot be changed; use --pod-network-cidr=fd00:1::/56, or run "wherry down" first',
  ]);
});

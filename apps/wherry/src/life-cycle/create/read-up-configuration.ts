import { addedNameProblems } from '../../certs/api-names.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { changedFixedFields } from '../../config/change-settings.ts';
import {
  type ClusterConfiguration,
  configurationProblems,
  customDnsDomain,
  defaultClusterConfiguration,
} from '../../config/cluster-configuration.ts';
import { canonicalRanges } from '../../config/cluster-ranges.ts';
import type { ConfigurationFile } from '../../config/configuration-file.ts';
import { extraArgsProblems } from '../../config/extra-args.ts';
import type { Settings } from '../../config/settings.ts';
import { readConfigurationFile } from '../../host/host-defaults.ts';

/** Reads the file of `up --config`. @throws {CliError} for fields that only `init` supports */
export function readUpConfiguration(path: string): Settings {
  const file = readConfigurationFile(path, 'init');
  failOnProblems(upConfigurationProblems(file));
  return {
    cluster: file.cluster ?? defaultClusterConfiguration(),
    kubeletExtraArgs: file.init?.nodeRegistration?.kubeletExtraArgs,
  };
}

/** Returns the problems of a configuration for `up`, which chooses names and addresses itself. */
export function upConfigurationProblems({ cluster, init = {} }: Partial<ConfigurationFile>): string[] {
  const { nodeRegistration, ...others } = init;
  const { kubeletExtraArgs, ...registration } = nodeRegistration ?? {};
  const fields = [
    ...Object.keys(others).filter((name) => !['apiVersion', 'kind'].includes(name)),
    ...Object.keys(registration).map((name) => `nodeRegistration.${name}`),
  ];
  const changed = cluster === undefined ? [] : changedFixedFields(defaultClusterConfiguration(), cluster);
  const fixed = changed.filter((field) => field !== 'networking');
  if (cluster !== undefined && customDnsDomain(cluster) !== undefined) fixed.push('networking.dnsDomain');
  return [
    ...[...fixed, ...fields].map((field) => `--config: "wherry up" does not support ${field}; use "wherry init"`),
    ...(cluster === undefined ? [] : configurationProblems(cluster)),
    ...(cluster === undefined ? [] : addedNameProblems(defaultClusterConfiguration(), cluster)),
    ...extraArgsProblems({ kubelet: kubeletExtraArgs ?? [] }),
  ];
}

/** Returns a problem for each range in which the configuration for an existing cluster differs from that cluster. */
export function rangeChangeProblems(existing: ClusterConfiguration, wanted: ClusterConfiguration): string[] {
  const flags = { podSubnet: '--pod-network-cidr', serviceSubnet: '--service-cidr' };
  return (['podSubnet', 'serviceSubnet'] as const).flatMap((field) => {
    const before = canonicalRanges(existing.networking[field]);
    if (before === canonicalRanges(wanted.networking[field])) return [];
    return [`the ranges of a cluster cannot be changed; use ${flags[field]}=${before}, or run "wherry down" first`];
  });
}

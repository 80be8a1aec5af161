import { CliError } from '@wherry/command-line';
import { failOnProblems } from '../../checks/host-checks.ts';
import { gatherRoutes, parseDestination } from '../../checks/host/check-ranges.ts';
import { isSameSettings } from '../../config/change-settings.ts';
import { configurationProblems, defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { type ClusterRanges, malformedRanges, parseRanges } from '../../config/cluster-ranges.ts';
import { type NetworkFlags, networkFlagProblems, withNetworkFlags } from '../../config/network-flags.ts';
import type { Settings } from '../../config/settings.ts';
import { readHost } from '../../host/host.ts';
import { contextOfCluster } from '../../host/kubeconfigs/kubeconfigs.ts';
import { findKubeconfigWith } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { clusterPaths } from '../../host/paths.ts';
import { linkPrefix } from '../steps/forwarding.ts';
import { type ClusterRecord, listClusters } from './cluster-record.ts';
import {
  chooseNumber,
  countControlPlanes,
  defaultRanges,
  nodeRange,
  overlapOf,
  planNodes,
  rangesOf,
  type UsedRange,
} from './plan.ts';

/** Shorter prefixes are default routes, or routes of a VPN to all private addresses, which are mostly unused. */
const minRoutePrefix = 9;

/** The flags of `wherry up --name`. Those that were not given are undefined. */
export interface ClusterRequest {
  /** By default that of the last run; 0 for none. */
  readonly registryPort?: number | undefined;
  readonly name: string;
  readonly nodes: number | undefined;
  readonly controlPlanes: number | undefined;
  readonly settings: Settings | undefined;
  readonly network: NetworkFlags;
}

/** Returns the record of a new cluster, with ranges that are free. Changes nothing. @throws {CliError} */
export async function planCluster(request: ClusterRequest, installation: string): Promise<ClusterRecord> {
  const { name } = request;
  const nodes = planNodes(request.controlPlanes, request.nodes);
  const context = contextOfCluster(name);
  const file = findKubeconfigWith(context);
  if (file !== undefined)
    throw new CliError(
      `the name ${name} is taken: ${file} has an entry ${context}; choose another name, or delete the entry`,
    );
  const given = givenRanges(request);
  const used = [...listClusters().flatMap(rangesOf), ...ownClusterRanges(), ...(await routedRanges())];
  const number = chooseNumber(given, used);
  const settings = withRanges(requestedSettings(request), { ...defaultRanges(number), ...given });
  failOnProblems([
    ...configurationProblems(settings.cluster),
    ...networkFlagProblems(settings.cluster, request.network),
  ]);
  return { name, number, settings, installation, nodes };
}

/** @throws {CliError} if the flags describe another cluster than the existing one, or its nodes' range is now in use */
export async function checkExistingCluster(request: ClusterRequest, record: ClusterRecord): Promise<void> {
  const { name, nodes, settings } = record;
  const taken = (facts: string, remedy: string): CliError =>
    new CliError(`the name ${name} is taken by a cluster with ${facts}; choose another name, or ${remedy}`);
  const planes = countControlPlanes(nodes);
  if ((request.nodes ?? nodes.length) !== nodes.length || (request.controlPlanes ?? planes) !== planes)
    throw taken(
      `--nodes=${nodes.length} and --control-planes=${planes}`,
      'use "wherry node add" or "wherry node remove"',
    );
  const ranges = { ...settings.cluster.networking, ...givenRanges(request) };
  const wanted = withRanges(requestedSettings({ ...request, settings: request.settings ?? settings }), ranges);
  if (!isSameSettings(wanted, settings))
    throw taken('other ranges or settings', `change its settings with "wherry node exec NODE -- wherry settings"`);
  const overlap = overlapOf(nodeRange(record.number), await routedRanges());
  if (overlap !== undefined)
    throw new CliError(`the range of the nodes ${overlap}; remove that route or network first`);
}

function requestedSettings({
  settings = { cluster: defaultClusterConfiguration() },
  network,
}: ClusterRequest): Settings {
  return { ...settings, cluster: withNetworkFlags(settings.cluster, network) };
}

function withRanges({ cluster, ...others }: Settings, ranges: ClusterRanges): Settings {
  return { ...others, cluster: { ...cluster, networking: { ...cluster.networking, ...ranges } } };
}

/** Returns the ranges that a flag or the configuration file has set. @throws {CliError} if one is malformed */
function givenRanges(request: ClusterRequest): Partial<ClusterRanges> {
  const { networking } = requestedSettings(request).cluster;
  const flags = { podSubnet: request.network.podCidr, serviceSubnet: request.network.serviceCidr };
  const fields = (['podSubnet', 'serviceSubnet'] as const).filter(
    (field) => flags[field] !== undefined || networking[field] !== defaultClusterConfiguration().networking[field],
  );
  failOnProblems(malformedRanges(networking));
  return Object.fromEntries(fields.map((field) => [field, networking[field]]));
}

/** Returns the ranges of the cluster to which the machine itself belongs. */
function ownClusterRanges(): UsedRange[] {
  const paths = clusterPaths();
  const cluster = readHost(paths)?.cluster;
  const texts = cluster === undefined ? [] : [cluster.networking.podSubnet, cluster.networking.serviceSubnet];
  return texts.flatMap(parseRanges).map((range) => ({ range, owner: 'the cluster of this host' }));
}

async function routedRanges(): Promise<UsedRange[]> {
  const routes = (await gatherRoutes([4, 6])).filter(({ table }) => table === undefined);
  return routes.flatMap(({ dst, dev = 'no device' }) => {
    const range = parseDestination(dst);
    const isForeign = range !== undefined && range.prefix >= minRoutePrefix && !dev.startsWith(linkPrefix);
    return isForeign ? [{ range, owner: `a route on ${dev}` }] : [];
  });
}

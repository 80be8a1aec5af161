// The messages for needs that are not met. Each says what was found instead, and ends with commands to type.
import { shellWord } from '@wherry/basics';
import { typedCommand, typedCommandAsRoot } from '@wherry/bundle/typed-command';
import type { ClientConfig } from '@wherry/client';
import { CliError, type Invocation } from '@wherry/command-line';
import { findNamedClusters, hasCluster, isWorker, mayRead, type NamedClusterFacts } from '../../host/find-clusters.ts';
import { apiRemedy } from '../../host/kubeconfigs/api-problem.ts';
import { findCurrentContext, leadsToHost } from '../../host/kubeconfigs/host-context.ts';
import { contextOfCluster } from '../../host/kubeconfigs/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { homeArgs } from '../../host/processes/processes.ts';
import { playHint } from '../../host/requirements.ts';
import { formatSuggestions, type Suggestion } from '../../host/suggestions.ts';
import type { NeedsDeclaration } from './needs.ts';

export function notLinux({ path }: Invocation, platform: string): CliError {
  const problem = `this command needs Linux, and this is ${platform}. Run it in a Linux virtual machine`;
  return refusal(problem, ...(path === 'wherry up' ? [playHint()] : []));
}

export function notRoot({ path, argv }: Invocation): CliError {
  return refusal('this command needs root. Run:', asRoot(argv), ...(path === 'wherry up' ? [playHint()] : []));
}

export function unreadableHostFiles({ argv }: Invocation, { config }: ClusterPaths): CliError {
  return refusal(`this command needs root, because it reads the private files in ${config}. Run:`, asRoot(argv));
}

export function noContextOfHost({ argv }: Invocation): CliError {
  const problem = "this command needs root, because no context of your kubeconfig has this host's server and CA. Run:";
  return refusal(problem, asRoot(argv));
}

export function onlyWorker(): CliError {
  return refusal('this host is a worker; run the command on a control plane');
}

export function hostOfUp(paths: ClusterPaths): CliError {
  return refusal(
    'this command needs a host of "init" or "join". The cluster of this host is one of "up", which uses the current address at each start:',
    asRoot(['up', ...homeArgs(paths)]),
  );
}

export function noHostCluster(
  invocation: Invocation,
  paths: ClusterPaths,
  onNamedCluster: NeedsDeclaration['onNamedCluster'],
): CliError {
  const problem = 'this host does not belong to a cluster';
  if (homeArgs(paths).length > 0) {
    const other = hasCluster(clusterPaths()) ? '. For the cluster in the default directories, omit --home' : '';
    return refusal(`${problem} with --home=${shellWord(paths.home)}${other}`);
  }
  const named = describeNamedClusters(({ name, controlPlane }) => {
    if (onNamedCluster !== undefined) return onNamedCluster(name);
    if (controlPlane === undefined) return ['up', '--name', name];
    return ['node', 'exec', controlPlane, '--', 'wherry', ...invocation.argv];
  });
  if (named.length > 0) return refusal(`${problem}.`, ...named);
  return refusal(`${problem}.`, ...describeCurrentContext(invocation), 'To create one on this host:', waysToCreate());
}

export function noNamedCluster(paths: ClusterPaths): CliError {
  const own = hasCluster(paths) ? " The nodes of this host's own cluster are real hosts." : '';
  return refusal(
    `this machine has no named cluster.${own} To create one:`,
    asRoot(['up', '--name', 'dev', '--nodes', '2']),
  );
}

export function noKubeconfig(invocation: Invocation, paths: ClusterPaths): CliError {
  if (hasCluster(paths) && isWorker(paths))
    return refusal('there is no kubeconfig, and this host is a worker; set KUBECONFIG, or use a control plane');
  if (hasCluster(paths) && !mayRead(paths.adminKubeconfig))
    return refusal(
      "you have no kubeconfig, and only root can read that of this host's cluster. Set KUBECONFIG, or run:",
      asRoot(invocation.argv),
    );
  const named = describeNamedClusters(({ name }) => ['up', '--name', name], 'This adds its context:');
  if (named.length > 0) return refusal('there is no kubeconfig.', ...named);
  const play: Suggestion = [`${typedCommand()} play`, 'with simulated nodes'];
  return refusal('there is no kubeconfig; set KUBECONFIG, or start a cluster:', waysToCreate(play));
}

export function brokenApi(
  problem: string,
  paths: ClusterPaths,
  { config, clusterName }: { config: ClientConfig; clusterName: string },
): CliError {
  const found = `the API of the cluster does not work (${problem})`;
  const named = findNamedClusters()?.find(({ name }) => contextOfCluster(name) === clusterName);
  if (named !== undefined)
    return refusal(`${found}. This starts the nodes that are off:`, asRoot(['up', '--name', named.name]));
  if (leadsToHost(paths, config))
    return refusal(`${found}. This names the cause and the repair:`, asRoot(['status', ...homeArgs(paths)]));
  return refusal(`${found}; ${apiRemedy}.`, 'If that cluster is gone, choose another with --context or KUBECONFIG.');
}

/** `down` and `reset` also remove leftovers, so they work without a cluster. The user may have meant a named one. */
export function noteOnNamedClusters(home: string, argumentsFor: (name: string) => readonly string[]): string {
  if (home !== '' || hasCluster(clusterPaths())) return '';
  const named = describeNamedClusters(({ name }) => argumentsFor(name), 'It stays unless you run:');
  return named.length === 0 ? '' : `\nThis host has no cluster of its own.\n${named.join('\n')}\n`;
}

/** Returns lines that name each named cluster of this machine, with a command for it. */
function describeNamedClusters(
  argumentsFor: (cluster: NamedClusterFacts) => readonly string[],
  purpose = 'For that cluster, run:',
): string[] {
  const clusters = findNamedClusters();
  if (clusters === undefined)
    return ['This machine may have named clusters that are off:', asRoot(['cluster', 'list'])];
  return clusters.flatMap((cluster) => [
    `This machine has the named cluster ${cluster.name}${cluster.controlPlane ? '' : ', which is off'}. ${purpose}`,
    asRoot(argumentsFor(cluster)),
  ]);
}

function describeCurrentContext({ session, io }: Invocation): string[] {
  const current = findCurrentContext({ path: session.flags.kubeconfig, env: { ...io.env } });
  if (current === undefined) return [];
  return [
    `Your current context leads to ${current.config.servers[0]}. The commands of kubectl and "why" work with that cluster.`,
  ];
}

function waysToCreate(...others: Suggestion[]): string {
  const command = typedCommandAsRoot();
  const ways: Suggestion[] = [
    [`${command} up`, 'on this host alone'],
    [`${command} init --install-missing`, 'that other hosts can join'],
  ];
  return formatSuggestions([...others, ...ways]).trimEnd();
}

/** Returns an indented line with the command that runs Wherry as root with these arguments. */
export function asRoot(args: readonly string[]): string {
  return `  ${typedCommandAsRoot()} ${args.map(shellWord).join(' ')}`;
}

function refusal(...lines: string[]): CliError {
  return new CliError(lines.join('\n'));
}

import { typedCommand, typedCommandAsRoot } from '@wherry/bundle/typed-command';
import type { RestClient } from '@wherry/client';
import { addOns } from '../../add-ons/add-on-list.ts';
import { buildDemoImage, curlDemo, deployDemo } from '../../add-ons/images/demo.ts';
import { demoImage, recordImage } from '../../add-ons/images/image-record.ts';
import { waitForAddOn } from '../../add-ons/workload-status.ts';
import { needsOtherNames } from '../../certs/api-names.ts';
import { allowCertificateRotation } from '../../certs/bootstrap/bootstrap-objects.ts';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { blockingProblems, failOnProblems, multiHostConflict } from '../../checks/host-checks.ts';
import { checkProxyModules } from '../../checks/host/network-support.ts';
import { isSameSettings, withGivenCluster } from '../../config/change-settings.ts';
import {
  type ClusterConfiguration,
  configurationProblems,
  defaultClusterConfiguration,
  rangeConflicts,
} from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import { desiredControlPlanes } from '../../config/control-plane.ts';
import type { Component, Host } from '../../config/host.ts';
import { type NetworkFlags, networkFlagProblems, withNetworkFlags } from '../../config/network-flags.ts';
import { type Settings, settingsOf } from '../../config/settings.ts';
import { warmCompileCache } from '../../daemons/compile-cache.ts';
import { waitForVersion } from '../../daemons/managers/versions.ts';
import { runningSupervisor } from '../../daemons/supervisor/supervisor-state.ts';
import { runtimeChangeProblems, runtimeProblems } from '../../host/choose-runtime.ts';
import { lockHost, isHostLocked } from '../../host/files/host-lock.ts';
import { readHost, singleHost, readJoinedHost, writeHost, updateHost } from '../../host/host.ts';
import { mergeIntoUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { hostNetworks } from '../../host/network/host-address.ts';
import { chooseAddresses, waitForAddresses } from '../../host/network/node-addresses.ts';
import { type ClusterPaths, clusterPaths, commandFor } from '../../host/paths.ts';
import { Progress, runInBackground } from '../../host/progress.ts';
import { playHint } from '../../host/requirements.ts';
import { countControlPlanes } from '../../host/store-folders.ts';
import { formatSuggestions, kubectlCommand, type Suggestion } from '../../host/suggestions.ts';
import { applyRegistries } from '../../runtimes/apply-registries.ts';
import { chooseUpRuntime, ensurePrograms, ensureRuntime, runtimeTitle } from '../../runtimes/ensure-runtime.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import { unusedDirectoryWarning } from '../../store/backups/schedule.ts';
import { describeStoreStatus } from '../../store/join-store.ts';
import { requireStore } from '../../store/missing-store.ts';
import { requireFurtherStores } from '../../store/read-store.ts';
import { checkClusterNetwork, warnAboutHost } from '../steps/check-host.ts';
import { hostAdminClient, prepareControlPlane, startApiservers, hasStoreData } from '../steps/start-control-plane.ts';
import {
  checkPendingRestarts,
  type SetupContext,
  beginSetup,
  startDaemons,
  updateAddOns,
} from '../steps/start-daemons.ts';
import { waitForNode } from '../steps/start-node.ts';
import { repairBeforeUp } from './lost-records.ts';
import { rangeChangeProblems } from './read-up-configuration.ts';

/**
 * Add-ons that the demo and other pods need. They are applied before the other add-ons, so that they are ready sooner.
 */
const firstAddOns = ['dns', 'storage'];
const dnsTimeoutMs = 120_000;

export interface UpOptions {
  home: string | undefined;
  demo: boolean;
  /** Number of apiservers; by default the current number, or one for a new cluster. */
  controlPlanes: number | undefined;
  /** Settings from --config; by default those of the last run. */
  settings?: Settings | undefined;
  /** Flags that replace fields of the settings. */
  network?: NetworkFlags | undefined;
  /** Socket of the container runtime; by default that of the last run, or the one that answers. */
  runtimeEndpoint?: string | undefined;
  /** Whether to restart daemons that already run with the right flags. */
  renew?: boolean | undefined;
}

/** Starts a cluster on this host. Daemons that already run with the right flags are not restarted. */
export async function up(options: UpOptions): Promise<void> {
  const paths = clusterPaths(options.home);
  const conflict = multiHostConflict(readJoinedHost(paths));
  if (conflict !== undefined) failOnProblems([conflict]);
  requireStore(paths);
  await repairBeforeUp(paths, options);
  const existingCount = countControlPlanes(paths);
  const controlPlanes = desiredControlPlanes(options.controlPlanes, existingCount);
  const before = readHost(paths);
  const recorded = before?.runtimeEndpoint;
  const runtime = options.runtimeEndpoint ?? recorded ?? (await chooseUpRuntime());
  failOnProblems([...runtimeProblems(runtime), ...runtimeChangeProblems(runtime, recorded, 'down')]);
  const current = before ?? { cluster: defaultClusterConfiguration() };
  const settings = chooseSettings(current, options, existingCount === 0);
  await checkUpHost(settings.cluster, existingCount === 0);
  const host = singleHost(controlPlanes, settings, undefined, runtime);
  await checkHostFlags(paths, host);
  if (hasStoreData(paths)) await requireFurtherStores(paths);
  using _lock = await lockHost(paths);
  const progress = new Progress();
  try {
    await progress.step('programs', () => ensurePrograms(runtime, host.cluster, progress));
    await progress.step(runtimeTitle(runtime), () => ensureRuntime(paths, runtime));
  } catch (error) {
    throw new Error(`${(error as Error).message}\n${playHint()}`);
  }
  // `down` needs the runtime, even if the next steps fail.
  if (existingCount === 0) writeHost(paths, { ...host, ...settingsOf(current) });
  await warnAboutHost(paths, host, progress);
  await checkClusterNetwork(host, [], progress);
  await applyRegistries(progress, paths, runtime);
  // Daemons read their kubeconfig only once, so they must be restarted to know additional apiservers.
  const isExpanding = existingCount > 0 && controlPlanes > existingCount;
  const hasOtherNames = existingCount > 0 && needsOtherNames(host, current.cluster);
  const mustRestart = ({ app }: Component): boolean =>
    options.renew === true || (app === 'apiserver' ? hasOtherNames : isExpanding);
  const context = { ...(await beginSetup(paths, host, progress)), mustRestart };
  // A new cluster had no folder for the lock, which keeps the supervisor from repairing what is not set up yet.
  using _firstLock = isHostLocked(paths) ? undefined : await lockHost(paths);
  // The ranges belong to the data of the store, so they are recorded before it exists.
  if (existingCount === 0) writeHost(paths, withOnlyRanges(host));
  await prepareControlPlane(context);
  await progress.step('compile cache', () => warmCompileCache());
  await checkPendingRestarts(context);
  await context.daemons.replaceSupervisor({ always: true });
  // Only now can the files of an older version become host.json: see `updateHost`.
  if (before?.complete && runningSupervisor(paths) === undefined) writeHost(paths, { ...host, ...settingsOf(before) });
  const demoImageBuilt = options.demo ? runInBackground(requireHostRuntime(runtime).then(buildDemoImage)) : undefined;
  await startApiservers(context);
  await startDaemons(context, ['controller-manager', 'scheduler', 'kubelet', 'kube-proxy']);
  // Settings with which a daemon does not start are not used again.
  updateHost(paths, host);
  const backupWarning = unusedDirectoryWarning(paths, host);
  if (backupWarning !== undefined) progress.warn(backupWarning);
  if (controlPlanes > 1) await progress.step('store', () => describeStoreStatus(paths));
  await using admin = hostAdminClient(paths);
  await waitForNode(context, admin);
  const [dns] = await updateAddOns(context, admin, firstAddOns);
  const kubeconfig = mergeIntoUserKubeconfig(paths);
  if (demoImageBuilt !== undefined) await runDemo(context, admin, demoImageBuilt);
  await allowCertificateRotation(admin);
  const others = addOns.map(({ name }) => name).filter((name) => !firstAddOns.includes(name));
  // The replicas of the load balancer depend on the version of the node.
  if (options.renew === true) await waitForVersion(admin, host.nodeName);
  await updateAddOns(context, admin, others);
  if (dns?.state === 'updated')
    await progress.step('cluster DNS answers', () => waitForAddOn(admin, 'dns', { timeoutMs: dnsTimeoutMs }));
  process.stdout.write(nextSteps(paths, kubeconfig, options.demo));
}

/** Checks the requirements that `up` cannot install. @throws {CliError} */
export async function checkUpHost(cluster: ClusterConfiguration, isNew: boolean): Promise<void> {
  await waitForAddresses(familiesOf(cluster.networking));
  chooseAddresses(cluster.networking);
  const hasOwnRanges = !isSameSettings(cluster.networking, defaultClusterConfiguration().networking);
  if (isNew && hasOwnRanges) failOnProblems(rangeConflicts(cluster, hostNetworks()));
  failOnProblems(blockingProblems(await checkProxyModules(cluster)));
}

/** @throws {CliError} if the settings are invalid, or change the ranges of an existing cluster */
function chooseSettings(current: Settings, { settings, network = {} }: UpOptions, isNew: boolean): Settings {
  const given = settings ?? current;
  const cluster = withNetworkFlags(given.cluster, network);
  failOnProblems([...configurationProblems(cluster), ...networkFlagProblems(cluster, network)]);
  if (!isNew) failOnProblems(rangeChangeProblems(current.cluster, cluster));
  return { ...withGivenCluster(current, cluster), kubeletExtraArgs: given.kubeletExtraArgs };
}

function withOnlyRanges(host: Host): Host {
  const cluster = { ...defaultClusterConfiguration(), networking: host.cluster.networking };
  return { ...host, ...settingsOf({ cluster }) };
}

async function runDemo(
  { paths, host, progress }: SetupContext,
  admin: RestClient,
  imageBuilt: () => Promise<string>,
): Promise<void> {
  await progress.step('demo image', imageBuilt);
  recordImage(paths, demoImage);
  await progress.step('demo', () => deployDemo(paths, admin));
  await progress.step('demo answers', async () => {
    const { clusterUrl, nodeUrl, answer } = await curlDemo(admin, host.nodeIp);
    return `${clusterUrl} and ${nodeUrl} return "${answer}"`;
  });
}

function nextSteps(paths: ClusterPaths, kubeconfig: string, demo: boolean): string {
  const kubectl = kubectlCommand();
  const asRoot = (args: string): string => commandFor(paths, args, typedCommandAsRoot());
  const withDemo: Suggestion[] = [
    [`${kubectl} scale deployment demo --replicas=5`],
    [`${kubectl} delete pod -l app=demo`, 'the pods are replaced'],
    [`${kubectl} logs -f deployment/demo`],
  ];
  const withoutDemo: Suggestion[] = [[asRoot('up'), 'deploys the demo']];
  return `\nThe cluster is up. Try:\n${formatSuggestions([
    [`${kubectl} get nodes,pods,services -A`, `context "wherry" in ${kubeconfig}`],
    [`${typedCommand()} get pods -A -w`, "Wherry's own CLI, with the commands and flags of kubectl"],
    ...(demo ? withDemo : withoutDemo),
    [asRoot('down'), 'removes the cluster, but keeps the data of PersistentVolumes'],
  ])}`;
}

import { nodes } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { forecastEvictions } from '../../checks/eviction-check.ts';
import { gatherDisks } from '../../checks/facts/gather-host.ts';
import { failOnProblems } from '../../checks/host-checks.ts';
import { daemonNames } from '../../config/extra-args.ts';
import { controlPlaneLabel, type Host, hostControlPlane, knownStoreEndpoints } from '../../config/host.ts';
import { restoreApiserverLists } from '../../daemons/apiserver-lists.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import {
  hostVersions,
  installedVersion,
  formatUpgradeResult,
  waitForVersion,
} from '../../daemons/managers/versions.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { writeHost } from '../../host/host.ts';
import { apiRemedy, findApiProblem, openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { gatherRuntime } from '../../runtimes/engine-facts.ts';
import { requireHostRuntime } from '../../runtimes/open-runtime.ts';
import { unusedDirectoryWarning } from '../../store/backups/schedule.ts';
import { checkStore } from '../../store/check-store.ts';
import { lostMajorityProblem, quorumProblem } from '../../store/majority.ts';
import { requireStore } from '../../store/missing-store.ts';
import { readClusterConfiguration } from '../settings/host-target.ts';
import { checkProxyChange } from '../steps/check-host.ts';
import { updateClusterInfo } from '../steps/start-control-plane.ts';
import {
  checkPendingRestarts,
  type SetupContext,
  beginSetup,
  startDaemons,
  updateAddOns,
} from '../steps/start-daemons.ts';
import { replaceOutdatedPods } from './replace-outdated-pods.ts';

const apiTimeoutMs = 15_000;

export interface UpgradeOptions {
  paths: ClusterPaths;
  host: Host;
  /** Whether to upgrade even if the store loses its quorum meanwhile, or pods are evicted. */
  force: boolean;
}

/**
 * Upgrades a host to the version of this program. Restarts its daemons with the new code and flags, and updates the
 * objects that Wherry manages in the cluster. Pods keep running. It is safe to run it again.
 */
export async function upgradeHost({ paths, host: before, force }: UpgradeOptions): Promise<string> {
  requireStore(paths);
  const isControlPlane = before.role === 'control-plane';
  const services = chooseServiceManager(paths);
  await using client = openHostClient(paths);
  // If an earlier upgrade has failed, the apiserver may not respond. Then the configuration stored on this host is
  // used.
  const hasApi = (await findApiProblem(client, apiTimeoutMs)) === undefined;
  if (!hasApi && !isControlPlane && !force) failOnProblems([`the API does not work; ${apiRemedy}, or use --force`]);
  const cluster = hasApi ? await readClusterConfiguration(paths) : before.cluster;
  const versionsBefore = hasApi ? await hostVersions(client) : new Map<string, undefined>();
  const host: Host = { ...before, cluster };
  const oldVersion = versionsBefore.get(host.nodeName) ?? installedVersion(await services.list());
  // A newer version may have removed a flag.
  await checkHostFlags(paths, host);
  await checkProxyChange(before.cluster, cluster);
  if (isControlPlane && !force) failOnProblems(await quorumProblems(paths, host));
  using _lock = await lockHost(paths);
  const progress = new Progress();
  await progress.step('disk space', async () => {
    const disks = gatherDisks(paths, await gatherRuntime(host.runtimeEndpoint));
    const { announcement, problems } = forecastEvictions(hostDaemon(paths, host, 'kubelet'), disks);
    if (!force) failOnProblems(problems);
    return announcement;
  });
  // In a checkout, the command lines stay the same although the code has changed.
  const context = { ...(await beginSetup(paths, host, progress)), mustRestart: () => true };
  if (isControlPlane)
    await progress.step('certificates', async () => {
      await ensureControlPlaneCertificates(paths, host, new Date());
    });
  await checkPendingRestarts(context);
  writeHost(paths, host);
  await restoreApiserverLists(paths, host);
  await services.replaceSupervisor({ always: true });
  await startDaemons(context, daemonNames);
  await services.scheduleMaintenance();
  const backupWarning = unusedDirectoryWarning(paths, host);
  if (backupWarning !== undefined) progress.warn(backupWarning);
  // Before the add-ons, whose replicas depend on the versions of the control planes.
  const versions = await waitForVersion(client, host.nodeName);
  if (isControlPlane) {
    await progress.step('permissions and cluster-info', async () => {
      await updateClusterInfo(client, paths, host);
    });
    await updateAddOns(context, client);
  }
  await replaceOutdatedAddOnPods(context, client);
  return formatUpgradeResult(host.nodeName, oldVersion, versions, await controlPlaneNames(client));
}

/** Replaces the pods of add-ons on this host whose image has changed. */
async function replaceOutdatedAddOnPods({ host, images, progress }: SetupContext, client: RestClient): Promise<void> {
  let problems: string[] = [];
  await progress.step('pods of add-ons', async () => {
    const missing = await images.all();
    const runtime = await requireHostRuntime(host.runtimeEndpoint);
    const result = await replaceOutdatedPods(client, host, (image) => runtime.contentOf(image));
    problems = [...missing, ...result.problems];
    return result.replaced.length > 0 ? `replaced ${result.replaced.join(', ')}` : 'current';
  });
  for (const problem of problems) progress.warn(problem);
}

async function quorumProblems(paths: ClusterPaths, host: Host): Promise<string[]> {
  // If no member responds, the store has no quorum that it could lose.
  const members = await checkStore(paths.pki, knownStoreEndpoints(host)).catch(() => []);
  const lost = members.length === 0 ? undefined : lostMajorityProblem(paths, members);
  if (lost !== undefined) return [lost];
  const problem = quorumProblem(members, hostControlPlane(host).clientUrl);
  return problem === undefined ? [] : [`${problem}; repair them first, or use --force`];
}

async function controlPlaneNames(client: RestClient): Promise<string[]> {
  const { items } = await client.resource(nodes).list({ labelSelector: controlPlaneLabel });
  return items.flatMap(({ metadata: { name } }) => name ?? []);
}

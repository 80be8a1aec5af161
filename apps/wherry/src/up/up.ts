import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { ensureClusterPki, ensureEtcdPki, ensureLeafCertificate } from '@wherry/pki';
import { addOns } from '../addons/add-on-list.ts';
import { keepAddOnsCurrent } from '../addons/keep-add-ons-current.ts';
import { waitForAddOn } from '../addons/wait-for-add-on.ts';
import { allowCertificateRotation } from '../bootstrap/bootstrap-objects.ts';
import { findFlagProblems } from '../daemons/check-flags.ts';
import { apiServiceIp, type ClusterSettings, type Component, singleHostComponents } from '../daemons/components.ts';
import { listControlPlanes, countControlPlanes, desiredControlPlanes } from '../daemons/control-plane.ts';
import { waitUntilHealthy } from '../daemon-managers/health.ts';
import { daemonCommandLine, findRunningDaemon } from '../daemons/processes.ts';
import { isBundle, userFacingCommand } from '../daemons/program-path.ts';
import { hostAdminClient } from '../life-cycle/start-control-plane.ts';
import { saveSysctls } from '../life-cycle/sysctls.ts';
import { warmCompileCache } from '../daemons/compile-cache.ts';
import { formatMemberId } from '../etcd/output.ts';
import { readHost } from '../host/host.ts';
import { writeKubeconfigs } from '../host/kubeconfigs.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { Progress } from '../host/progress.ts';
import { mergeIntoUserKubeconfig } from '../host/user-kubeconfig.ts';
import { failOnProblems, multiHostConflict } from '../init/host-checks.ts';
import { ensureStoreMember, promoteStoreMember, describeStoreStatus } from '../join/join-store.ts';
import { startWatchdog } from '../supervisor/watchdog.ts';
import type { Settings } from '../settings/settings.ts';
import { buildAppImages } from '../addons/app-images.ts';
import { readUpSettings, singleHostSettings, writeUpSettings } from './cluster-settings.ts';
import { buildDemoImage, curlDemo, deployDemo } from './demo.ts';
import { dockerClient, ensureEngine, ensurePrograms } from '../host/docker-engine.ts';
import { ensureDaemonRunning } from './ensure-running.ts';
import { requireRootOnLinux } from './requirements.ts';
import { runWherry } from './run-wherry.ts';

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
  /** Whether to restart daemons that already run with the right flags. */
  renew?: boolean | undefined;
}

/** Starts a cluster on this host. Daemons that already run with the right flags are not restarted. */
export async function up(options: UpOptions): Promise<void> {
  requireRootOnLinux('up');
  const paths = clusterPaths(options.home);
  failOnProblems([multiHostConflict(readHost(paths)) ?? []].flat());
  const existingCount = countControlPlanes(paths);
  const chosen = options.settings ?? readUpSettings(paths);
  const settings = singleHostSettings(paths, desiredControlPlanes(options.controlPlanes, existingCount), chosen);
  failOnProblems(await findFlagProblems(singleHostComponents(paths, settings), settings.extraArgs));
  const progress = new Progress();
  await progress.step('programs', ensurePrograms);
  await progress.step('Docker engine', () => ensureEngine(paths));
  // The images are built in the background, because they are needed only after the node is ready.
  const images = buildAppImages(dockerClient(), paths, 'content');
  await progress.step('certificates and kubeconfigs', () => prepareHost(paths, settings));
  const daemons = singleHostComponents(paths, settings);
  const toStart = daemons.filter(
    (daemon) => findRunningDaemon(paths, daemon)?.command[1] !== daemonCommandLine(daemon)[1],
  );
  await progress.step('compile cache', () => warmCompileCache(toStart));
  const planes = listControlPlanes(settings.controlPlanes, settings.nodeName);
  // Daemons read their kubeconfig only once, so they must be restarted to know additional apiservers.
  const isExpanding = existingCount > 0 && settings.controlPlanes > existingCount;
  const mustRestart = ({ args }: Component): boolean =>
    options.renew === true || (isExpanding && args.some((arg) => arg.startsWith('--kubeconfig=')));
  const run = (component: Component): Promise<string> => ensureDaemonRunning(paths, component, mustRestart(component));
  // Existing apiservers are started together, because none of them becomes ready before the store has a quorum.
  const results = new Map<string, string>();
  for (const component of daemons.slice(0, existingCount)) results.set(component.name, await run(component));
  for (const component of daemons) {
    await progress.step(component.name, async () => {
      const controlPlane = planes.find(({ name }) => name === component.name);
      // The store must know a new member before it starts.
      const member =
        controlPlane === undefined || controlPlane === planes[0]
          ? undefined
          : await ensureStoreMember(paths, controlPlane);
      const result = results.get(component.name) ?? (await run(component));
      if (member?.isLearner === true) await promoteStoreMember(paths, member);
      await waitUntilHealthy(paths, component);
      return member === undefined ? result : `${result}, member ${formatMemberId(member.id)}`;
    });
  }
  await startWatchdog(options.home);
  // Settings with which a daemon does not start are not used again.
  writeUpSettings(paths, chosen);
  if (planes.length > 1) await progress.step('store', () => describeStoreStatus(paths));
  await progress.step(`node ${settings.nodeName}`, async () => {
    await runWherry(paths, ['wait', '--for=condition=Ready', `node/${settings.nodeName}`, '--timeout=60s']);
    return 'Ready';
  });
  await using admin = hostAdminClient(paths);
  const addOnOptions = { imageOf: images.of, volumeFolder: join(paths.state, 'local-path'), progress };
  const [dns] = await keepAddOnsCurrent(admin, { ...addOnOptions, names: firstAddOns });
  const kubeconfig = mergeIntoUserKubeconfig(paths);
  if (options.demo) await runDemo(progress, paths, { settings, baseImage: await images.base() });
  await allowCertificateRotation(admin);
  const others = addOns.map(({ name }) => name).filter((name) => !firstAddOns.includes(name));
  await keepAddOnsCurrent(admin, { ...addOnOptions, names: others });
  if (dns?.state === 'updated')
    await progress.step('cluster DNS answers', () => waitForAddOn(admin, 'dns', { timeoutMs: dnsTimeoutMs }));
  process.stdout.write(nextSteps(kubeconfig, options.demo));
}

async function prepareHost(paths: ClusterPaths, settings: ClusterSettings): Promise<string> {
  const now = new Date();
  for (const folder of [paths.state, paths.config, paths.run, paths.log]) mkdirSync(folder, { recursive: true });
  saveSysctls(paths);
  const service = 'kubernetes.default.svc.cluster.local'.split('.');
  const { ca } = await ensureClusterPki({
    dir: paths.pki,
    dnsNames: ['localhost', settings.nodeName, ...[1, 2, 3, 5].map((labels) => service.slice(0, labels).join('.'))],
    ipAddresses: ['127.0.0.1', apiServiceIp, settings.nodeIp],
    now,
  });
  await ensureEtcdPki({
    dir: paths.pki,
    commonName: settings.nodeName,
    dnsNames: [settings.nodeName],
    ipAddresses: [settings.nodeIp],
    now,
  });
  const node = { dnsNames: ['localhost', settings.nodeName], ipAddresses: ['127.0.0.1', settings.nodeIp] };
  const servingCertificates: [name: string, commonName: string][] = [
    ['kubelet', `system:node:${settings.nodeName}`],
    ['scheduler', 'system:kube-scheduler'],
    ['controller-manager', 'system:kube-controller-manager'],
  ];
  for (const [name, commonName] of servingCertificates) {
    await ensureLeafCertificate(paths.pki, name, ca, now, { commonName, ...node, usages: ['server'] });
  }
  const { nodeName } = settings;
  const servers = listControlPlanes(settings.controlPlanes, nodeName).map(({ url }) => url);
  await writeKubeconfigs(paths, { ca, nodeName, servers, now });
  return paths.pki;
}

async function runDemo(
  progress: Progress,
  paths: ClusterPaths,
  { settings, baseImage }: { settings: ClusterSettings; baseImage: string },
): Promise<void> {
  await progress.step('demo image', () => buildDemoImage(dockerClient(), baseImage));
  await progress.step('demo', () => deployDemo(paths));
  await progress.step('demo answers', async () => {
    const { clusterUrl, nodeUrl, answer } = await curlDemo(paths, settings.nodeIp);
    return `${clusterUrl} and ${nodeUrl} return "${answer}"`;
  });
}

function nextSteps(kubeconfig: string, demo: boolean): string {
  const command = userFacingCommand();
  const [up, down] = isBundle ? [`${command} up`, `${command} down`] : ['scripts/up', 'scripts/down'];
  const tries = [
    'kubectl get nodes,pods,services -A     # context "wherry" in ' + kubeconfig,
    `${`${command} get pods -A -w`.padEnd(38)} # Wherry's own CLI, with the commands and flags of kubectl`,
    ...(demo
      ? [
          'kubectl scale deployment demo --replicas=5 && kubectl rollout status deployment demo',
          'kubectl delete pod -l app=demo         # the pods are replaced',
          'kubectl logs -f deployment/demo',
        ]
      : [`${up.padEnd(38)} # deploys the demo`]),
    `${down.padEnd(38)} # removes the cluster, but keeps the data of PersistentVolumes`,
  ];
  return `\nThe cluster is up. Try:\n${tries.map((line) => `  ${line}\n`).join('')}`;
}

import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { RestClient } from '@wherry/client';
import { addOns } from '../../add-ons/add-on-list.ts';
import { type AppImages, appImages } from '../../add-ons/images/app-images.ts';
import { chooseNodejsSource } from '../../add-ons/images/node-image.ts';
import { type AddOnResult, keepAddOnsCurrent } from '../../add-ons/keep-add-ons-current.ts';
import { checkReplacements } from '../../checks/check-restart.ts';
import { warningTexts } from '../../checks/host-checks.ts';
import { customDnsDomain, dnsServiceIp } from '../../config/cluster-configuration.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import type { DaemonName } from '../../config/extra-args.ts';
import type { Host, Component } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemon, hostDaemons } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { type DaemonManager, alreadyRunning } from '../../daemons/managers/daemon-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { upServiceFolder } from '../../daemons/service-files.ts';
import { checkKubeletLink, createKubeletLink } from '../../host/files/kubelet-link.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { daemonCommandLine } from '../../host/processes/processes.ts';
import { Progress } from '../../host/progress.ts';
import { saveSysctls } from './sysctls.ts';

/** Context of the steps that start daemons. */
export interface DaemonContext {
  paths: ClusterPaths;
  host: Host;
  daemons: DaemonManager;
  progress: Progress;
  /** Returns whether a daemon must be restarted although it runs with the right flags. */
  mustRestart?: ((component: Component) => boolean) | undefined;
}

/** Context that the steps of `up`, `init`, `join` and `upgrade` share. */
export interface SetupContext extends DaemonContext {
  /** Images of the add-ons. Ask for them only after the kubelet has its current flags. */
  images: AppImages;
}

/**
 * Creates the folders of the cluster and the link /var/lib/kubelet, saves the kernel settings for `down` and `reset`, and
 * starts to build images.
 */
export async function beginSetup(paths: ClusterPaths, host: Host, progress: Progress): Promise<SetupContext> {
  for (const folder of [paths.state, paths.config, paths.run, paths.log]) mkdirSync(folder, { recursive: true });
  // The `down` of version 0.2.0 leaves this folder, which would make the host seem to be one of `up`.
  if (setupOf(host).hasServices) rmSync(upServiceFolder(paths), { recursive: true, force: true });
  createKubeletLink(paths);
  for (const warning of warningTexts([checkKubeletLink(paths, true)])) progress.warn(warning);
  saveSysctls(paths, familiesOf(host.cluster.networking));
  const daemons = chooseDaemonManager(paths, host);
  const nodejs = chooseNodejsSource(hostDaemon(paths, host, 'kubelet').args);
  const images = appImages(host.runtimeEndpoint, paths, setupOf(host).imageTags, nodejs);
  // An earlier kubelet that does not mount Node.js needs its images until it is replaced.
  const [kubelet] = await daemons.list(['kubelet']);
  if (kubelet === undefined || chooseNodejsSource(kubelet.command) === nodejs) void images.all();
  return { paths, host, daemons, images, progress };
}

/** Checks the running daemons that `runDaemon` would restart. @throws {CliError} if one would not start again */
export async function checkPendingRestarts({
  paths,
  host,
  daemons,
  mustRestart,
}: Omit<DaemonContext, 'progress'>): Promise<void> {
  const running = (await daemons.list()).filter(({ state }) => state === 'running');
  const restarted = hostDaemons(paths, host).filter((component) => {
    const old = running.find(({ name }) => name === component.name);
    return old && (mustRestart?.(component) || !isDeepStrictEqual(old.command, daemonCommandLine(component)));
  });
  await checkReplacements(paths, daemons, restarted);
}

/** Runs a daemon with its current flags, without waiting until it is healthy. Returns what was done. */
export async function runDaemon(
  { daemons, mustRestart }: Omit<DaemonContext, 'progress'>,
  component: Component,
): Promise<string> {
  const result = await daemons.ensure(component);
  if (result !== alreadyRunning || mustRestart?.(component) !== true) return result;
  await daemons.restart(component.name);
  return 'restarted';
}

/**
 * Starts a daemon, and waits until it is healthy.
 * @param run replacement for `runDaemon`, for daemons that need more work at their start
 * @returns the result of `run`
 */
export async function startDaemon(
  context: DaemonContext,
  component: Component,
  run: () => Promise<string> = () => runDaemon(context, component),
): Promise<string> {
  let result = '';
  await context.progress.step(component.name, async () => {
    result = await run();
    await waitUntilHealthy(context.daemons, component);
    return result;
  });
  return result;
}

/**
 * Starts all daemons of this host that run one of the programs, and waits until they are healthy. If none of them runs,
 * they start together. Otherwise they are replaced one after another, so that a failure leaves the others running.
 * @returns what was done, by the name of the daemon
 */
export async function startDaemons(
  context: DaemonContext,
  programs: readonly DaemonName[],
): Promise<Map<string, string>> {
  const components = hostDaemons(context.paths, context.host).filter(({ app, name }) =>
    programs.includes((app ?? name) as DaemonName),
  );
  const states = await context.daemons.list(components.map(({ name }) => name));
  const results = new Map<string, string>();
  if (states.every(({ state }) => state === 'stopped'))
    for (const component of components) results.set(component.name, await runDaemon(context, component));
  for (const component of components) {
    const run = async (): Promise<string> => results.get(component.name) ?? runDaemon(context, component);
    results.set(component.name, await startDaemon(context, component, run));
  }
  return results;
}

/** Updates the add-ons with the given names, or all, to the version of this program. */
export function updateAddOns(
  { paths, host, images, progress }: SetupContext,
  admin: RestClient,
  names: readonly string[] = addOns.map(({ name }) => name),
): Promise<AddOnResult[]> {
  const dnsDomain = customDnsDomain(host.cluster);
  const dnsAddress = dnsServiceIp(host.cluster);
  const volumeFolder = join(paths.state, 'local-path');
  return keepAddOnsCurrent(admin, { names, imageOf: images.of, dnsAddress, dnsDomain, volumeFolder, progress });
}

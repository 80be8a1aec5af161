import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { familyOf, pause } from '@wherry/basics';
import { builtInConfigurationFile } from '@wherry/cni';
import { recordPodEvent } from '../events.ts';
import { isOnBridge } from '../network/bridge/bridge.ts';
import { enableForwarding } from '../network/bridge/sysctl.ts';
import { CniNetwork } from '../network/cni/cni-network.ts';
import { NetworkReadiness } from '../network/cni/network-readiness.ts';
import { runtimeNetwork } from '../network/cni/runtime-network.ts';
import { findExistingSandboxes } from '../network/existing-sandboxes.ts';
import {
  cniConfigFolder,
  type NetworkOpener,
  pluginOptions,
  podCidrsOf,
  type PodNetworkOptions,
  waitForPodCidrs,
} from './network-opener.ts';

const maintenancePeriodMs = 3_600_000;

/** Opens the network of an add-on. It needs no podCIDR, because some add-ons assign addresses themselves. */
export async function openAddOnNetwork(input: PodNetworkOptions): Promise<NetworkOpener> {
  const { settings, local, observer, log, changed } = input;
  await enableForwarding([...settings.clusterCidrs, ...local.addresses].map(familyOf), log);
  // The file of the built-in network would take precedence over that of the add-on.
  await rm(join(cniConfigFolder(input), builtInConfigurationFile), { force: true });
  const { cni } = local.runtime;
  if (cni === undefined) return openForDocker(input);
  const readiness = new NetworkReadiness(() => cni.findProblem(), changed, log);
  observer.network = runtimeNetwork(readiness);
  return {
    run: (signal) => readiness.run(signal),
    openRecorded: () => readiness.check(),
    open: async (ownNode, signal) => async () => {
      const podCidrs = await waitForPodCidrs(settings, ownNode, signal);
      await cni
        .setPodCidr(podCidrs.join())
        .catch((error: unknown) => log.warn({ err: error }, 'pod range not sent to the runtime'));
    },
  };
}

async function openForDocker(input: PodNetworkOptions): Promise<NetworkOpener> {
  const { observer, log, changed } = input;
  // The sandboxes of the built-in network are replaced after a change to an add-on.
  const sandboxes = (await findExistingSandboxes(input.local.runtime)).filter(({ key }) => !isOnBridge(key));
  const cniOptions = { ...pluginOptions(input), podCidrs: () => podCidrsOf(input.settings, observer.node), changed };
  const network = await CniNetwork.open(cniOptions, sandboxes);
  observer.network = network;
  const checkFailed = (uid: string, message: string): void => {
    const pod = input.pods().find(({ metadata }) => metadata.uid === uid);
    if (pod !== undefined) recordPodEvent(input, pod, 'Warning', 'FailedCheckPodNetwork', message);
  };
  return {
    run: (signal) => network.readiness.run(signal),
    openRecorded: () => network.readiness.check(),
    open: async (_, signal) => async () => {
      for (await network.readiness.check(); !signal.aborted; await pause(maintenancePeriodMs, signal))
        await network
          .maintain(checkFailed)
          .catch((error: unknown) => log.warn({ err: error }, 'pod network not checked'));
    },
  };
}

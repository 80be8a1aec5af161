import { loadKubeconfig, RestClient } from '@wherry/client';
import { type CheckContext, checkFlag, checkListenAddress } from '@wherry/daemon';
import { nodePortAddresses } from '../core/nodeport-addresses.ts';
import { checkProxyFlags, configuredFamilies, ipvsSchedulerOf, listenAddresses, type proxyFlags } from '../flags.ts';
import { findMode } from './modes.ts';

/** Does the steps of `runProxy` that can reject a flag or a file, without touching the kernel. */
export async function checkStart({ flags }: CheckContext<typeof proxyFlags>): Promise<void> {
  checkProxyFlags(flags);
  if (findMode(flags.proxyMode).name === 'ipvs') ipvsSchedulerOf(flags);
  nodePortAddresses(configuredFamilies(flags)[0], flags.nodeportAddresses, [], undefined);
  const { healthListen, metricsListen } = listenAddresses(flags);
  await checkFlag('--healthz-bind-address', healthListen?.host, checkListenAddress);
  await checkFlag('--metrics-bind-address', metricsListen?.host, checkListenAddress);
  await checkFlag('--kubeconfig', flags.kubeconfig, (path) => new RestClient(loadKubeconfig({ path }).config).close());
}

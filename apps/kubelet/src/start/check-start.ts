import { readFile } from 'node:fs/promises';
import { isForbiddenKubeletLabel } from '@wherry/api';
import { isLabelValue, isQualifiedName } from '@wherry/apimachinery';
import { type CheckContext, checkFlag, checkListenAddress } from '@wherry/daemon';
import { CertificateFiles } from '../bootstrap/certificate-files.ts';
import { checkClientCredentials } from '../bootstrap/client-credentials.ts';
import { isCgroupV2 } from '../cgroups/cgroupfs.ts';
import { openCredentialProviders } from '../images/credential-provider.ts';
import { parseNetworkSettings } from '../network/bridge/network-settings.ts';
import { nodeNameOf } from '../node/host-info.ts';
import { parseNodeIp } from '../node/node-addresses.ts';
import { parseTaint } from '../node/node-object.ts';
import type { kubeletFlags } from '../options.ts';
import { parseAllowedSysctls } from '../pod/admission/sysctls.ts';

type Context = CheckContext<typeof kubeletFlags>;

/** Does the steps of `runKubelet` that can reject a flag or a file, without the container runtime. */
export async function checkStart({ flags, given, log }: Context): Promise<void> {
  parseNetworkSettings(flags);
  parseNodeIp(flags.nodeIp);
  parseAllowedSysctls(flags.allowedUnsafeSysctls);
  checkRegistration(flags);
  await checkFlag('--address', flags.address, checkListenAddress);
  if (flags.healthzPort !== 0) await checkFlag('--healthz-bind-address', flags.healthzBindAddress, checkListenAddress);
  await checkFlag('--image-credential-provider-config', flags.imageCredentialProviderConfig, () =>
    openCredentialProviders(flags),
  );
  if (flags.swapBehavior === 'LimitedSwap' && !isCgroupV2(''))
    throw new Error('--swap-behavior: LimitedSwap needs cgroup v2, and this host has cgroup v1');
  // No pod would start without this file.
  if (given.has('resolvConf')) await checkFlag('--resolv-conf', flags.resolvConf, readFile);
  if (!given.has('kubeconfig')) return;
  const { kubeconfig, bootstrapKubeconfig, rotateCertificates: rotate } = flags;
  const files = new CertificateFiles(flags.certDir || `${flags.rootDir}/pki`, 'kubelet-client');
  const nodeName = nodeNameOf(flags.hostnameOverride);
  await checkFlag('--kubeconfig', kubeconfig, () =>
    checkClientCredentials({ kubeconfig, bootstrapKubeconfig, rotate, files, nodeName, log, now: Date.now }),
  );
}

/** Finds labels and taints for which the apiserver would reject the Node, so that the kubelet would never register. */
function checkRegistration({ nodeLabels, registerWithTaints }: Context['flags']): void {
  for (const { key, value = '' } of registerWithTaints.map(parseTaint)) checkPair('--register-with-taints', key, value);
  for (const [key, value] of Object.entries(nodeLabels)) {
    checkPair('--node-labels', key, value);
    if (isForbiddenKubeletLabel(key))
      throw new Error(
        `--node-labels: a kubelet may not set the label ${key}; only an administrator can add it to a node`,
      );
  }
}

function checkPair(flag: string, key: string, value: string): void {
  const [problem] = [...isQualifiedName(key), ...isLabelValue(value)];
  if (problem !== undefined) throw new Error(`${flag}: invalid ${key}=${value}: ${problem}`);
}

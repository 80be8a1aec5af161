import { existsSync } from 'node:fs';
import { familiesOf } from '../../config/cluster-ranges.ts';
import type { Host } from '../../config/host.ts';
import { asWarning, type Finding } from '../../host/finding.ts';
import { hostRecordPath } from '../../host/host.ts';
import type { NodeAddresses } from '../../host/network/node-addresses.ts';
import type { RuntimeFacts } from '../../runtimes/engine-facts.ts';
import { withContainerRemedies } from '../container/container-remedies.ts';
import { gatherHost, type HostQuery } from '../facts/gather-host.ts';
import { checkNodeLinks } from '../network/check-node-link.ts';
import { checkDockerForwarding } from '../network/docker-forwarding.ts';
import { checkOtherKubernetes, findOtherServices } from '../network/other-kubernetes.ts';
import { checkApiSegment } from './check-api-address.ts';
import { checkTimeSync } from './check-clock.ts';
import { checkCniPlugins, findConfiguredPlugins } from './check-cri.ts';
import { checkDiskSpeed } from './check-disk-speed.ts';
import { checkFirewall } from './check-firewall.ts';
import { checkRanges, gatherRoutes } from './check-ranges.ts';
import { checkResolver } from './check-resolver.ts';
import { checkSeLinux } from './check-selinux.ts';
import { checkWireguard } from './check-wireguard.ts';
import { evaluateHost } from './evaluate-host.ts';
import { checkLateLink, checkNetworkSupport } from './network-support.ts';
import { withRaspberryPiRemedies } from './raspberry-pi.ts';

// The checks of `doctor`, `up`, `init`, `join` and `restore`. They are in two parts, because `join` learns the
// configuration of the cluster late.

/** Runs the checks that do not depend on the configuration of the cluster. */
export async function checkMachine(
  query: HostQuery & Pick<Host, 'role' | 'kubeletExtraArgs'>,
): Promise<{ findings: Finding[]; engine: RuntimeFacts }> {
  const facts = await gatherHost(query);
  const late = await checkLateLink(query.nodeIp);
  const findings = evaluateHost(facts, query.role).map((one) => (one.check === late?.check ? late : one));
  // This finding is first, because it explains those about ports.
  findings.unshift(...checkOtherKubernetes(await findOtherServices(), existsSync(hostRecordPath(query.paths))));
  findings.push(...(await checkSeLinux()));
  findings.push(...(await checkDiskSpeed(facts.disks)));
  findings.push(...(await checkTimeSync()));
  // Only root can read the settings of the kubelet, which may name another resolver.
  if (facts.root)
    findings.push(...(await checkResolver(query.nodeIp, query.kubeletExtraArgs).catch(unreadableResolver)));
  return { findings: withContainerRemedies(withRaspberryPiRemedies(findings)), engine: facts.engine };
}

/** Runs the checks that depend on the ranges, the proxy mode and the pod network of the cluster. */
export async function checkMachineForCluster(
  host: NodeAddresses & Pick<Host, 'role' | 'cluster' | 'localControlPlanes'>,
  engine: RuntimeFacts,
): Promise<Finding[]> {
  const { cluster } = host;
  return [
    ...withRaspberryPiRemedies(await checkNetworkSupport(cluster)),
    ...(cluster.podNetwork.backend === 'wireguard' ? withContainerRemedies(await checkWireguard()) : []),
    ...(host.role === 'control-plane' ? await checkApiSegment(cluster) : []),
    ...checkCniPlugins(engine, cluster.podNetwork.backend, existsSync, await findConfiguredPlugins()),
    // A VPN comes and goes, and released versions set up hosts with such routes.
    ...checkRanges(cluster, await gatherRoutes(familiesOf(cluster.networking))).map(asWarning),
    ...(await checkNodeLinks(host)),
    ...(await checkDockerForwarding()),
    ...(await checkFirewall(host)),
  ];
}

function unreadableResolver({ message }: Error): Finding[] {
  return [{ check: 'resolver', ok: false, fatal: false, problem: message, remedy: 'repair the file' }];
}

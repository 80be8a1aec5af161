import { type Finding, finding, onlyRootMessage } from '../../host/finding.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { configure, loadOnOuterHost } from './container-remedies.ts';
import type { ContainerFacts } from '../facts/gather-container.ts';

/** The approximate size of the iptables rules of a Service with one endpoint, in a netlink message. */
const bytesPerService = 4096;
const wantedSendBufferBytes = 1024 * bytesPerService;

/** Checks the configuration of a system container, and that of its outer host. */
export function checkContainer(facts: HostFacts, container: ContainerFacts): Finding[] {
  const kind = facts.isInUserNamespace
    ? 'LXC, unprivileged: no NFS or block volumes, and OOM scores cannot be lowered'
    : 'LXC, privileged';
  return [
    finding('container', true, { found: kind }),
    checkNesting(container),
    checkLxcfs(container),
    checkBridgeFilter(facts),
    ...(facts.isInUserNamespace ? [checkSendBuffer(container)] : []),
  ];
}

function checkNesting({ allowsNesting }: ContainerFacts): Finding {
  return finding('nesting', allowsNesting !== false, {
    found: allowsNesting ? 'allowed' : onlyRootMessage,
    fatal: true,
    problem: 'this container may not run containers: no pod can start',
    remedy: configure({
      proxmox: 'features: nesting=1',
      lxc: 'lxc.apparmor.allow_nesting = 1',
      incus: 'security.nesting=true',
    }),
  });
}

function checkLxcfs({ hasLxcfs }: ContainerFacts): Finding {
  return finding('lxcfs', hasLxcfs, {
    found: 'mounted',
    problem: 'without lxcfs, the node may report the memory and CPUs of the outer host, and get more pods than fit',
    remedy: 'on the outer host, install and start lxcfs; then restart the container',
  });
}

/** The kernel loads the other modules of the pod network on demand, also for a container. */
function checkBridgeFilter({ sysctls }: HostFacts): Finding {
  return finding('br_netfilter', 'net/bridge/bridge-nf-call-iptables' in sysctls, {
    found: 'loaded',
    fatal: true,
    problem: 'the pod network needs the kernel module br_netfilter, which a container cannot load',
    remedy: loadOnOuterHost('br_netfilter'),
  });
}

/** In a user namespace, iptables and nft may not enlarge the buffer, and a whole transaction must fit into it. */
function checkSendBuffer({ sendBufferBytes }: ContainerFacts): Finding {
  const services = Math.floor(sendBufferBytes / bytesPerService / 10) * 10;
  return finding('netlink buffer', sendBufferBytes >= wantedSendBufferBytes, {
    found: `enough for about ${services} Services`,
    problem: `kube-proxy cannot write the rules of more than about ${services} Services in this container`,
    remedy: `on the outer host, run "sysctl -w net.core.wmem_default=${wantedSendBufferBytes}", and add the setting to /etc/sysctl.d/wherry.conf`,
  });
}

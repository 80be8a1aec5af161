import { shellWord } from '@wherry/basics';
import { finding, onlyRootMessage, type Finding } from '../../host/finding.ts';
import { installHint } from '../../host/packages.ts';
import { liveRestoreRemedy } from '../../runtimes/docker-configuration.ts';
import { checkContainer } from '../container/check-container.ts';
import { type HostFacts, requiredPrograms } from '../facts/host-facts.ts';
import { checkCgroups } from './check-cgroups.ts';
import { checkClock } from './check-clock.ts';
import { checkCri } from './check-cri.ts';

/** Numbers of Linux capabilities, see capabilities(7). */
const capability = { NET_ADMIN: 12n, SYS_ADMIN: 21n, SYS_RESOURCE: 24n } as const;
const gib = 1 << 30;
/** Minimum version of the Docker API. Docker 20.10 introduced it. */
const minEngineApi = [1, 41];
const minKernel = [4, 19];
const minNoswapKernel = [6, 4];
const disableSwap = 'disable swap with "swapoff -a", and remove it from /etc/fstab';
/** Shares of free disk space below which the kubelet evicts pods: nodefs.available and imagefs.available. */
const minFreeShare = { data: 0.1, images: 0.15 } as const;
const minMemoryBytes = { 'control-plane': 0.9 * gib, worker: 0.45 * gib };

/** Checks the facts about a host that matter in every cluster. The findings have the order in which they are shown. */
export function evaluateHost(facts: HostFacts, role: 'control-plane' | 'worker'): Finding[] {
  return [
    checkRoot(facts),
    checkKernel(facts),
    ...(facts.container ? checkContainer(facts, facts.container) : []),
    checkCapabilities(facts),
    checkCgroups(facts),
    checkEngine(facts),
    ...checkLiveRestore(facts),
    ...checkPrograms(facts),
    checkTrustStore(facts),
    ...checkSysctls(facts),
    checkModule(facts, 'overlay', 'the layers of container images', false),
    // A container has a stricter check of this module.
    ...(facts.container ? [] : [checkModule(facts, 'br_netfilter', 'the pod network', true)]),
    checkModule(facts, 'vxlan', 'the pod network backend vxlan (not for host-gw)', false),
    ...checkPorts(facts),
    checkMemory(facts, minMemoryBytes[role]),
    checkSwap(facts),
    ...checkSwappedSecrets(facts),
    ...checkDisks(facts),
    checkNodeName(facts),
    checkHostname(facts),
    checkAddress(facts),
    checkClock(facts.now),
  ];
}

function checkRoot(facts: HostFacts): Finding {
  return finding('root', facts.root, {
    found: 'yes',
    problem: 'not run as root, so some checks are left out',
    remedy: 'run the command with sudo',
  });
}

function checkKernel({ kernel: release }: HostFacts): Finding {
  return finding('kernel', !isOlder(versionNumbers(release), minKernel), {
    found: release,
    problem: `kernel ${release} is too old: ${minKernel.join('.')} or newer is required`,
    remedy: 'install a newer kernel',
  });
}

function checkCapabilities({ capabilities, root: isRoot }: HostFacts): Finding {
  if (!isRoot) return finding('capabilities', true, { found: onlyRootMessage });
  const isMissing = (number: bigint): boolean => ((capabilities >> number) & 1n) === 0n;
  const needed = (['NET_ADMIN', 'SYS_ADMIN'] as const).filter((name) => isMissing(capability[name]));
  if (needed.length > 0) {
    return finding('capabilities', false, {
      fatal: true,
      problem: `missing ${needed.map((name) => `CAP_${name}`).join(' and ')}: the pod network and volumes cannot be set up`,
      remedy: 'run Wherry directly on a host, or in a privileged container',
    });
  }
  return finding('capabilities', !isMissing(capability.SYS_RESOURCE), {
    found: 'all required capabilities',
    problem: 'missing CAP_SYS_RESOURCE: privileged pods start only with containerd, and OOM scores cannot be lowered',
    remedy: 'if you need privileged pods, grant CAP_SYS_RESOURCE to this host or container',
  });
}

function checkEngine(facts: HostFacts): Finding {
  const { engine: found, root: isRoot, packageManager, capabilities } = facts;
  const canLowerOomScores = ((capabilities >> capability.SYS_RESOURCE) & 1n) === 1n && !facts.isInUserNamespace;
  if ('cri' in found) return checkCri(found.cri, facts, canLowerOomScores);
  if (!found.answers && !isRoot && found.problem.includes('EACCES'))
    return finding('container runtime', true, { found: onlyRootMessage });
  const install = installHint('dockerd', packageManager);
  if (!found.answers && /containerd|crio|Container Runtime Interface/.test(`${found.endpoint} ${found.problem}`)) {
    const remedy = found.endpoint.includes('crio')
      ? 'install CRI-O (docs/runtimes.md) or start it (systemctl start crio)'
      : `install containerd (${installHint('containerd', packageManager)}) or start it (systemctl start containerd)`;
    return finding('container runtime', false, {
      fatal: true,
      problem: `no CRI runtime answers on ${found.endpoint}: ${found.problem}`,
      remedy,
    });
  }
  if (!found.answers) {
    return finding('Docker', false, {
      fatal: true,
      problem: `no Docker engine answers on ${found.endpoint}: ${found.problem}`,
      remedy: `install Docker (${install}) or start it (systemctl start docker); for another runtime or socket, use --container-runtime`,
    });
  }
  if (found.unusable !== undefined) {
    const { problem, remedy } = found.unusable;
    return finding('Docker', false, { fatal: true, problem, remedy: `${remedy}: ${install}` });
  }
  if (isOlder(versionNumbers(found.apiVersion), minEngineApi)) {
    return finding('Docker', false, {
      fatal: true,
      problem: `Docker ${found.version} is too old: it has API version ${found.apiVersion}, and ${minEngineApi.join('.')} or newer is required`,
      remedy: 'install Docker 20.10 or newer',
    });
  }
  const { version, apiVersion, cgroupDriver, storageDriver } = found;
  return finding('Docker', storageDriver !== 'vfs', {
    found: `${version}, API ${apiVersion}, cgroup driver ${cgroupDriver}, storage ${storageDriver}`,
    problem:
      'Docker uses the storage driver vfs, which copies the whole image for every container: this is slow and fills the disk',
    remedy:
      "move Docker's data-root to a file system that overlay2 supports (ext4, xfs with ftype=1, or ZFS 2.2 or newer)",
  });
}

function checkLiveRestore({ engine }: HostFacts): Finding[] {
  if (!engine.answers || 'cri' in engine || engine.unusable !== undefined) return [];
  const problem = 'live-restore is off: each restart or upgrade of Docker ends all pods of this host';
  return [finding('live-restore', engine.liveRestore, { found: 'on', problem, remedy: liveRestoreRemedy })];
}

function checkPrograms({ programs: present, packageManager }: HostFacts): Finding[] {
  return requiredPrograms.map(({ name, fatal, without }) =>
    finding(name, present[name] === true, {
      found: 'installed',
      fatal,
      problem: `${name} is not installed: ${without}`,
      remedy: installHint(name, packageManager),
    }),
  );
}

function checkTrustStore({ hasTrustStore, packageManager }: HostFacts): Finding {
  return finding('CA certificates', hasTrustStore, {
    found: 'installed',
    problem: 'the CA certificates of the distribution are not installed: no public image can be pulled',
    remedy: `run "${installHint('CA certificates', packageManager)}", and restart the container runtime`,
  });
}

/** Checks kernel settings. The daemons set them, so it is sufficient that they are writable. */
function checkSysctls({ sysctls: all, root: isRoot }: HostFacts): Finding[] {
  const wanted = [
    ['net/ipv4/ip_forward', 'no traffic is forwarded to pods', true],
    ['net/bridge/bridge-nf-call-iptables', 'pods cannot reach pods on the same node through a Service', false],
  ] as const;
  return wanted.flatMap(([name, without, fatal]) => {
    const setting = all[name];
    // The setting does not exist without the module br_netfilter, which has its own check.
    if (setting === undefined) return [];
    const key = name.replaceAll('/', '.');
    if (!isRoot && setting.value !== '1')
      return finding(key, true, { found: `${setting.value}; only root can see whether it can be set` });
    return finding(key, setting.value === '1' || setting.writable, {
      found: setting.value === '1' ? '1' : `${setting.value}, will be set to 1`,
      fatal,
      problem: `${key} is ${setting.value} and cannot be changed here: ${without}`,
      remedy: `sysctl -w ${key}=1 on the host, or mount /proc/sys writable`,
    });
  });
}

function checkModule({ modules }: HostFacts, name: keyof HostFacts['modules'], use: string, fatal: boolean): Finding {
  const present = modules[name];
  return finding(name, present !== false, {
    found: present === true ? 'available' : 'cannot be detected from here',
    fatal,
    problem: `the kernel module ${name} is not available; it is needed for ${use}`,
    remedy: `load it with "modprobe ${name}", or install a kernel that includes it`,
  });
}

function checkPorts({ portsTaken, root: isRoot, hasCluster }: HostFacts): Finding[] {
  return portsTaken.map(({ port, holder }) => {
    if (holder === undefined && !isRoot && hasCluster)
      return finding(`port ${port}`, true, { found: 'in use; only root can see whether by a daemon of this cluster' });
    const source = holder === undefined ? 'another process' : `${holder.name} (process ${holder.pid})`;
    return finding(`port ${port}`, holder?.ours === true, {
      found: `in use by ${source}, a daemon of this cluster`,
      fatal: true,
      problem: `port ${port} is in use by ${source}`,
      remedy:
        holder === undefined
          ? `find the process with: ${isRoot ? '' : 'sudo '}ss -ltnp 'sport = :${port}'`
          : `stop process ${holder.pid}`,
    });
  });
}

function checkMemory({ memory: { totalBytes }, cpus }: HostFacts, wantedBytes: number): Finding {
  return finding('memory', totalBytes >= wantedBytes, {
    found: `${formatGib(totalBytes)}, ${cpus} CPUs`,
    problem: `only ${formatGib(totalBytes)} of memory, which leaves little for pods`,
    remedy: `increase the memory of this host to ${Math.ceil((wantedBytes / gib) * 2) / 2} GiB or more`,
  });
}

function checkSwap({ memory: { swapBytes }, engine }: HostFacts): Finding {
  const isLimited = !('swapLimit' in engine) || engine.swapLimit;
  return finding('swap', swapBytes === 0 || isLimited, {
    found: swapBytes === 0 ? 'off' : `${formatGib(swapBytes)}; kubelet.swap-behavior decides which pods use it`,
    problem: `${formatGib(swapBytes)} of swap is enabled, and the kernel cannot limit it: pods that reach their memory limit may become slow instead of being restarted`,
    remedy: disableSwap,
  });
}

function checkSwappedSecrets({ canSwapSecrets, memory, kernel }: HostFacts): Finding[] {
  const isOld = isOlder(versionNumbers(kernel), minNoswapKernel);
  const isAtRisk = canSwapSecrets ?? (memory.swapBytes > 0 && isOld);
  const problem =
    'the Secrets and tokens of pods can be written to the swap space, because tmpfs lacks the option noswap';
  const remedy = isOld ? `${disableSwap}; or install Linux ${minNoswapKernel.join('.')} or newer` : disableSwap;
  return isAtRisk ? [{ check: 'Secrets', ok: false, fatal: false, problem, remedy }] : [];
}

function checkDisks({ disks: all, evictsForDisk }: HostFacts): Finding[] {
  return all.map(({ path, freeBytes, totalBytes, hasImages }) => {
    const minShare = hasImages && evictsForDisk ? minFreeShare.images : minFreeShare.data;
    const effect = evictsForDisk
      ? `below ${minShare * 100}%, the kubelet evicts pods`
      : 'if it is full, pods and the store stop working';
    return finding(`disk ${path}`, freeBytes >= totalBytes * minShare && freeBytes >= gib, {
      found: `${formatGib(freeBytes)} of ${formatGib(totalBytes)} free`,
      fatal: freeBytes < gib / 4,
      problem: `only ${formatGib(freeBytes)} of ${formatGib(totalBytes)} free on ${path}: ${effect}`,
      remedy: 'free disk space, for example with "docker system prune", or use a larger disk',
    });
  });
}

function checkNodeName({ node: { name } }: HostFacts): Finding {
  const label = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
  const right = name.length <= 253 && name.split('.').every((part) => part.length <= 63 && label.test(part));
  return finding('node name', right, {
    found: name,
    fatal: true,
    problem: `the node name ${JSON.stringify(name)} is not a valid DNS name: use lower-case letters, digits, "-" and "."`,
    remedy: 'change the host name (hostnamectl set-hostname NAME), or use --node-name NAME',
  });
}

function checkHostname({ hostname: { name, addresses } }: HostFacts): Finding {
  return finding('hostname', addresses.length > 0, {
    found: `${name} resolves to ${addresses.join(', ')}`,
    problem: `the host name ${name} does not resolve, which delays programs such as sudo`,
    remedy: `add it to /etc/hosts: printf '%s\\n' ${shellWord(`127.0.1.1 ${name}`)} >> /etc/hosts`,
  });
}

function checkAddress({ node: { ip }, links }: HostFacts): Finding {
  const link = links.find(({ addresses }) => addresses.includes(ip));
  if (link === undefined) {
    return finding('address', false, {
      fatal: true,
      problem: `${ip} is not an address of this host`,
      remedy: 'if the host has a new address, run "wherry move"; for init and join, give its address with --node-ip',
    });
  }
  return finding('address', true, { found: `${ip} on ${link.name}, MTU ${link.mtu ?? 'unknown'}` });
}

function versionNumbers(version: string): number[] {
  return (/^\d+(\.\d+)*/.exec(version)?.[0] ?? '0').split('.').map(Number);
}

function isOlder(version: readonly number[], than: readonly number[]): boolean {
  for (const [index, wanted] of than.entries()) {
    const part = version[index] ?? 0;
    if (part !== wanted) return part < wanted;
  }
  return false;
}

function formatGib(bytes: number): string {
  return `${(bytes / gib).toFixed(1)} GiB`;
}

import type { LifecycleHandler, Probe } from '@wherry/api';
import {
  sortedDistinct,
  containerViolation,
  containerNames,
  quoteList,
  describePodAndContainers,
  describeContainers,
  type AnyContainer,
  type PodSecurityCheck,
  type CheckedPod,
  type PodSecurityViolation,
} from './pod-security-check.ts';

const hostNamespaces: PodSecurityCheck = {
  since: 0,
  find({ spec }) {
    const set = (['hostNetwork', 'hostPID', 'hostIPC'] as const).filter((name) => spec[name] === true);
    if (set.length === 0) return undefined;
    return { reason: 'host namespaces', detail: set.map((name) => `${name}=true`).join(', ') };
  },
};

const defaultCapabilities = new Set(
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(
    ' ',
  ),
);
const capabilitiesBaseline: PodSecurityCheck = {
  since: 0,
  find(pod) {
    const added = ({ securityContext }: AnyContainer): string[] =>
      (securityContext?.capabilities?.add ?? []).filter((name) => !defaultCapabilities.has(name));
    const all = sortedDistinct(pod.containers.flatMap(added));
    const what = `must not include ${quoteList(all)} in securityContext.capabilities.add`;
    return containerViolation(pod, 'non-default capabilities', (container) => added(container).length > 0, what);
  },
};

const hostPathVolumes: PodSecurityCheck = {
  since: 0,
  find({ spec }) {
    const bad = (spec.volumes ?? []).filter((volume) => volume.hostPath !== undefined).map(({ name }) => name);
    if (bad.length === 0) return undefined;
    return { reason: 'hostPath volumes', detail: `${bad.length === 1 ? 'volume' : 'volumes'} ${quoteList(bad)}` };
  },
};

const hostPorts: PodSecurityCheck = {
  since: 0,
  find({ containers }) {
    const portsOf = ({ ports }: AnyContainer): number[] =>
      (ports ?? []).map(({ hostPort }) => hostPort ?? 0).filter((port) => port !== 0);
    const bad = containerNames(containers.filter((container) => portsOf(container).length > 0));
    if (bad.length === 0) return undefined;
    const ports = sortedDistinct(containers.flatMap(portsOf).map(String));
    const verb = bad.length === 1 ? 'uses' : 'use';
    return {
      reason: 'hostPort',
      detail: `${describeContainers(bad)} ${verb} ${ports.length === 1 ? 'hostPort' : 'hostPorts'} ${ports.join(', ')}`,
    };
  },
};

const hostProbes: PodSecurityCheck = {
  since: 34,
  find({ containers }) {
    const bad = containers.filter((container) => hostsOf(container).length > 0);
    if (bad.length === 0) return undefined;
    const hosts = sortedDistinct(bad.flatMap(hostsOf));
    const verb = bad.length === 1 ? 'uses' : 'use';
    const noun = hosts.length === 1 ? 'probe or lifecycle host' : 'probe or lifecycle hosts';
    return {
      reason: 'probe or lifecycle host',
      detail: `${describeContainers(sortedDistinct(containerNames(bad)))} ${verb} ${noun} ${quoteList(hosts)}`,
    };
  },
};

function hostsOf({ livenessProbe, readinessProbe, startupProbe, lifecycle }: AnyContainer): string[] {
  const handlers: (Probe | LifecycleHandler | undefined)[] = [
    livenessProbe,
    readinessProbe,
    startupProbe,
    lifecycle?.postStart,
    lifecycle?.preStop,
  ];
  return handlers
    .flatMap((handler) => [handler?.httpGet?.host, handler?.tcpSocket?.host])
    .filter((host) => !!host) as string[];
}

const privileged: PodSecurityCheck = {
  since: 0,
  find: (pod) =>
    containerViolation(
      pod,
      'privileged',
      ({ securityContext }) => securityContext?.privileged === true,
      'must not set securityContext.privileged=true',
    ),
};

const procMount: PodSecurityCheck = {
  since: 0,
  find(pod, minor) {
    if (minor >= 35 && pod.spec.hostUsers === false) return undefined;
    const odd = ({ securityContext }: AnyContainer): boolean => (securityContext?.procMount ?? 'Default') !== 'Default';
    const values = sortedDistinct(
      pod.containers.filter(odd).map(({ securityContext }) => securityContext?.procMount ?? ''),
    );
    return containerViolation(pod, 'procMount', odd, `must not set securityContext.procMount to ${quoteList(values)}`);
  },
};

const seLinux: PodSecurityCheck = {
  since: 0,
  find({ spec, containers }, minor) {
    const types = new Set([
      '',
      'container_t',
      'container_init_t',
      'container_kvm_t',
      ...(minor >= 31 ? ['container_engine_t'] : []),
    ]);
    const badTypes: string[] = [];
    let user = false;
    let role = false;
    const fails = (
      options: { type?: string | undefined; user?: string | undefined; role?: string | undefined } | undefined,
    ): boolean => {
      if (options === undefined) return false;
      const bad = !types.has(options.type ?? '');
      if (bad) badTypes.push(options.type ?? '');
      user ||= !!options.user;
      role ||= !!options.role;
      return bad || !!options.user || !!options.role;
    };
    const podFails = fails(spec.securityContext?.seLinuxOptions);
    const bad = containerNames(containers.filter(({ securityContext }) => fails(securityContext?.seLinuxOptions)));
    if (!podFails && bad.length === 0) return undefined;
    const found = sortedDistinct(badTypes);
    const wrong = [
      ...(found.length > 0 ? [`${found.length === 1 ? 'type' : 'types'} ${quoteList(found)}`] : []),
      ...(user ? ['user may not be set'] : []),
      ...(role ? ['role may not be set'] : []),
    ];
    return {
      reason: 'seLinuxOptions',
      detail: `${describePodAndContainers(podFails, bad)} set forbidden securityContext.seLinuxOptions: ${wrong.join('; ')}`,
    };
  },
};

const safeSysctls: readonly [number, string][] = [
  [0, 'kernel.shm_rmid_forced'],
  [0, 'net.ipv4.ip_local_port_range'],
  [0, 'net.ipv4.tcp_syncookies'],
  [0, 'net.ipv4.ping_group_range'],
  [0, 'net.ipv4.ip_unprivileged_port_start'],
  [27, 'net.ipv4.ip_local_reserved_ports'],
  [29, 'net.ipv4.tcp_keepalive_time'],
  [29, 'net.ipv4.tcp_fin_timeout'],
  [29, 'net.ipv4.tcp_keepalive_intvl'],
  [29, 'net.ipv4.tcp_keepalive_probes'],
  [32, 'net.ipv4.tcp_rmem'],
  [32, 'net.ipv4.tcp_wmem'],
  [37, 'net.ipv4.tcp_slow_start_after_idle'],
  [37, 'net.ipv4.tcp_notsent_lowat'],
];
const sysctls: PodSecurityCheck = {
  since: 0,
  find({ spec }, minor) {
    const safe = new Set(safeSysctls.filter(([since]) => minor >= since).map(([, name]) => name));
    const bad = (spec.securityContext?.sysctls ?? []).map(({ name }) => name).filter((name) => !safe.has(name));
    return bad.length === 0 ? undefined : { reason: 'forbidden sysctls', detail: bad.join(', ') };
  },
};

const appArmor: PodSecurityCheck = {
  since: 0,
  find({ metadata, spec, containers }) {
    const allowed = (type: string | undefined): boolean =>
      type === undefined || type === 'RuntimeDefault' || type === 'Localhost';
    const podType = spec.securityContext?.appArmorProfile?.type;
    const bad = containers.filter(({ securityContext }) => !allowed(securityContext?.appArmorProfile?.type));
    const annotations = Object.entries(metadata.annotations ?? {})
      .filter(
        ([key, value]) =>
          key.startsWith('container.apparmor.security.beta.kubernetes.io/') &&
          !/^$|^runtime\/default$|^localhost\//.test(value),
      )
      .map(([key, value]) => `${key}=${JSON.stringify(value)}`);
    const parts: string[] = [];
    if (!allowed(podType) || bad.length > 0) {
      const types = sortedDistinct(
        [podType, ...bad.map(({ securityContext }) => securityContext?.appArmorProfile?.type)].filter(
          (type) => !allowed(type),
        ) as string[],
      );
      parts.push(
        `${describePodAndContainers(!allowed(podType), containerNames(bad))} must not set AppArmor profile type to ${quoteList(types)}`,
      );
    }
    if (annotations.length > 0) {
      const noun = annotations.length === 1 ? 'annotation' : 'annotations';
      parts.push(`${noun} ${sortedDistinct(annotations).join(', ')}`);
    }
    if (parts.length === 0) return undefined;
    return {
      reason:
        annotations.length + bad.length + (allowed(podType) ? 0 : 1) === 1
          ? 'forbidden AppArmor profile'
          : 'forbidden AppArmor profiles',
      detail: parts.join(' and '),
    };
  },
};

export const isAllowedSeccompProfile = (type: string | undefined): boolean =>
  type === 'RuntimeDefault' || type === 'Localhost';

/** Returns a violation if the pod or a container sets a seccomp profile that is not allowed. */
export function seccompViolation({ spec, containers }: CheckedPod): PodSecurityViolation | undefined {
  const podType = spec.securityContext?.seccompProfile?.type;
  const podFails = podType !== undefined && !isAllowedSeccompProfile(podType);
  const typeOf = ({ securityContext }: AnyContainer): string | undefined => securityContext?.seccompProfile?.type;
  const bad = containers.filter(
    (container) => typeOf(container) !== undefined && !isAllowedSeccompProfile(typeOf(container)),
  );
  if (!podFails && bad.length === 0) return undefined;
  const values = sortedDistinct([...(podFails ? [podType] : []), ...bad.map((container) => typeOf(container) ?? '')]);
  return {
    reason: 'seccompProfile',
    detail: `${describePodAndContainers(podFails, containerNames(bad))} must not set securityContext.seccompProfile.type to ${quoteList(values)}`,
  };
}

const seccompBaseline: PodSecurityCheck = { since: 19, find: seccompViolation };

const windowsHostProcess: PodSecurityCheck = {
  since: 0,
  find({ spec, containers }) {
    const podFails = spec.securityContext?.windowsOptions?.hostProcess === true;
    const bad = containerNames(
      containers.filter(({ securityContext }) => securityContext?.windowsOptions?.hostProcess === true),
    );
    if (!podFails && bad.length === 0) return undefined;
    return {
      reason: 'hostProcess',
      detail: `${describePodAndContainers(podFails, bad)} must not set securityContext.windowsOptions.hostProcess=true`,
    };
  },
};

/** The checks of the baseline level, in the order of upstream's check IDs. Violations are reported in this order. */
export const baselineChecks: readonly PodSecurityCheck[] = [
  appArmor,
  capabilitiesBaseline,
  hostNamespaces,
  hostPathVolumes,
  hostPorts,
  hostProbes,
  privileged,
  procMount,
  seLinux,
  seccompBaseline,
  sysctls,
  windowsHostProcess,
];
/** Baseline checks that the restricted level replaces by stricter ones. */
export const baselineOnlyChecks: readonly PodSecurityCheck[] = [capabilitiesBaseline, hostPathVolumes, seccompBaseline];

import type { Container, EphemeralContainer, Pod } from '@wherry/api';
import { CliError } from '@wherry/command-line';

/** Names of the debugging profiles (KEP-1441), which determine the container's security context. */

export const debugProfileNames = ['legacy', 'general', 'baseline', 'restricted', 'netadmin', 'sysadmin'] as const;
export type DebugProfileName = (typeof debugProfileNames)[number];

/** Ways to debug: an ephemeral container in the pod, a copy of the pod, or a pod on a node. */
export type DebugStyle = 'ephemeral' | 'copy' | 'node';

/** Parts of the original pod that its copy keeps, from flags such as --keep-labels. */
export interface PodCopyOptions {
  readonly labels: boolean;
  readonly annotations: boolean;
  readonly liveness: boolean;
  readonly readiness: boolean;
  readonly startup: boolean;
  readonly initContainers: boolean;
}

export function parseDebugProfile(text: string): DebugProfileName {
  const found = debugProfileNames.find((name) => name === text);
  if (!found) throw new CliError(`unknown profile: ${text}`);
  return found;
}

/** Returns the pod with a debugging profile applied to it and to the container `name`. */
export function applyDebugProfile(
  pod: Pod,
  name: string,
  style: DebugStyle,
  profile: DebugProfileName,
  keep: PodCopyOptions,
): Pod {
  const own = onContainer(pod, name, (container) => securityOf(container, profile));
  switch (style) {
    case 'ephemeral':
      return own;
    case 'copy':
      return profile === 'legacy' ? withoutLabels(own) : shareProcesses(removeProbesAndLabels(own, keep));
    case 'node':
      if (['legacy', 'general', 'sysadmin'].includes(profile)) return useHostNamespaces(mountHostFiles(own, name));
      return profile === 'netadmin' ? useHostNamespaces(own) : own;
  }

  function securityOf(container: AnyContainer, of: DebugProfileName): AnyContainer {
    const { securityContext, ...rest } = container;
    switch (of) {
      case 'legacy':
        return container;
      case 'general':
        return style === 'node' ? rest : withCapabilities(container, ['SYS_PTRACE']);
      case 'baseline':
        return rest;
      case 'restricted':
        return {
          ...rest,
          securityContext: {
            runAsNonRoot: true,
            capabilities: { drop: ['ALL'] },
            allowPrivilegeEscalation: false,
            seccompProfile: { type: 'RuntimeDefault' },
          },
        };
      case 'netadmin':
        return withCapabilities(container, ['NET_ADMIN', 'NET_RAW']);
      case 'sysadmin':
        return { ...rest, securityContext: { ...securityContext, privileged: true } };
    }
  }
}

type AnyContainer = Container | EphemeralContainer;

function withCapabilities(container: AnyContainer, names: readonly string[]): AnyContainer {
  const { capabilities, ...security } = container.securityContext ?? {};
  const add = [...(capabilities?.add ?? []), ...names];
  return { ...container, securityContext: { ...security, capabilities: { ...capabilities, add } } };
}

function onContainer(pod: Pod, name: string, change: (container: AnyContainer) => AnyContainer): Pod {
  const mapContainers = <C extends AnyContainer>(list: C[] | undefined): C[] | undefined =>
    list?.map((container) => (container.name === name ? (change(container) as C) : container));
  const { containers, initContainers, ephemeralContainers } = pod.spec;
  return {
    ...pod,
    spec: {
      ...pod.spec,
      containers: mapContainers(containers) ?? [],
      ...(initContainers ? { initContainers: mapContainers(initContainers) } : {}),
      ...(ephemeralContainers ? { ephemeralContainers: mapContainers(ephemeralContainers) } : {}),
    },
  };
}

function withoutLabels(pod: Pod): Pod {
  const { labels: _, ...metadata } = pod.metadata;
  return { ...pod, metadata };
}

/**
 * Removes labels, so that Services send no traffic to the copy, and probes, so that its containers are not restarted.
 */
function removeProbesAndLabels(pod: Pod, keep: PodCopyOptions): Pod {
  const { labels, annotations, ...metadata } = pod.metadata;
  const { initContainers, containers, ...spec } = pod.spec;
  return {
    ...pod,
    metadata: {
      ...metadata,
      ...(keep.labels && labels ? { labels } : {}),
      ...(keep.annotations && annotations ? { annotations } : {}),
    },
    spec: {
      ...spec,
      ...(keep.initContainers && initContainers ? { initContainers } : {}),
      containers: containers.map(({ livenessProbe, readinessProbe, startupProbe, ...container }) => ({
        ...container,
        ...(keep.liveness && livenessProbe ? { livenessProbe } : {}),
        ...(keep.readiness && readinessProbe ? { readinessProbe } : {}),
        ...(keep.startup && startupProbe ? { startupProbe } : {}),
      })),
    },
  };
}

function shareProcesses(pod: Pod): Pod {
  return { ...pod, spec: { ...pod.spec, shareProcessNamespace: pod.spec.shareProcessNamespace ?? true } };
}

function useHostNamespaces(pod: Pod): Pod {
  return { ...pod, spec: { ...pod.spec, hostNetwork: true, hostPID: true, hostIPC: true } };
}

function mountHostFiles(pod: Pod, name: string): Pod {
  const mounted = onContainer(pod, name, (container) => ({
    ...container,
    volumeMounts: [...(container.volumeMounts ?? []), { mountPath: '/host', name: 'host-root' }],
  }));
  const volumes = [...(pod.spec.volumes ?? []), { name: 'host-root', hostPath: { path: '/' } }];
  return { ...mounted, spec: { ...mounted.spec, volumes } };
}

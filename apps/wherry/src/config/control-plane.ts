/** Apiserver on this host, with its member of the store. */
export interface ControlPlane {
  /** Name of the process, log file and data directory: `apiserver`, `apiserver-2`, ... */
  name: string;
  member: string;
  url: string;
  securePort: number;
  /** URL of the store's etcd v3 API. */
  clientUrl: string;
  peerUrl: string;
}

export const maxControlPlanes = 7;
/** Difference between the ports of two apiservers on the same host. */
const memberPortOffset = 10;

export function controlPlaneAt(index: number, nodeName: string): ControlPlane {
  const suffix = index === 0 ? '' : `-${index + 1}`;
  const securePort = 6443 + index;
  return {
    name: `apiserver${suffix}`,
    member: `${nodeName}${suffix}`,
    url: `https://127.0.0.1:${securePort}`,
    securePort,
    clientUrl: `https://127.0.0.1:${2379 + memberPortOffset * index}`,
    peerUrl: `https://127.0.0.1:${2380 + memberPortOffset * index}`,
  };
}

export function listControlPlanes(count: number, nodeName: string): ControlPlane[] {
  return Array.from({ length: count }, (_, index) => controlPlaneAt(index, nodeName));
}

/** Default URLs of the etcd v3 API, in the order in which they are tried. */
export const etcdClientUrls: readonly string[] = listControlPlanes(3, '').map(({ clientUrl }) => clientUrl);

/** Returns the requested or current number of control planes. Throws an error if any would have to be removed. */
export function desiredControlPlanes(requested: number | undefined, existing: number): number {
  if (requested === undefined) return Math.max(1, existing);
  if (!Number.isInteger(requested) || requested < 1 || requested > maxControlPlanes) {
    throw new Error(`--control-planes must be from 1 to ${maxControlPlanes}`);
  }
  if (requested < existing) {
    throw new Error(
      `this host has ${existing} control planes, and "wherry up" cannot remove any of them; use --control-planes=${existing} or more, or run "wherry down" first`,
    );
  }
  return requested;
}

export const storeTimeoutMs = 10_000;

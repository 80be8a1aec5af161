import { familyOf, formatIp, parseIp } from '@wherry/basics';
import { vxlanNetworkId } from '../pod-network-names.ts';

export type RouteBackend = 'host-gw' | 'vxlan' | 'wireguard';

const prefix = 'flannel.alpha.coreos.com';
const backendType = `${prefix}/backend-type`;
const backendData = { 4: `${prefix}/backend-data`, 6: `${prefix}/backend-v6-data` };
const publicIp = { 4: `${prefix}/public-ip`, 6: `${prefix}/public-ipv6` };
const managed = `${prefix}/kube-subnet-manager`;
/**
 * Annotation that marks flannel's annotations on this node as written by Wherry. If it is missing, flannel itself wrote
 * them.
 */
export const wherryNetworkAnnotation = 'wherry.io/pod-network';

/**
 * The network settings that a node publishes in annotations, in flannel's format, so that other nodes can connect to
 * it in one family.
 */
export interface NetworkAnnotations {
  readonly backend: string;
  /** Address to which other nodes send tunnelled packets; undefined if the annotation is invalid. */
  readonly address: string | undefined;
  /** MAC address of the node's VXLAN device, in lower case. */
  readonly vtepMac: string | undefined;
  readonly vni: number | undefined;
}

type Annotations = Readonly<Record<string, string>>;

/**
 * Parses the annotations of a node. Returns undefined if there are none, or if neither Wherry nor flannel manages the
 * node's network.
 */
export function parseNetworkAnnotations(annotations: Annotations, family: 4 | 6): NetworkAnnotations | undefined {
  const backend = annotations[backendType];
  if (backend === undefined || annotations[managed] !== 'true') return undefined;
  const data = parseData(annotations[backendData[family]]);
  const mac = data['VtepMAC'];
  return {
    backend,
    address: addressOfFamily(annotations[publicIp[family]], family),
    vtepMac: typeof mac === 'string' && isUnicast(mac) ? mac.toLowerCase() : undefined,
    vni: typeof data['VNI'] === 'number' ? data['VNI'] : undefined,
  };
}

/**
 * Creates the annotations of this node for the family of `address`. For a node behind NAT, flannel's annotations
 * public-ip-overwrite and public-ipv6-overwrite replace its address.
 */
export function createNetworkAnnotations(
  backend: RouteBackend,
  address: string,
  vtepMac: string,
  present: Annotations,
): Record<string, string> {
  const family = familyOf(address);
  return {
    [backendType]: backend,
    [backendData[family]]: backend === 'vxlan' ? JSON.stringify({ VNI: vxlanNetworkId, VtepMAC: vtepMac }) : 'null',
    [publicIp[family]]: addressOfFamily(present[`${publicIp[family]}-overwrite`], family) ?? address,
    [managed]: 'true',
    [wherryNetworkAnnotation]: backend,
  };
}

/**
 * Creates a merge patch from the present annotations to the wanted ones; null removes an annotation. Returns undefined
 * if nothing has to change.
 * @param wanted undefined removes the annotations, if Wherry wrote them
 */
export function annotationChange(
  wanted: Annotations | undefined,
  present: Annotations,
  owned: readonly string[],
): Record<string, string | null> | undefined {
  const change: Record<string, string | null> = {};
  // Without Wherry's mark, the annotations were written by flannel itself.
  if (wanted === undefined && present[wherryNetworkAnnotation] === undefined) return undefined;
  for (const key of owned) if (present[key] !== wanted?.[key]) change[key] = wanted?.[key] ?? null;
  return Object.keys(change).length === 0 ? undefined : change;
}

/** Returns an address in the form in which the kernel prints it, or undefined if it is no address of the family. */
export function addressOfFamily(text: string | undefined, family: 4 | 6): string | undefined {
  const ip = parseIp(text ?? '');
  return ip?.family === family ? formatIp(ip) : undefined;
}

/** Reports whether the MAC address can belong to a single device: it is not zero, and its multicast bit is not set. */
function isUnicast(mac: string): boolean {
  return /^[0-9a-f][02468ace](:[0-9a-f]{2}){5}$/i.test(mac) && !/^[0:]+$/.test(mac);
}

function parseData(text = ''): Record<string, unknown> {
  try {
    const data: unknown = JSON.parse(text);
    return typeof data === 'object' && data !== null ? (data as Record<string, unknown>) : {};
  } catch {
    // planPodRoutes() reports a problem for this node, because its MAC address is missing.
    return {};
  }
}

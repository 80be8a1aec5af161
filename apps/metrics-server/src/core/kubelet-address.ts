import type { Node } from '@wherry/api';
import { wireguardAddressOf } from '@wherry/api/wireguard';

export interface KubeletAddressOptions {
  /** Types of node addresses, in order of preference. */
  readonly addressTypes: readonly string[];
  readonly port: number;
  /** Whether the port in the node's status takes precedence over `port`. */
  readonly useNodeStatusPort: boolean;
}

export interface KubeletAddress {
  readonly host: string;
  /** The name in the kubelet's certificate, if that lacks `host`. */
  readonly servername?: string;
  readonly port: number;
  readonly path: string;
}

/** Annotation of a node whose kubelet serves the metrics at another path. */
const pathAnnotation = 'metrics.k8s.io/resource-metrics-path';

/** Returns the address of a node's metrics. @throws {Error} if the node has no address of the configured types */
export function kubeletAddress(node: Node, options: KubeletAddressOptions): KubeletAddress {
  const { metadata, status } = node;
  const { addressTypes, port, useNodeStatusPort } = options;
  const addresses = status?.addresses ?? [];
  const host = addressTypes.map((type) => addresses.find((address) => address.type === type)?.address).find(Boolean);
  if (host === undefined) throw new Error(`no address matched types [${addressTypes.join(' ')}]`);
  const statusPort = useNodeStatusPort ? status?.daemonEndpoints?.kubeletEndpoint?.Port : undefined;
  const inTunnel = wireguardAddressOf(node);
  const target = inTunnel === undefined ? { host } : { host: inTunnel, servername: metadata.name };
  return { ...target, port: statusPort || port, path: metadata.annotations?.[pathAnnotation] || '/metrics/resource' };
}

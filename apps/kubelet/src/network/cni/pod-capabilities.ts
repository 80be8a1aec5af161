import { isIP } from 'node:net';
import type { Pod } from '@wherry/api';
import { quantityValue, tryParseQuantity } from '@wherry/apimachinery';
import { type HostPort, hostPorts } from '../../pod/settings/host-ports.ts';

/** The kernel's filter needs room for the largest packet, which has 64 KiB. */
const minBurstBits = 1 << 20;
const maxBurstBits = 2 ** 31 - 1;

/**
 * Returns the values that CNI plugins can ask for, by the name of the capability.
 * @throws {Error} with upstream's message for an invalid limit of bandwidth
 */
export function podCapabilities(pod: Pod, podCidrs: readonly string[]): Record<string, unknown> {
  const portMappings = toPortMappings(hostPorts(pod));
  const bandwidth = { ...limitOf(pod, 'ingress'), ...limitOf(pod, 'egress') };
  return {
    portMappings,
    ...(Object.keys(bandwidth).length === 0 ? {} : { bandwidth }),
    ...(podCidrs.length > 0 ? { ipRanges: podCidrs.map((subnet) => [{ subnet }]) } : {}),
  };
}

export function toPortMappings(ports: readonly HostPort[]): object[] {
  // The API accepts any text as a hostIP.
  return ports
    .filter(({ hostIp }) => hostIp === undefined || isIP(hostIp) !== 0)
    .map(({ hostIp, ...port }) => ({ ...port, hostIP: hostIp }));
}

/** Returns the value of CNI_ARGS. The API allows none of its separators in these names. */
export function podArguments({ metadata: { namespace, name, uid } }: Pick<Pod, 'metadata'>, sandboxId: string): string {
  return `IgnoreUnknown=1;K8S_POD_NAMESPACE=${namespace};K8S_POD_NAME=${name};K8S_POD_INFRA_CONTAINER_ID=${sandboxId};K8S_POD_UID=${uid}`;
}

function limitOf({ metadata }: Pod, direction: 'ingress' | 'egress'): Record<string, number> {
  const name = `kubernetes.io/${direction}-bandwidth`;
  const text = metadata.annotations?.[name];
  if (text === undefined) return {};
  const quantity = tryParseQuantity(text);
  if (typeof quantity === 'string') throw new Error(`invalid annotation ${name}: ${quantity}`);
  const rate = quantityValue(quantity);
  if (rate < 1e3) throw new Error(`invalid annotation ${name}: resource is unreasonably small (< 1kbit)`);
  if (rate > 1e15) throw new Error(`invalid annotation ${name}: resource is unreasonably large (> 1Pbit)`);
  const burst = Math.min(Math.max(Math.floor(rate / 10), minBurstBits), maxBurstBits);
  return { [`${direction}Rate`]: rate, [`${direction}Burst`]: burst };
}

import type { ObservedLink } from './kernel-state.ts';
import { podNetworkNames, vxlanNetworkId, vxlanPort } from '../pod-network-names.ts';

export interface VxlanDevice {
  /** Name of the network device that carries the tunnelled packets. */
  readonly underlay: string;
  /** IP address of `underlay`, to which other nodes send tunnelled packets. */
  readonly local: string;
  readonly mac: string;
  readonly mtu: number;
  /** IP address of the VXLAN device. Packets from this host to pods on other nodes have it as their source. */
  readonly address: string;
}

/** Returns the commands for `ip -batch` that create the VXLAN device or correct its settings. */
export function vxlanDeviceCommands(wanted: VxlanDevice, links: readonly ObservedLink[]): string[] {
  const name = podNetworkNames.vxlanDevice;
  const found = links.find(({ ifname }) => ifname === name);
  const isUsable = found !== undefined && hasSameTunnelSettings(found, wanted);
  const { underlay, local, mac, mtu, address } = wanted;
  const usable = isUsable ? found : undefined;
  const inet = (usable?.addr_info ?? []).filter(({ family }) => family === 'inet');
  const isOwn = (one: (typeof inet)[number]): boolean => one.local === address && one.prefixlen === 32;
  const create = `link add ${name} address ${mac} mtu ${mtu} type vxlan id ${vxlanNetworkId} local ${local} dev ${underlay} dstport ${vxlanPort} nolearning`;
  return [
    ...(found !== undefined && !isUsable ? [`link del ${name}`] : []),
    ...(isUsable ? [] : [create]),
    ...(usable !== undefined && usable.address !== mac ? [`link set ${name} address ${mac}`] : []),
    ...(usable !== undefined && usable.mtu !== mtu ? [`link set ${name} mtu ${mtu}`] : []),
    ...inet.filter((one) => !isOwn(one)).map((one) => `addr del ${one.local}/${one.prefixlen} dev ${name}`),
    ...(inet.some(isOwn) ? [] : [`addr add ${address}/32 dev ${name}`]),
    ...(usable?.flags.includes('UP') ? [] : [`link set ${name} up`]),
  ];
}

/** Reports whether the device has the wanted settings that can be set only when it is created. */
function hasSameTunnelSettings({ linkinfo, link }: ObservedLink, { local, underlay }: VxlanDevice): boolean {
  const data = linkinfo?.info_data;
  return (
    linkinfo?.info_kind === 'vxlan' &&
    data?.id === vxlanNetworkId &&
    data.local === local &&
    (data.link ?? link) === underlay &&
    data.port === vxlanPort &&
    data.learning === false
  );
}

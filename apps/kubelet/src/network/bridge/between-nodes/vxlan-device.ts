import { bitsOf, familyOf } from '@wherry/basics';
import { addressArguments } from '../ip-commands.ts';
import { addressesOf, type ObservedLink } from './kernel-state.ts';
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

/**
 * Returns the commands for `ip -batch` that create the VXLAN device or correct its settings. The sysctls of the device
 * must be set between the two lists, because a device can have IPv6 switched off at first.
 */
export function vxlanDeviceCommands(
  wanted: VxlanDevice,
  links: readonly ObservedLink[],
): { readonly create: string[]; readonly configure: string[] } {
  const family = familyOf(wanted.address);
  const prefix = bitsOf({ family });
  const name = podNetworkNames.vxlanDevices[family];
  const found = links.find(({ ifname }) => ifname === name);
  const isUsable = found !== undefined && hasSameTunnelSettings(found, wanted);
  const { underlay, local, mac, mtu, address } = wanted;
  const usable = isUsable ? found : undefined;
  const inet = addressesOf(usable, family);
  const isOwn = (one: (typeof inet)[number]): boolean => one.local === address && one.prefixlen === prefix;
  const create = `link add ${name} address ${mac} mtu ${mtu} type vxlan id ${vxlanNetworkId} local ${local} dev ${underlay} dstport ${vxlanPort} nolearning`;
  const configure = [
    ...(usable !== undefined && usable.address !== mac ? [`link set ${name} address ${mac}`] : []),
    ...(usable !== undefined && usable.mtu !== mtu ? [`link set ${name} mtu ${mtu}`] : []),
    ...inet.filter((one) => !isOwn(one)).map((one) => `addr del ${one.local}/${one.prefixlen} dev ${name}`),
    ...(inet.some(isOwn) ? [] : [`addr add ${addressArguments(address, prefix, name)}`]),
    ...(usable?.flags.includes('UP') ? [] : [`link set ${name} up`]),
  ];
  if (isUsable) return { create: [], configure };
  return { create: found === undefined ? [create] : [`link del ${name}`, create], configure };
}

/** Reports whether the device has the wanted settings that can be set only when it is created. */
function hasSameTunnelSettings({ linkinfo, link }: ObservedLink, { local, underlay }: VxlanDevice): boolean {
  const data = linkinfo?.info_data;
  return (
    linkinfo?.info_kind === 'vxlan' &&
    data?.id === vxlanNetworkId &&
    (data.local ?? data.local6) === local &&
    (data.link ?? link) === underlay &&
    data.port === vxlanPort &&
    data.learning === false
  );
}

import type { IpFamily, PortProtocol } from '@wherry/service-rules';

/** The words and values that differ between the families. */
export const familySyntax = {
  4: { ip: 'ip', addressType: 'ipv4_addr', icmp: 1, loopback: '127.0.0.0/8' },
  6: { ip: 'ip6', addressType: 'ipv6_addr', icmp: 58, loopback: '::1' },
} as const satisfies Record<IpFamily, object>;

/** nft looks up the names of protocols in /etc/protocols, which is slow and may be missing. */
export const protocolNumbers = { tcp: 6, udp: 17, sctp: 132 } as const satisfies Record<PortProtocol, number>;

export function serviceTable(family: IpFamily): `${'ip' | 'ip6'} kube-proxy` {
  return `${familySyntax[family].ip} kube-proxy`;
}

/** NetworkPolicies have a table of their own, which kube-proxy can leave alone while it does not know them. */
export function policyTable(family: IpFamily): `${'ip' | 'ip6'} kube-proxy-policies` {
  return `${familySyntax[family].ip} kube-proxy-policies`;
}

/** Returns the type of the keys that `destinationKey` returns. */
export function destinationType(family: IpFamily): string {
  return `${familySyntax[family].addressType} . inet_proto . inet_service`;
}

/** Returns the expression for the address, protocol and port to which a packet goes. */
export function destination(family: IpFamily): string {
  return `${familySyntax[family].ip} daddr . meta l4proto . th dport`;
}

export function destinationKey(address: string, { protocol, port }: { protocol: PortProtocol; port: number }): string {
  return `${address} . ${protocolNumbers[protocol]} . ${port}`;
}

/** Returns a CIDR range as nft prints it: a single address has no prefix length. */
export function range(cidr: string): string {
  return cidr.replace(cidr.includes(':') ? /\/128$/ : /\/32$/, '');
}

export function hexadecimal(mark: number): string {
  return `0x${mark.toString(16).padStart(8, '0')}`;
}

/** Returns the statement that marks a packet for masquerading. */
export function markForMasquerade(mark: number): string {
  return `meta mark set meta mark | ${hexadecimal(mark)}`;
}

/** Replaces the characters that the name of a chain or set cannot have. */
export function identifier(text: string): string {
  return text.replace(/[^\w./-]/g, '_');
}

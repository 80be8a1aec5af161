import type { X509Certificate } from 'node:crypto';
import { isIP, SocketAddress } from 'node:net';
import { parseIp } from '@wherry/basics';
import type { Element } from './elements.ts';

/** A subject alternative name. */
export interface Name {
  readonly type: 'DNS name' | 'IP address' | 'email address' | 'URI';
  readonly value: string;
  /**
   * The name with its most general part first, so that it begins with the key of each constraint that contains it.
   * It is undefined if the name cannot be compared with constraints.
   */
  readonly key: string | undefined;
}

/** The types that Go knows, by their tags. */
export const nameTypes: Readonly<Record<number, { type: Name['type']; field: string }>> = {
  0x81: { type: 'email address', field: 'rfc822Name' },
  0x82: { type: 'DNS name', field: 'dNSName' },
  0x86: { type: 'URI', field: 'uniformResourceIdentifier' },
  0x87: { type: 'IP address', field: 'iPAddress' },
};

const mailbox = /^(?:"(?<quoted>(?:[^"\\\t\r\n]|\\.)*)"|(?<plain>(?:[\w!#$%&'*+/=?^`{|}~.-]|\\.)+))@(?<domain>[^@]*)$/;

/** Returns nothing for a type that Go does not know. @throws {Error} for a name that Go does not parse */
export function parseName({ tag, content }: Element): Name[] {
  const { type, field } = nameTypes[tag] ?? {};
  if (type === undefined) return [];
  if (type === 'IP address') return [{ type, value: formatAddress(content), key: addressKey(content) }];
  if (content.some((byte) => byte > 127)) throw new Error(`SAN ${field} is malformed`);
  const value = content.toString();
  const keyOf = { 'DNS name': domainKey, 'email address': mailboxKey, URI: uriKey }[type];
  return [{ type, value, key: keyOf(value) }];
}

/** Returns Go's message if a certificate is not valid for a host. The common name does not count. */
export function hostProblem(
  { names, native }: { names: readonly Name[]; native: X509Certificate },
  host: string,
): string | undefined {
  const isAddress = parseIp(host) !== undefined;
  const wantedType = isAddress ? 'IP address' : 'DNS name';
  const valid = names.filter(({ type }) => type === wantedType).map(({ value }) => value);
  const name = host.toLowerCase().replace(/\.$/, '');
  const patterns = [name, name.replace(/^[^.]*\./, '*.')];
  const matches = isAddress ? native.checkIP(host) : valid.some((one) => patterns.includes(one.toLowerCase()));
  if (matches) return undefined;
  if (valid.length > 0) return `certificate is valid for ${valid.slice(0, 100).join(', ')}, not ${host}`;
  if (isAddress) return `cannot validate certificate for ${host} because it doesn't contain any IP SANs`;
  return native.checkHost(host)
    ? 'certificate relies on legacy Common Name field, use SANs instead'
    : `certificate is not valid for any names, but wanted to match ${host}`;
}

/** Returns `.svc .hook ` for `hook.svc`. The space marks the end of a label, which cannot contain one. */
export function domainKey(domain: string): string | undefined {
  if (domain === '') return '';
  const labels = domain.toLowerCase().split('.').reverse();
  return labels.every((label) => /^[!-~]+$/.test(label)) ? `.${labels.join(' .')} ` : undefined;
}

export function mailboxKey(address: string): string | undefined {
  const { quoted, plain, domain = '' } = mailbox.exec(address)?.groups ?? {};
  const user = (quoted ?? plain)?.replaceAll(/\\(.)/g, '$1');
  const key = domainKey(domain);
  if (user === undefined || key === undefined) return undefined;
  if (plain !== undefined && user.split('.').includes('')) return undefined;
  return `${key}@${JSON.stringify(user)}`;
}

/** The length keeps the two families apart. */
export function addressKey(address: Buffer, prefixLength?: number): string {
  return `${address.length}:${bitsOf(address).slice(0, prefixLength)}`;
}

export function bitsOf(bytes: Buffer): string {
  return Array.from(bytes, (byte) => byte.toString(2).padStart(8, '0')).join('');
}

/** @throws {Error} for an address that Go does not parse */
export function formatAddress(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join('.');
  if (bytes.length !== 16) throw new Error(`cannot parse IP address of length ${bytes.length}`);
  const hex = bytes.toString('hex');
  if (/^0{20}ffff/.test(hex)) throw new Error('certificate contains IPv4-mapped IPv6 address');
  return new SocketAddress({ address: hex.replaceAll(/.{4}(?!$)/g, '$&:'), family: 'ipv6' }).address;
}

/** The class URL is not used, because it repairs what Go rejects, and finds a host in `http:name`. */
function uriKey(uri: string): string | undefined {
  const [, authority = '', path = ''] = /^(?:[a-z][a-z\d+.-]*:)?\/\/([^/?#]*)([^?#]*)/i.exec(uri) ?? [];
  const withPort = authority.slice(authority.lastIndexOf('@') + 1);
  const host = withPort.replace(/:\d*$/, '');
  const isIpv6 = /^\[.+\]$/.test(host);
  const hasValidHost = domainKey(withPort) !== undefined && (isIpv6 || !/[%:[\\^`{|}]/.test(host));
  if (!hasValidHost || /^:|[^ -~]/.test(uri) || /%(?![\da-f]{2})/i.test(path))
    throw new Error(`cannot parse URI ${JSON.stringify(uri)}`);
  return host === '' || isIpv6 || isIP(host) !== 0 ? undefined : domainKey(host);
}

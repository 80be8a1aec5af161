/** The record types that this server uses, with their numbers from the IANA registry. */
export const recordType = {
  A: 1,
  NS: 2,
  CNAME: 5,
  SOA: 6,
  PTR: 12,
  HINFO: 13,
  TXT: 16,
  AAAA: 28,
  SRV: 33,
  OPT: 41,
  IXFR: 251,
  AXFR: 252,
  ANY: 255,
} as const;

export const responseCodes = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
  BADVERS: 16,
} as const;

export const classIn = 1;

/** Flags in the header of a message, in its second 16-bit word. */
export const headerFlag = {
  response: 0x80_00,
  authoritative: 0x04_00,
  truncated: 0x02_00,
  recursionDesired: 0x01_00,
} as const;
export const flagRecursionAvailable = 0x00_80;
export const flagAuthentic = 0x00_20;
export const flagCheckingDisabled = 0x00_10;

const typeNames = new Map<number, string>([
  ...Object.entries(recordType).map(([name, number]): [number, string] => [number, name]),
  [15, 'MX'],
  [35, 'NAPTR'],
  [43, 'DS'],
  [46, 'RRSIG'],
  [48, 'DNSKEY'],
  [64, 'SVCB'],
  [65, 'HTTPS'],
  [257, 'CAA'],
]);
const rcodeNames = new Map<number, string>(Object.entries(responseCodes).map(([name, number]) => [number, name]));

/** Returns the name of a record type for metrics. Unknown types are `other`, to limit the number of label values. */
export function recordTypeName(type: number): string {
  return typeNames.get(type) ?? 'other';
}

export function rcodeName(rcode: number): string {
  return rcodeNames.get(rcode) ?? 'other';
}

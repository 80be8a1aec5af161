import type { CertificateSigningRequest, Node } from '@wherry/api';
import { formatIp, parseIp } from '@wherry/basics';
import type { CertificateRequest } from '@wherry/pki/certificate-request';
import { kubeletServingError } from './signers.ts';

/** The data that decides whether a kubelet's serving certificate is approved automatically. */
export interface KubeletServingFacts {
  readonly csr: CertificateSigningRequest;
  readonly request: CertificateRequest;
  /** The node that sent the request. Undefined if it is not registered. */
  readonly node: Node | undefined;
  /** All nodes in the cluster, to check that no other node has the requested names and addresses. */
  readonly others: readonly Node[];
  /** Names and addresses of the apiserver. With a certificate for them, a node could impersonate it. */
  readonly apiservers: ReadonlySet<string>;
}

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
/**
 * Maximum spec.expirationSeconds of a request that is approved automatically. It is one day longer than the default
 * lifetime of certificates.
 */
export const maxExpirationSeconds = 366 * 86_400;

/**
 * Returns the reason why a kubelet's request must not be approved automatically. Returns undefined if the request
 * contains only the name and addresses of its node, and no other node has them. An address of the apiserver is accepted
 * only for a node with the control plane label, which a kubelet cannot set itself.
 */
export function kubeletServingRefusal(facts: KubeletServingFacts): string | undefined {
  const { csr, request, node, others } = facts;
  const { username = '', groups = [], usages = [], expirationSeconds = 0 } = csr.spec;
  const malformed = kubeletServingError(request, usages);
  if (malformed !== undefined) return malformed;
  if (request.commonName !== username) return `subject common name is not the requesting user, ${username}`;
  if (!(groups ?? []).includes('system:nodes')) return 'requesting user is not in group system:nodes';
  if (expirationSeconds > maxExpirationSeconds) return `expirationSeconds is more than a year`;
  const name = username.slice('system:node:'.length);
  if (node === undefined || node.metadata.name !== name) return `node ${JSON.stringify(name)} is not registered`;
  const own = addressesOf(node);
  const taken = new Set(
    others.filter((other) => other.metadata.name !== name).flatMap((other) => [...addressesOf(other)]),
  );
  const isControlPlane = Object.hasOwn(node.metadata.labels ?? {}, controlPlaneLabel);
  for (const given of [...request.dnsNames, ...request.ipAddresses]) {
    const address = canonicalAddress(given);
    const shown = JSON.stringify(given);
    if (isReserved(address)) return `subjectAltName ${shown} is reserved`;
    if (!own.has(address)) return `subjectAltName ${shown} is not among the addresses of node ${JSON.stringify(name)}`;
    if (taken.has(address)) return `subjectAltName ${shown} is also an address of another node`;
    if (facts.apiservers.has(address) && !isControlPlane)
      return `subjectAltName ${shown} is an address of the apiserver`;
  }
  const invalid = request.dnsNames.find((dns) => !/^[\w-]+(\.[\w-]+)*\.?$/.test(dns));
  if (invalid !== undefined) return `DNS subjectAltName ${JSON.stringify(invalid)} is malformed`;
  const foreign = request.dnsNames.map(canonicalAddress).find((dns) => dns !== name && !dns.startsWith(`${name}.`));
  if (foreign === undefined) return undefined;
  return `DNS subjectAltName ${JSON.stringify(foreign)} is not the name of node ${JSON.stringify(name)}`;
}

function addressesOf({ metadata, status }: Node): ReadonlySet<string> {
  const addresses = (status?.addresses ?? []).map(({ address }) => canonicalAddress(address));
  return new Set([metadata.name, ...addresses]);
}

/** Returns the canonical form of an IP address or DNS name, so that equal ones can be compared as strings. */
export function canonicalAddress(text: string): string {
  const ip = parseIp(text);
  return ip === undefined ? text.toLowerCase().replace(/\.$/, '') : formatIp(ip);
}

/**
 * Whether an address or name is reserved, so that no node may have it: loopback, unspecified, link-local and multicast
 * addresses, IPv4-mapped IPv6 addresses, which some clients treat as IPv4, and the DNS names of Services.
 */
function isReserved(address: string): boolean {
  const family = parseIp(address)?.family;
  if (family === 4) return /^(?:0|127|169\.254|22[4-9]|23\d|2[45]\d)\./.test(address);
  if (family === 6) return /^(?:::$|::1$|::ffff:|fe[89ab]|ff)/.test(address);
  return (
    address === 'localhost' ||
    address.includes('*') ||
    /^kubernetes(?:\.default(?:\.|$)|$)/.test(address) ||
    /\.svc(?:\.|$)/.test(address)
  );
}

import { anyExtendedKeyUsage, id_kp_serverAuth } from '@peculiar/asn1-x509';
import { keyProblem } from './algorithms.ts';
import { constraintProblem } from './name-constraints.ts';
import { hostProblem } from './names.ts';
import type { ParsedCertificate } from './parse.ts';
import { hasValidPolicies } from './policies.ts';

type Certificates = readonly ParsedCertificate[];

const maxSignatureChecks = 100;
const maxRsaBits = 8192;
const unknownAuthority = 'certificate signed by unknown authority';

/**
 * Searches for a chain from the certificate of a server to one of the bundle. Returns Go's message if there is none.
 * @param presented the certificate of the server, and then those of intermediate authorities in any order
 */
export function chainProblem(
  presented: Certificates,
  bundle: Certificates,
  host: string,
  now: Date,
): string | undefined {
  const [server, ...intermediates] = presented;
  if (server === undefined) return 'the server has sent no certificate';
  if (presented.some(({ rsaBits }) => rsaBits > maxRsaBits))
    return `server sent certificate containing RSA key larger than ${maxRsaBits} bits`;
  const own = certificateProblem(server, now) ?? hostProblem(server, host);
  if (own !== undefined) return own;
  if (bundle.some(({ native }) => native.raw.equals(server.native.raw))) return undefined;
  return searchChain(server, intermediates, bundle, now);
}

/** Tries the possible issuers depth first. If no chain reaches the bundle, returns the first problem that it has met. */
function searchChain(
  server: ParsedCertificate,
  intermediates: Certificates,
  bundle: Certificates,
  now: Date,
): string | undefined {
  const authorities = [...bundle, ...intermediates.filter(({ basicConstraints }) => basicConstraints?.cA)];
  let checks = 0;
  let firstProblem: string | undefined;
  const reachesBundle = (child: ParsedCertificate, below: Certificates): boolean => {
    const chain = [...below, child];
    for (const [index, parent] of authorities.entries()) {
      if (parent.subject !== child.issuer) continue;
      checks++;
      if (checks > maxSignatureChecks) return false;
      const isCycle = chain.some((one) => isSameEntity(one, parent));
      if (isCycle || !child.native.verify(parent.native.publicKey)) continue;
      const isInBundle = index < bundle.length;
      let problem = authorityProblem(parent, child, chain) ?? certificateProblem(parent, now);
      if (problem === undefined && isInBundle && !hasValidPolicies(chain)) {
        problem = 'no valid chains built: invalid policies';
      }
      if (problem !== undefined) firstProblem ??= problem;
      else if (isInBundle || reachesBundle(parent, chain)) return true;
    }
    return false;
  };
  if (reachesBundle(server, [])) return undefined;
  return firstProblem ?? unknownAuthority;
}

/** As in Go, the extended usages of authorities count too, and the plain key usage of the server does not. */
function certificateProblem(certificate: ParsedCertificate, now: Date): string | undefined {
  const { native, hasUnhandledExtension, extendedUsages: usages } = certificate;
  if (hasUnhandledExtension) return 'unhandled critical extension';
  const outdated = `certificate has expired or is not yet valid: current time ${timeOf(now)} is`;
  if (!(now >= native.validFromDate)) return `${outdated} before ${timeOf(native.validFromDate)}`;
  if (!(now <= native.validToDate)) return `${outdated} after ${timeOf(native.validToDate)}`;
  if (usages.length > 0 && !usages.includes(id_kp_serverAuth) && !usages.includes(anyExtendedKeyUsage))
    return 'certificate specifies an incompatible key usage';
  return keyProblem(native.publicKey);
}

/** @param below the chain from the certificate of the server up to `child`, which the authority has signed */
function authorityProblem(
  authority: ParsedCertificate,
  child: ParsedCertificate,
  below: Certificates,
): string | undefined {
  if (!authority.canSign) return `${unknownAuthority} (parent certificate cannot sign this kind of certificate)`;
  if (!child.hasStrongSignature) return `${unknownAuthority} (cannot verify signature: insecure algorithm)`;
  if (below.length - 1 > (authority.basicConstraints?.pathLenConstraint ?? Infinity))
    return 'too many intermediates for path length constraint';
  if (authority.nameConstraints === undefined) return undefined;
  const names = below.flatMap((certificate) => certificate.names);
  const problem = constraintProblem(authority.nameConstraints, names);
  return problem && `a root or intermediate certificate is not authorized to sign for this name: ${problem}`;
}

function isSameEntity({ subject, native }: ParsedCertificate, other: ParsedCertificate): boolean {
  const { publicKey, subjectAltName } = other.native;
  return subject === other.subject && native.subjectAltName === subjectAltName && native.publicKey.equals(publicKey);
}

const timeOf = (date: Date): string => date.toISOString().replace(/\.\d+/, '');

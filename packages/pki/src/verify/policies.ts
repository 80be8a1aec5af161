import type { ParsedCertificate } from './parse.ts';

/** The encoding of 2.5.29.32.0. */
const anyPolicy = '551d2000';

/**
 * Whether a chain has a policy where an authority requires one (RFC 5280, section 6.1). A TLS client accepts every
 * policy, so the last level of the RFC's tree is sufficient.
 * @param chain the certificates from that of the server upwards, without the one in the bundle
 */
export function hasValidPolicies(chain: readonly ParsedCertificate[]): boolean {
  let valid = new Set([anyPolicy]);
  // For each rule, the number of certificates until it applies.
  const left = { explicit: Infinity, noMapping: Infinity, noAny: Infinity };
  for (const certificate of chain.toReversed()) {
    const { policies, policyMappings, policyLimits } = certificate;
    const isServer = certificate === chain[0];
    // A self-issued authority does not count towards these numbers.
    const counts = isServer || certificate.subject !== certificate.issuer;
    const inherits = policies.includes(anyPolicy) && (left.noAny > 0 || !counts);
    const isValid = (policy: string): boolean => valid.has(policy) || valid.has(anyPolicy);
    const named = policies.filter((one) => one !== anyPolicy && isValid(one));
    valid = new Set(inherits ? [...named, ...valid] : named);
    if (!isServer) {
      if (policyMappings.some((mapping) => Object.values(mapping).includes(anyPolicy))) return false;
      const mapped = policyMappings.filter(({ issuerDomainPolicy }) => isValid(issuerDomainPolicy));
      for (const { issuerDomainPolicy } of mapped) valid.delete(issuerDomainPolicy);
      if (left.noMapping > 0) for (const { subjectDomainPolicy } of mapped) valid.add(subjectDomainPolicy);
    }
    for (const rule of ['explicit', 'noMapping', 'noAny'] as const)
      left[rule] = Math.min(left[rule] - Number(counts), policyLimits[rule]);
  }
  return left.explicit > 0 || valid.size > 0;
}

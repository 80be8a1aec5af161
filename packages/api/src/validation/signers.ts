/** Rules that certificate requests, trust bundles and the volumes of pods share. */
import {
  fieldInvalid,
  fieldRequired,
  fieldTooLong,
  isDns1123Label,
  isDns1123Subdomain,
  isQualifiedName,
} from '@wherry/apimachinery';
import { trustBundlePrefix } from '../types/cluster-trust-bundle.ts';
import { validateAnnotations } from './metadata.ts';
import type { FieldErrors } from './rules.ts';

const maxSignerDomainLength = 253;
const maxSignerNameLength = 571;
const daySeconds = 86_400;

/** Validates a signer name such as `example.com/signer-name`. The domain must have at least two segments. */
export function* validateSignerName(name: string, field: string): FieldErrors {
  if (name === '') {
    yield fieldRequired(field);
    return;
  }
  const [domain = '', path = '', ...more] = name.split('/');
  if (more.length > 0 || !name.includes('/')) {
    const detail = "must be a fully qualified domain and path of the form 'example.com/signer-name'";
    yield fieldInvalid(field, name, detail);
    return;
  }
  if (domain.length > maxSignerDomainLength) yield fieldTooLong(field, maxSignerDomainLength);
  yield* validateDomainLabels(domain, isDns1123Label, field);
  if (!domain.includes('.')) {
    yield fieldInvalid(field, domain, 'should be a domain with at least two segments separated by dots');
  }
  yield* validateDomainLabels(path, isDns1123Subdomain, field);
  if (name.length > maxSignerNameLength) yield fieldTooLong(field, maxSignerNameLength);
}

/** Validates the labels of a domain with `check`. Only the first invalid label is reported. */
function* validateDomainLabels(text: string, check: (label: string) => string[], field: string): FieldErrors {
  for (const label of text.split('.')) {
    const messages = check(label);
    if (messages.length === 0) continue;
    for (const message of messages) {
      yield fieldInvalid(field, text, `validating label ${JSON.stringify(label)}: ${message}`);
    }
    return;
  }
}

/** Checks the name of a ClusterTrustBundle, and returns upstream's messages. `signerName` may be empty. */
export function isTrustBundleName(name: string, signerName: string): string[] {
  if (signerName === '') {
    if (name.includes(':')) return ['ClusterTrustBundle without signer name must not have ":" in its name'];
    return isDns1123Subdomain(name);
  }
  const prefix = trustBundlePrefix(signerName);
  if (name.startsWith(prefix)) return isDns1123Subdomain(name.slice(prefix.length));
  return [`ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`];
}

/** Returns the range of maxExpirationSeconds for pod certificates of a signer. */
export function lifetimeLimits(signerName: string): { minSeconds: number; maxSeconds: number } {
  const [domain = ''] = signerName.split('/', 1);
  const isOfKubernetes = domain === 'kubernetes.io' || domain.endsWith('.kubernetes.io');
  return { minSeconds: 3600, maxSeconds: isOfKubernetes ? daySeconds : 91 * daySeconds };
}

/** Validates the values that a pod passes to its signer. They are annotations whose keys must have a domain. */
export function* validateUserAnnotations(
  annotations: Readonly<Record<string, string>> | undefined,
  field: string,
): FieldErrors {
  for (const key of Object.keys(annotations ?? {})) {
    if (!key.includes('/') && isQualifiedName(key).length === 0)
      yield fieldInvalid(field, key.toLowerCase(), 'must be a domain-prefixed key (such as "acme.io/foo")');
  }
  yield* validateAnnotations(annotations, field);
}

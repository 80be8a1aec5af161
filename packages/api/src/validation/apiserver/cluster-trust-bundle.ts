import { fieldTooLong } from '@wherry/apimachinery';
import type { ClusterTrustBundle } from '../../types/cluster-trust-bundle.ts';
import { byteLength, validateGenerateName, validateImmutable } from '../metadata.ts';
import { invalidWithMessages, type FieldErrors } from '../rules.ts';
import { isTrustBundleName, validateSignerName } from '../signers.ts';

const maxBundleBytes = 1024 * 1024;

/** Validates a bundle, except its certificates. The apiserver's strategy parses those. */
export function* validateClusterTrustBundle({ metadata, spec }: ClusterTrustBundle): FieldErrors {
  const { signerName = '' } = spec;
  const checkName = (name: string): string[] => isTrustBundleName(name, signerName);
  yield* validateGenerateName(metadata, checkName);
  if (metadata.name) yield* invalidWithMessages(checkName(metadata.name), metadata.name, 'metadata.name');
  if (signerName !== '') yield* validateSignerName(signerName, 'spec.signerName');
  if (byteLength(spec.trustBundle) > maxBundleBytes) yield fieldTooLong('spec.trustBundle', maxBundleBytes);
}

export function* validateClusterTrustBundleUpdate(bundle: ClusterTrustBundle, old: ClusterTrustBundle): FieldErrors {
  yield* validateClusterTrustBundle(bundle);
  yield* validateImmutable(bundle.spec.signerName ?? '', old.spec.signerName ?? '', 'spec.signerName');
}

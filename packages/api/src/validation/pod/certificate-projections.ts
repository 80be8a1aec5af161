import { fieldInvalid, fieldNotSupported, fieldRequired } from '@wherry/apimachinery';
import type {
  ClusterTrustBundleProjection,
  PodCertificateProjection,
  VolumeProjection,
} from '../../types/core/volume.ts';
import { validateLabelSelector } from '../metadata.ts';
import { validateRequired, type FieldErrors } from '../rules.ts';
import { isTrustBundleName, lifetimeLimits, validateSignerName, validateUserAnnotations } from '../signers.ts';
import { validateLocalNonReservedPath } from '../storage/volume-paths.ts';

const keyTypes = ['RSA3072', 'RSA4096', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519'];
const pathFields = ['credentialBundlePath', 'keyPath', 'certificateChainPath'] as const;

export function* validateCertificateProjections(
  { clusterTrustBundle, podCertificate }: VolumeProjection,
  field: string,
): FieldErrors {
  if (clusterTrustBundle !== undefined) {
    const path = `${field}.clusterTrustBundle`;
    yield* validateBundleSelection(clusterTrustBundle, path);
    yield* validateRequired(clusterTrustBundle.path, `${path}.path`);
    yield* validateLocalNonReservedPath(clusterTrustBundle.path, `${path}.path`);
  }
  if (podCertificate !== undefined) yield* validatePodCertificate(podCertificate, `${field}.podCertificate`);
}

/** Returns the files of a source with a trust bundle or a pod certificate. */
export function certificateFiles({ clusterTrustBundle, podCertificate }: VolumeProjection): { path: string }[] {
  const paths = [clusterTrustBundle?.path, ...pathFields.map((name) => podCertificate?.[name])];
  return paths.filter((path) => path !== undefined).map((path) => ({ path }));
}

function* validateBundleSelection(source: ClusterTrustBundleProjection, field: string): FieldErrors {
  const { name, signerName, labelSelector } = source;
  if (name !== undefined && signerName !== undefined) {
    yield fieldInvalid(field, source, 'only one of name and signerName may be used');
  } else if (name !== undefined) {
    if (name === '') yield fieldRequired(`${field}.name`, 'must be a valid object name');
    const signerOfName = name.split(':').slice(0, -1).join('/');
    for (const message of isTrustBundleName(name, signerOfName))
      yield fieldInvalid(`${field}.name`, name, `not a valid clustertrustbundlename: ${message}`);
    if (labelSelector !== undefined)
      yield fieldInvalid(`${field}.labelSelector`, labelSelector, 'labelSelector must be unset if name is specified');
  } else if (signerName !== undefined) {
    if (signerName === '') yield fieldRequired(`${field}.signerName`, 'must be a valid signer name');
    yield* validateSignerName(signerName, `${field}.signerName`);
    yield* validateLabelSelector(labelSelector, `${field}.labelSelector`);
  } else {
    yield fieldRequired(field, 'either name or signerName must be specified');
  }
}

function* validatePodCertificate(source: PodCertificateProjection, field: string): FieldErrors {
  const { signerName, keyType, maxExpirationSeconds: seconds } = source;
  yield* validateSignerName(signerName, `${field}.signerName`);
  yield* validateUserAnnotations(source.userAnnotations, `${field}.userAnnotations`);
  if (!keyTypes.includes(keyType)) yield fieldNotSupported(`${field}.keyType`, keyType, keyTypes);
  if (seconds !== undefined) {
    const { minSeconds, maxSeconds } = lifetimeLimits(signerName);
    const path = `${field}.maxExpirationSeconds`;
    if (seconds < minSeconds)
      yield fieldInvalid(path, seconds, `if provided, maxExpirationSeconds must be >= ${minSeconds}`);
    if (seconds > maxSeconds)
      yield fieldInvalid(path, seconds, `if provided, maxExpirationSeconds must be <= ${maxSeconds}`);
  }
  for (const name of pathFields) yield* validateLocalNonReservedPath(source[name] ?? '', `${field}.${name}`);
  if (!pathFields.some((name) => source[name]))
    yield fieldRequired(field, 'specify at least one of credentialBundlePath, keyPath, and certificateChainPath');
}

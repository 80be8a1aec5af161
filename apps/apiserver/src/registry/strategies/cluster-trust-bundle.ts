import type { ClusterTrustBundle } from '@wherry/api';
import { fieldInvalid, firstFieldErrors, maxFieldErrors, type FieldError, type KubeObject } from '@wherry/apimachinery';
import { decodePem, type PemBlock } from '@wherry/basics/pem';
import { readCertificate } from '@wherry/pki/read-certificate';
import { pauseIfBlocking } from '../../event-loop/time-slices.ts';
import type { Strategy } from '../strategy.ts';

/** A bundle contains only certificates of authorities, at least one, and each only once. */
export const clusterTrustBundleStrategy: Strategy = {
  checkNew: (object) => bundleErrors(textOf(object)),
  checkUpdate: async (object, old) => (textOf(object) === textOf(old) ? [] : await bundleErrors(textOf(object))),
};

function textOf(object: KubeObject): string {
  return (object as ClusterTrustBundle).spec.trustBundle;
}

async function bundleErrors(text: string): Promise<FieldError[]> {
  const blocks = decodePem(text);
  if (blocks.length === 0) return [invalidBundle('at least one trust anchor must be provided')];
  const errors: FieldError[] = [];
  for (const [index, block] of blocks.entries()) {
    await pauseIfBlocking();
    const problem = anchorProblem(block);
    if (problem !== undefined) errors.push(invalidBundle(`entry ${index} ${problem}`));
    if (errors.length > maxFieldErrors) break;
  }
  return errors.length > 0 ? errors : firstFieldErrors(duplicateErrors(blocks));
}

function anchorProblem({ label, hasHeaders, base64 }: PemBlock): string | undefined {
  if (label !== 'CERTIFICATE') return `has bad block type: ${label}`;
  if (hasHeaders) return 'has PEM block headers';
  const certificate = readCertificate(base64);
  if (certificate === undefined) return 'does not parse as X.509';
  return certificate.isCa ? undefined : 'does not have the CA bit set';
}

function* duplicateErrors(blocks: readonly PemBlock[]): Iterable<FieldError> {
  const indexesByContent = Map.groupBy(blocks.keys(), (index) => atob(blocks[index]!.base64));
  for (const indexes of indexesByContent.values()) {
    if (indexes.length > 1) yield invalidBundle(`duplicate trust anchor (indices [${indexes.join(' ')}])`);
  }
}

function invalidBundle(detail: string): FieldError {
  return fieldInvalid('spec.trustBundle', '<value omitted>', detail);
}

import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { type FileProblem, keyPairProblems, pemContentProblem } from '@wherry/basics';

/** The authorities of a control plane, by their paths below the `pki` folder. */
export const allAuthorities: readonly string[] = ['ca', 'front-proxy-ca', 'etcd/ca'];

/** The files below the `pki` folder that are the same on all control planes. */
export const sharedFiles: readonly string[] = [
  ...allAuthorities.flatMap((name) => [`${name}.crt`, `${name}.key`]),
  'sa.key',
  'sa.pub',
];

/** Splits a file into its certificates or keys. While the keys of a cluster are replaced, it has an old and a new one. */
export function pemBlocks(text: string): string[] {
  return (text.match(/-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----/g) ?? []).map((block) => `${block}\n`);
}

/** Returns the one of the authorities that has signed a certificate. */
export function findSigner(cert: string, authorities: string): string | undefined {
  return pemBlocks(authorities).find((authority) => new X509Certificate(cert).verify(createPublicKey(authority)));
}

/**
 * Returns the damaged or missing files that are the identity of a cluster: its authorities, and the key that signs the
 * tokens of service accounts. An existing cluster gets new ones only if its owner asks.
 */
export function findLostKeys(dir: string, authorities: readonly string[] = allAuthorities): FileProblem[] {
  const path = join(dir, 'sa.key');
  const problem = pemContentProblem(path, createPrivateKey);
  return [
    ...authorities.flatMap((name) => keyPairProblems(join(dir, `${name}.crt`), join(dir, `${name}.key`))),
    ...(problem === undefined ? [] : [{ path, problem }]),
  ];
}

export function describeLostKeys(lost: readonly FileProblem[]): string {
  const problems = lost.map(({ problem }) => problem).join(', ');
  return `${problems}; the authorities and keys of a cluster are never created again`;
}

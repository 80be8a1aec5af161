import { createPrivateKey } from 'node:crypto';
import { join } from 'node:path';
import { type FileProblem, keyPairProblems, pemContentProblem } from '@wherry/basics';

/** The authorities of a control plane, by their paths below the `pki` folder. */
const allAuthorities = ['ca', 'front-proxy-ca', 'etcd/ca'];

/**
 * Returns the damaged or missing files that are the identity of a cluster: its authorities, and the key that signs the
 * tokens of service accounts. An existing cluster must never get new ones.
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

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';

/** The remedy that a daemon names for a certificate, key or kubeconfig. It does not know how its host was set up. */
export const damagedFileRemedy =
  'if Wherry made the file, run "wherry maintain" on this host (with Compose: "docker compose up"), which rebuilds it or prints how to get it back';

/** @throws {Error} with the paths and the remedy, if files of certificates or keys are missing or damaged */
export function requirePemFiles(paths: readonly string[]): void {
  const problems = [...new Set(paths)].flatMap((path) => pemFileProblem(path) ?? []);
  if (problems.length > 0) throw new Error(`${problems.join(', ')}; ${damagedFileRemedy}`);
}

/** Returns a sentence with the path if a file of certificates or keys is missing, empty or has no complete PEM block. */
export function pemFileProblem(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return `${path} is missing`;
  // A pipe can be read only once.
  if (!stats.isFile()) return undefined;
  const text = readFileSync(path, 'utf8');
  if (text.trim() === '') return `${path} is empty`;
  return /-----END [A-Z\d ]+-----/.test(text) ? undefined : `${path} is damaged`;
}

/** Returns a sentence with the path unless a PEM file is intact and `parse` accepts its text. */
export function pemContentProblem(path: string, parse: (text: string) => unknown): string | undefined {
  const problem = pemFileProblem(path);
  if (problem !== undefined) return problem;
  const text = readFileSync(path, 'utf8');
  try {
    parse(text);
    return undefined;
  } catch {
    return `${path} is damaged`;
  }
}

export function certificateProblem(path: string): string | undefined {
  return pemContentProblem(path, (text) => new X509Certificate(text));
}

export interface FileProblem {
  readonly path: string;
  /** A sentence that contains the path. */
  readonly problem: string;
}

/** Returns the problems of a certificate and its private key, which may be in one file. */
export function keyPairProblems(certPath: string, keyPath: string): FileProblem[] {
  const problems = [
    { path: certPath, problem: certificateProblem(certPath) },
    { path: keyPath, problem: pemContentProblem(keyPath, createPrivateKey) },
  ].filter((one): one is FileProblem => one.problem !== undefined);
  if (problems.length > 0) return problems;
  const matches = new X509Certificate(readFileSync(certPath)).checkPrivateKey(createPrivateKey(readFileSync(keyPath)));
  return matches ? [] : [{ path: keyPath, problem: `${keyPath} is not the key of ${certPath}` }];
}

import type { Secret } from '../../types/core/config.ts';

/** Warns of a TLS Secret with the wrong types of PEM blocks. Unlike upstream, it does not parse their contents. */
export function* secretWarnings({ type, data }: Secret): Iterable<string> {
  if (type !== 'kubernetes.io/tls') return;
  const problem = certificateProblem(blockTypes(data?.['tls.crt'])) ?? keyProblem(blockTypes(data?.['tls.key']));
  if (problem !== undefined) yield `tls: ${problem}`;
}

function blockTypes(base64 = ''): string[] {
  return Array.from(atob(base64).matchAll(/^-----BEGIN (.{0,64})-----/gm), ([, type]) => type!);
}

function certificateProblem(types: readonly string[]): string | undefined {
  if (types.includes('CERTIFICATE')) return undefined;
  if (types.length === 0) return 'failed to find any PEM data in certificate input';
  if (types.length === 1 && types.some(isPrivateKey))
    return 'failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched';
  return `failed to find "CERTIFICATE" PEM block in certificate input ${afterSkipping(types)}`;
}

function keyProblem(types: readonly string[]): string | undefined {
  if (types.some(isPrivateKey)) return undefined;
  if (types.length === 0) return 'failed to find any PEM data in key input';
  if (types.length === 1 && types.includes('CERTIFICATE'))
    return 'found a certificate rather than a key in the PEM for the private key';
  return `failed to find PEM block with type ending in "PRIVATE KEY" in key input ${afterSkipping(types)}`;
}

function isPrivateKey(type: string): boolean {
  return type.endsWith('PRIVATE KEY');
}

function afterSkipping(types: readonly string[]): string {
  return `after skipping PEM blocks of the following types: [${types.join(' ')}]`;
}

import { mkdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeFileAtomically } from '@wherry/basics';
import type { KeyPair } from './certificate.ts';

/** Reads `<name>.crt` and `<name>.key`. Returns undefined if one of them is missing. */
export async function readKeyPair(dir: string, name: string): Promise<KeyPair | undefined> {
  const [cert, key] = await Promise.all([
    readFileIfPresent(join(dir, `${name}.crt`)),
    readFileIfPresent(join(dir, `${name}.key`)),
  ]);
  return cert !== undefined && key !== undefined ? { cert, key } : undefined;
}

/** Writes the key before the certificate, so that a certificate never exists without its key. */
export async function writeKeyPair(dir: string, name: string, pair: KeyPair): Promise<void> {
  await writeSecretFile(join(dir, `${name}.key`), pair.key);
  await writePublicFile(join(dir, `${name}.crt`), pair.cert);
}

export async function writePublicFile(path: string, content: string): Promise<void> {
  await writeFile(path, content, 0o644);
}

export async function writeSecretFile(path: string, content: string): Promise<void> {
  await writeFile(path, content, 0o600);
}

export async function readFileIfPresent(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

async function writeFile(path: string, content: string, mode: number): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await writeFileAtomically(path, content, { mode });
}

import { randomBytes } from 'node:crypto';
import { mkdir, readFile, readdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { flushFolder, ignoreMissing } from '@wherry/basics';
import { checkValidAt, isValidAt, parseCertificate, type CertificateWithKey } from './certificate-with-key.ts';

/** Number of certificates to keep, including the current one. An old one can replace a damaged one. */
const keptCertificates = 3;

/**
 * Stores certificates in the same files as upstream's kubelet. `<name>-<time>.pem` contains a certificate and its key,
 * and the symbolic link `<name>-current.pem` points to the newest of these files.
 */
export class CertificateFiles {
  readonly path: string;
  readonly #dir: string;
  readonly #name: string;

  constructor(dir: string, name: 'kubelet-client' | 'kubelet-server') {
    this.#dir = dir;
    this.#name = name;
    this.path = join(dir, `${name}-current.pem`);
  }

  /** @returns the newest certificate, or undefined if there is none or its file is damaged */
  async current(): Promise<CertificateWithKey | undefined> {
    const text = await readFile(this.path, 'utf8').catch(ignoreMissing);
    return text === undefined ? undefined : parseCertificateFile(text);
  }

  /**
   * Stores a certificate and then changes the link to it. Readers of the link never see an incomplete file.
   * @throws {Error} if the certificate is not valid now and the current one is, because then a clock is wrong
   */
  async store(pair: { readonly cert: string; readonly key: string }, now: Date): Promise<CertificateWithKey> {
    const held = parseCertificate(pair);
    const current = await this.current();
    if (current !== undefined && isValidAt(current, now.getTime())) checkValidAt(held, now.getTime());
    await mkdir(this.#dir, { recursive: true, mode: 0o750 });
    // Milliseconds and random characters make the file name unique.
    const time = now.toISOString().slice(0, 23).replace(/[T:.]/g, '-');
    const file = `${this.#name}-${time}-${randomBytes(2).toString('hex')}.pem`;
    const text = `${pair.cert.trimEnd()}\n${pair.key.trimEnd()}\n`;
    await writeFile(join(this.#dir, file), text, { mode: 0o600, flag: 'wx', flush: true });
    await this.#linkTo(file);
    // If the clock is behind, the new file has the oldest name.
    const others = (await this.#newestFirst()).filter((name) => name !== file);
    for (const old of others.slice(keptCertificates - 1)) await rm(join(this.#dir, old), { force: true });
    return held;
  }

  /** If the current certificate is missing or damaged, links the newest intact one. Returns whether it did so. */
  async repair(): Promise<boolean> {
    const replacement = await this.findReplacement();
    if (replacement !== undefined) await this.#linkTo(replacement.file);
    return replacement !== undefined;
  }

  /** Returns the certificate that `repair` would link. */
  async findReplacement(): Promise<{ file: string; notAfterMs: number } | undefined> {
    if ((await this.current()) !== undefined) return undefined;
    for (const file of await this.#newestFirst()) {
      const held = parseCertificateFile(await readFile(join(this.#dir, file), 'utf8'));
      if (held !== undefined) return { file, notAfterMs: held.notAfterMs };
    }
    return undefined;
  }

  async #linkTo(file: string): Promise<void> {
    const link = `${this.path}.new`;
    await rm(link, { force: true });
    await symlink(file, link);
    await rename(link, this.path);
    await flushFolder(this.#dir);
  }

  async #newestFirst(): Promise<string[]> {
    const dated = new RegExp(`^${this.#name}-\\d.*\\.pem$`);
    const files = (await readdir(this.#dir).catch(ignoreMissing)) ?? [];
    return files
      .filter((file) => dated.test(file))
      .sort()
      .reverse();
  }
}

function parseCertificateFile(text: string): CertificateWithKey | undefined {
  const key = /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]+?-----END [A-Z ]*PRIVATE KEY-----/.exec(text)?.[0];
  const certs = text.match(/-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g) ?? [];
  if (key === undefined || certs.length === 0) return undefined;
  try {
    return parseCertificate({ cert: `${certs.join('\n')}\n`, key: `${key}\n` });
  } catch {
    // The caller requests a new certificate if this one is damaged.
    return undefined;
  }
}

import { readFile } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { CliError } from '@wherry/command-line';
import { extract } from 'tar-stream';
import { runOnHost, type SshTarget } from './ssh.ts';

export interface Tarball {
  /** The version with its build, which is the name of its folder on a host. */
  version: string;
  arch: string;
  /** The formats of the data that it writes, as in deploy/formats. */
  formats: string;
  content: Uint8Array;
}

/** The formats of the versions up to 0.2.0, whose tarballs do not name them. */
export const firstFormats = 'store=2 raft-log=1 commands=1';

/** Reads and verifies a file of scripts/tarball. */
export async function readTarball(path: string): Promise<Tarball> {
  try {
    const content = await readFile(path);
    const archive = extract();
    // An error of any stream destroys the archive, and the loop throws it.
    pipeline(Readable.from([content]), createGunzip(), archive, () => undefined);
    const files: Record<string, string> = {};
    for await (const entry of archive) {
      const name = /^[^/]+\/(version|build|arch|formats)$/.exec(entry.header.name)?.[1];
      if (name === undefined) entry.resume();
      else files[name] = (await text(entry as AsyncIterable<Uint8Array>)).trim();
    }
    const { version, build, arch, formats = firstFormats } = files;
    if (!version || !build || !arch) throw new Error('it is not a tarball of Wherry');
    return { version: `${version}-${build}`, arch, formats, content };
  } catch (error) {
    throw new CliError(`the tarball ${path} cannot be used: ${(error as Error).message}`);
  }
}

/** Makes a tarball the current version of a host, unless it is. Running daemons keep their version. */
export async function installTarball(host: SshTarget & { installed: string; tarball: Tarball }): Promise<void> {
  if (host.installed === host.tarball.version) return;
  const commands = [
    'work=$prefix/lib/.wherry-upload',
    'rm -rf $work',
    'trap "rm -rf $work" EXIT',
    'mkdir -p $work',
    'tar -xzf - -C $work --strip-components=1 --no-same-owner --warning=no-timestamp',
    'sh $work/install.sh --prefix $prefix',
  ];
  await runOnHost(host, commands, { input: host.tarball.content });
}

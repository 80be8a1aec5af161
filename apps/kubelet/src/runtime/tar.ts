import { buffer } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';

/** Creates an archive with one regular file. Its time is fixed, so that equal files give equal digests. */
export function createTar(name: string, mode: number, data: Buffer): Promise<Buffer> {
  const archive = pack();
  archive.entry({ name, mode, mtime: new Date(0) }, data);
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

export interface TarEntry {
  /** Target of the link, if the entry is a symbolic link. */
  readonly link: string | undefined;
  readonly data: Buffer;
}

/** Returns the first regular file or symbolic link in an archive. */
export async function readTarEntry(archive: Buffer): Promise<TarEntry | undefined> {
  const entries = extract();
  entries.end(archive);
  for await (const entry of entries) {
    const { type, linkname } = entry.header;
    const data = await buffer(entry as AsyncIterable<Buffer>);
    if (type === 'symlink') return { link: linkname ?? '', data };
    if (type === 'file') return { link: undefined, data };
  }
  return undefined;
}

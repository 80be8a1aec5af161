/**
 * Creates a ustar archive with one regular file. No library is used, because the kubelet needs to create an archive
 * only for the pause image.
 */
export function createTar(name: string, mode: number, data: Buffer): Buffer {
  const header = Buffer.alloc(512);
  header.write(name, 0, 100, 'latin1');
  octal(header, mode, 100, 8);
  octal(header, 0, 108, 8);
  octal(header, 0, 116, 8);
  octal(header, data.length, 124, 12);
  octal(header, 0, 136, 12);
  header.fill(' ', 148, 156);
  header.write('0', 156);
  header.write('ustar\x0000', 257, 'latin1');
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148, 8, 'latin1');
  const padding = Buffer.alloc((512 - (data.length % 512)) % 512);
  return Buffer.concat([header, data, padding, Buffer.alloc(1024)]);
}

function octal(header: Buffer, value: number, offset: number, length: number): void {
  header.write(`${value.toString(8).padStart(length - 1, '0')}\0`, offset, length, 'latin1');
}

export interface TarEntry {
  /** Target of the link, if the entry is a symbolic link. */
  readonly link: string | undefined;
  readonly data: Buffer;
}

/** Returns the first regular file or symbolic link in an archive. Headers with extended attributes are skipped. */
export function readTarEntry(archive: Buffer): TarEntry | undefined {
  let at = 0;
  while (at + 512 <= archive.length && archive[at] !== 0) {
    const size = Number.parseInt(archive.toString('latin1', at + 124, at + 136), 8) || 0;
    const type = String.fromCharCode(archive[at + 156] ?? 0);
    const data = archive.subarray(at + 512, at + 512 + size);
    if (type === '2') return { link: textUntilZero(archive.subarray(at + 157, at + 257)), data };
    if (type === '0' || type === '\0') return { link: undefined, data };
    at += 512 + Math.ceil(size / 512) * 512;
  }
  return undefined;
}

function textUntilZero(bytes: Buffer): string {
  const end = bytes.indexOf(0);
  return bytes.toString('utf8', 0, end < 0 ? bytes.length : end);
}

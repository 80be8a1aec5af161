import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createTar, readTarEntry } from './tar.ts';

const data = Buffer.alloc(100_000, 'x');

test('an archive contains its file, and does not depend on the time', async () => {
  const archive = await createTar('pause', 0o755, data);
  expect((await readTarEntry(archive))?.data.equals(data)).toBe(true);
  vi.setSystemTime('2001-01-01');
  onTestFinished(() => void vi.useRealTimers());
  expect(archive.equals(await createTar('pause', 0o755, data))).toBe(true);
});

test('directories are skipped, and the long target of a link is read from extended attributes', async () => {
  const linkname = `../${'long/'.repeat(30)}passwd`;
  const archive = pack();
  archive.entry({ name: 'etc', type: 'directory' });
  archive.entry({ name: 'passwd', type: 'symlink', linkname });
  archive.finalize();
  expect((await readTarEntry(await buffer(archive as AsyncIterable<Buffer>)))?.link).toBe(linkname);
});

test('an empty archive has no entry', async () => {
  expect(await readTarEntry(Buffer.alloc(1024))).toBeUndefined();
});

test.each([100, 600])('an archive that is cut off after %i bytes is rejected', async (length) => {
  const archive = await createTar('pause', 0o755, data);
  await expect(readTarEntry(archive.subarray(0, length))).rejects.toThrow('Unexpected end of data');
});

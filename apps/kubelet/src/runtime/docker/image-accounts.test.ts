import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { readImageAccounts } from './image-accounts.ts';

test('a huge /etc/passwd of an image is not read to its end', async () => {
  let sentMebibytes = 0;
  function* file(): Generator<Buffer> {
    for (; sentMebibytes < 200; sentMebibytes++) yield Buffer.alloc(1 << 20);
  }
  const container = { getArchive: async () => Readable.from(file()), remove: async () => undefined };
  const docker = { createContainer: async () => container } as unknown as Docker;
  await expect(readImageAccounts(docker, 'sha256:1', {})).rejects.toThrow('of the image is larger than 4 MiB');
  expect(sentMebibytes).toBeLessThan(100);
});

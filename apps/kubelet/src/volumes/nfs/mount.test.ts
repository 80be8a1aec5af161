import { chmod, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { mountNfs } from './mount.ts';

let dir: string;
const path = process.env['PATH'];
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'nfs-'));
  process.env['PATH'] = `${dir}:${path}`;
});
afterEach(async () => {
  process.env['PATH'] = path;
  await rm(dir, { recursive: true });
});

/** Replaces the program mount, because the kernel of a test machine may have no NFS. */
async function replaceMount(script: string): Promise<void> {
  await writeFile(join(dir, 'mount'), `#!/bin/sh\n${script}\n`);
  await chmod(join(dir, 'mount'), 0o755);
}

test('mount gets the options of the volume, and its success counts only if something is mounted', async () => {
  await replaceMount(`echo "$@" > ${dir}/arguments`);
  const share = { server: 'fd00::1', path: '/data', readOnly: true };
  await expect(mountNfs(share, join(dir, 'v'), ['vers=4.1', 'hard'])).rejects.toThrow('nothing is mounted at');
  expect(await readFile(join(dir, 'arguments'), 'utf8')).toBe(
    `-t nfs -o ro,vers=4.1,hard -- [fd00::1]:/data ${dir}/v\n`,
  );
});

test("a failure has upstream's message and leaves no directory", async () => {
  const output = 'mount: bad option; for several filesystems (e.g. nfs, cifs) you might need a /sbin/mount.nfs helper';
  await replaceMount(`echo '${output}' >&2; exit 32`);
  await expect(mountNfs({ server: 'files', path: '/data' }, join(dir, 'v'), [])).rejects.toThrow(
    `mount failed: exit status 32\nMounting command: mount\nMounting arguments: -t nfs files:/data ${dir}/v\nOutput: ${output}\n`,
  );
  expect(await readdir(dir)).toEqual(['mount']);
});

test.each(['-V', '--bind', '-osuid', '/etc', 'LABEL=root', 'a b', 'a,b', 'a\n', '[-V]', 'files:/other', ''])(
  'the server %j does not reach the program mount',
  async (server) => {
    await replaceMount(`echo "$@" > ${dir}/arguments`);
    await expect(mountNfs({ server, path: '/data' }, join(dir, 'v'), [])).rejects.toThrow('host name or an IP address');
    expect(await readdir(dir)).toEqual(['mount']);
  },
);

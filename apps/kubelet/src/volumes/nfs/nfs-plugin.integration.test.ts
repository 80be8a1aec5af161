import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localPath, sharedVolumes, volumeAnnotations, type PersistentVolume, type Pod } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { FieldContext } from '../../env/field-ref.ts';
import type { Logger } from '../../logger.ts';
import { mountsBelow } from '../disk/mounts.ts';
import { VolumeSetupError } from '../disk/volume-error.ts';
import { VolumeManager, type VolumeSources } from '../volume-manager.ts';
import { detachBelow } from './mount.ts';
import { SharedFolderCleaner } from './shared-cleaner.ts';

const name = 'pvc-00000000-0000-0000-0000-000000000001';
const pod: Pod = {
  metadata: { name: 'web', uid: 'u1' },
  spec: { containers: [], volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] },
};
/** The kernel of a test machine may have no NFS, so a bind mount stands in for it. */
const fakeMount = `PATH='${process.env['PATH']}'
[ "$2" = nfs ] || exec mount "$@"
shift $(($# - 2))
[ -d "\${1#*:}" ] && exec mount --bind "\${1#*:}" "$2"
echo "mount.nfs: mounting $1 failed, reason given by server: No such file or directory" >&2
exit 32`;
let dir: string;
let folder: string;
let manager: VolumeManager;

describe.runIf(process.getuid?.() === 0)('a shared volume', () => {
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'nfs-'));
    folder = `${dir}/export/${name}`;
    await mkdir(`${dir}/export`);
    await replaceProgram('mount', fakeMount);
    vi.stubEnv('PATH', `${dir}:${process.env['PATH']}`);
    manager = new VolumeManager(`${dir}/kubelet`);
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    vi.useRealTimers();
    await detachBelow(dir);
    await rm(dir, { recursive: true });
  });

  test('gets a folder for all users, and is mounted once by calls that overlap', async () => {
    const [paths] = await Promise.all([setUp(), setUp()]);
    expect(await mountsBelow(dir)).toEqual([paths.get('v')]);
    expect((await stat(folder)).mode & 0o777).toBe(0o777);
    expect(await readFile(`${folder}.claim`, 'utf8')).toBe('shop/data\n');
  });

  test('gets a folder for all users, even if mkdir lets a default ACL limit the mode', async () => {
    await replaceProgram('mkdir', `PATH=\${PATH#*:}; mkdir "$@" && chmod 770 '${folder}'`);
    await setUp();
    expect((await stat(folder)).mode & 0o777).toBe(0o777);
  });

  test('keeps the mode of a folder that exists', async () => {
    await mkdir(folder, { mode: 0o700 });
    await setUp();
    expect((await stat(folder)).mode & 0o777).toBe(0o700);
  });

  test('gets no new folder after it was used', async () => {
    await expect(setUp('true')).rejects.toThrow('the volume was in use');
    expect(await readdir(`${dir}/export`)).toEqual([]);
  });

  test('is tried once a minute after it has failed for long', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    await expect(setUp('true')).rejects.toThrow('the volume was in use');
    vi.advanceTimersByTime(600_000);
    await expect(setUp('true')).rejects.toThrow('the volume was in use');
    await mkdir(folder);
    await expect(setUp('true')).rejects.toThrow('the volume was in use');
    vi.advanceTimersByTime(60_000);
    await setUp('true');
    expect(await mountsBelow(dir)).toHaveLength(1);
  });

  test('keeps the files of a subPath when the next kubelet removes the pod', async () => {
    await writeFile(`${await mountSubPath('a/b')}/file`, 'kept');
    await new VolumeManager(`${dir}/kubelet`).remove('u1');
    expect(await readdir(`${dir}/kubelet/pods`)).toEqual([]);
    expect(await readFile(`${folder}/a/b/file`, 'utf8')).toBe('kept');
  });

  test('keeps its files if it cannot be unmounted', async () => {
    await mountSubPath('a');
    await replaceProgram('umount', 'exit 0');
    await expect(manager.remove('u1')).rejects.toThrow('still mounted');
    expect(await readdir(folder)).toEqual(['a']);
  });

  test('has no subPath outside of its folder', async () => {
    await setUp();
    await symlink('..', `${folder}/link`);
    await expect(mountSubPath('link')).rejects.toMatchObject({
      cause: { message: expect.stringContaining('not within') },
    });
  });

  test('does not reach the runtime while its server fails', async () => {
    await replaceProgram('stat', 'exit 1');
    await expect(mountSubPath('')).rejects.toThrow(VolumeSetupError);
  });

  test('is removed on request, without other folders and the targets of its links', async () => {
    await setUp();
    await manager.remove('u1');
    await mkdir(`${dir}/export/other`);
    await symlink(`${dir}/export`, `${folder}/link`);
    expect(await requestRemoval('other')).toMatch(/^failed: .* is not the folder of a provisioned volume/);
    expect(await requestRemoval(name)).toBe('');
    expect(await readdir(`${dir}/export`)).toEqual(['other']);
    expect(await mountsBelow(dir)).toEqual([]);
  });

  test('is kept if its removal is withdrawn while the server is away', async () => {
    await mkdir(folder);
    await replaceProgram('mount', `touch $0.waits; while [ -e $0.waits ]; do sleep 0.1; done\n${fakeMount}`);
    const answer = await requestRemoval(name, async (cleaner) => {
      await eventually(() => stat(`${dir}/mount.waits`));
      cleaner.follow({ metadata: { name: 'n' }, spec: {} });
      await rm(`${dir}/mount.waits`);
    });
    expect(await readdir(`${dir}/export`)).toEqual([name]);
    expect(answer).toBe('failed: the request was withdrawn');
  });
});

function replaceProgram(program: string, script: string): Promise<void> {
  return writeFile(join(dir, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function setUp(used = 'false'): Promise<Map<string, string>> {
  const annotations = {
    [volumeAnnotations.provisionedBy]: sharedVolumes.provisioner,
    [localPath.usedAnnotation]: used,
  };
  const volume: PersistentVolume = {
    metadata: { name, annotations },
    spec: { nfs: { server: 'nas', path: folder }, claimRef: { namespace: 'shop', name: 'data' } },
  };
  return manager.setUp(pod, { persistentVolume: () => volume } as unknown as VolumeSources, {} as FieldContext);
}

async function mountSubPath(subPath: string): Promise<string | undefined> {
  const container = { name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v', subPath }] };
  return (await manager.mounts(pod, container, await setUp(), new Map(), new Map()))[0]?.source;
}

/** Returns the kubelet's answer. */
function requestRemoval(
  volume: string,
  meanwhile?: (cleaner: SharedFolderCleaner) => Promise<void>,
): Promise<string | undefined> {
  const key = `${sharedVolumes.removalAnnotationPrefix}${volume}`;
  const annotations = { [key]: JSON.stringify({ server: 'nas', path: `${dir}/export/${volume}`, mountOptions: [] }) };
  return new Promise((resolve, reject) => {
    const patch = (_: string, { metadata }: Pod): void => resolve(metadata.annotations?.[key]);
    const client = { resource: () => ({ patch }) } as unknown as RestClient;
    const log = { info: vi.fn(), warn: reject } as unknown as Logger;
    const cleaner = new SharedFolderCleaner(client, log, `${dir}/kubelet`);
    cleaner.follow({ metadata: { name: 'n', annotations }, spec: {} });
    meanwhile?.(cleaner).catch(reject);
  });
}

import { execFileSync } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { mountPoints, unmountVolumes } from '../../host/files/mounts.ts';
import { type ClusterPaths, clusterPaths, pathsOnDisk } from '../../host/paths.ts';
import { dockerHost } from '../../runtimes/docker-host.ts';
import { clearDisk } from '../named-clusters/remove-disk.ts';
import { hasStoreData } from '../steps/start-control-plane.ts';
import { removeContainers } from './clean-host.ts';
import { removeFiles, removeRunFiles } from './remove-files.ts';
import { formatLeftovers } from './volume-data.ts';

const volumeName = 'pvc-01234567-89ab-cdef-0123-456789abcdef';
const oldVolume = 'pvc-76543210-89ab-cdef-0123-456789abcdef';
let home: string;
let paths: ClusterPaths;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wherry-files-'));
  paths = clusterPaths(home);
});
afterEach(() => {
  for (const path of mountPoints().filter((mount) => mount.startsWith(`${home}/`))) execFileSync('umount', [path]);
  rmSync(home, { recursive: true });
});

function write(...names: string[]): void {
  for (const path of names.map((name) => join(home, name))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'content');
  }
}

/** Creates the files that a cluster leaves behind, except volumes. */
function writeCluster(): void {
  write('pki/ca.key', 'host.json', 'admin.kubeconfig', 'run/kubelet.pid', 'log/kubelet.log');
  write('state/apiserver/log/1', 'state/apiserver-2/log/1', 'state/services/kubelet.json', 'state/sysctls-before.json');
  write('state/kubelet/pki/key.pem', 'state/kubelet/network/leases', 'state/kubelet/pods/uid/etc-hosts');
  write('state/kubelet/pulled-images.json', 'state/kubelet/image-pull-records.json');
  // A crash leaves the temporary file of an atomic write.
  write(...['.', 'state', 'state/kubelet'].map((folder) => `${folder}/.0123456789abcdef.tmp`));
}

/** Writes a volume record like the kubelet does. */
function writeRecord(volume: string, path: string, claim: string): void {
  write(`state/kubelet/persistent-volumes/${volume}`);
  writeFileSync(join(home, 'state/kubelet/persistent-volumes', volume), JSON.stringify({ path, claim }));
}

const remove = (deleteVolumes = false) => removeFiles({ paths, customHome: true, deleteVolumes });
const stateFile = (name: string): string => join(paths.state, name);

test('removes all files of a cluster without volumes, but no other files', () => {
  writeCluster();
  write('notes.txt');
  expect(remove()).toEqual({ volumes: [], others: [] });
  expect(readdirSync(home)).toEqual(['notes.txt']);
});

test('keeps the data of volumes and lists their claims if they are known', () => {
  writeCluster();
  write(`state/local-path/${volumeName}/data`, `state/local-path/${oldVolume}/data`, 'state/disks/a/data');
  writeRecord(volumeName, stateFile(`local-path/${volumeName}`), 'default/db');
  writeRecord('files', stateFile('disks/a'), 'shop/files');
  writeRecord('gone', stateFile('disks/gone'), 'shop/gone');
  write('state/kubelet/persistent-volumes/damaged');
  const isMounted = false;
  const kept = {
    volumes: [
      { path: stateFile('disks/a'), claim: 'shop/files', isMounted },
      { path: stateFile(`local-path/${volumeName}`), claim: 'default/db', isMounted },
      { path: stateFile(`local-path/${oldVolume}`), claim: undefined, isMounted },
    ],
    others: [],
  };
  expect(remove()).toEqual(kept);
  expect(readdirSync(home)).toEqual(['state']);
  expect(readdirSync(paths.state)).toEqual(['disks', 'kubelet', 'local-path']);
  expect(readdirSync(stateFile('kubelet/persistent-volumes'))).toEqual(['files', volumeName]);
  expect(readFileSync(stateFile(`local-path/${volumeName}/data`), 'utf8')).toBe('content');
  // Only store data makes `init` and `join` ask for a reset.
  expect(hasStoreData(paths)).toBe(false);

  // The volumes are found even if all other files of the cluster are gone.
  expect(remove()).toEqual(kept);
  expect(remove(true)).toEqual({ volumes: [], others: [] });
  expect(existsSync(paths.state)).toBe(false);
});

test('finds volumes of a StorageClass with another directory', () => {
  write(`fast/${volumeName}/data`);
  writeRecord(volumeName, join(home, 'fast', volumeName), 'default/db');
  expect(remove().volumes).toEqual([{ path: join(home, 'fast', volumeName), claim: 'default/db', isMounted: false }]);
  remove(true);
  expect([readdirSync(join(home, 'fast')), readdirSync(home)]).toEqual([[], ['fast']]);
});

test('lists the claim that used the data last', () => {
  const path = stateFile(`local-path/${volumeName}`);
  write(`state/local-path/${volumeName}/data`);
  for (const [volume, claim, second] of [
    ['a', 'default/last', 2],
    ['b', 'default/first', 1],
  ] as const) {
    writeRecord(volume, path, claim);
    utimesSync(stateFile(`kubelet/persistent-volumes/${volume}`), second, second);
  }
  expect(remove().volumes).toMatchObject([{ path, claim: 'default/last' }]);
  remove(true);
  expect(existsSync(paths.state)).toBe(false);
});

test('never deletes unknown files, even with --delete-volumes', () => {
  writeCluster();
  write(
    'state/apiserver.bak/log/1',
    `state/copy/${volumeName}/data`,
    'state/notes.txt',
    `state/local-path/${volumeName}/data`,
  );
  expect(remove(true)).toEqual({ volumes: [], others: ['apiserver.bak', 'copy', 'notes.txt'].map(stateFile) });
  expect(readdirSync(paths.state)).toEqual(['apiserver.bak', 'copy', 'notes.txt']);
});

test('keeps backups in the configuration folder', () => {
  write('etc/wherry/host.json', 'etc/wherry/saved/a.backup');
  const left = removeFiles({ paths: pathsOnDisk(home), customHome: false, deleteVolumes: true });
  expect(formatLeftovers(left, '')).toMatch(/backups of the cluster are kept.*\n.*saved.a.backup/);
  expect(readdirSync(join(home, 'etc/wherry'), { recursive: true })).toEqual(['saved', 'saved/a.backup']);
});

test('removes the sockets of plugins and the records of CSI volumes, but not the data of drivers', () => {
  const plugins = stateFile('kubelet/plugins');
  write('state/kubelet/plugins/kubernetes.io/csi/record', 'state/kubelet/plugins/driver/volume.img');
  write('state/kubelet/plugins_registry/driver-reg.sock', 'state/kubelet/device-plugins/checkpoint');
  const leaveSocket = "net.createServer().listen('csi.sock', () => process.kill(process.pid, 'SIGKILL'))";
  expect(() => execFileSync(process.execPath, ['-e', leaveSocket], { cwd: join(plugins, 'driver') })).toThrow();
  expect(readdirSync(join(plugins, 'driver'))).toContain('csi.sock');
  removeRunFiles(paths);
  expect(readdirSync(join(plugins, 'kubernetes.io/csi'))).toEqual(['record']);
  expect(remove(true)).toEqual({ volumes: [], others: [paths.kubeletRoot] });
  expect(readdirSync(paths.kubeletRoot, { recursive: true })).toEqual([
    'plugins',
    'plugins/driver',
    'plugins/driver/volume.img',
  ]);
});

test('empties the target folder of a symbolic link, and keeps the link', () => {
  const disk = mkdtempSync(join(tmpdir(), 'wherry-disk-'));
  symlinkSync(disk, paths.state);
  writeCluster();
  write(`state/local-path/${volumeName}/data`);
  expect(remove().volumes).toMatchObject([{ path: join(disk, 'local-path', volumeName) }]);
  expect(readdirSync(disk)).toEqual(['local-path']);
  remove(true);
  expect([readdirSync(disk), readdirSync(home)]).toEqual([[], ['state']]);
  rmSync(disk, { recursive: true });
});

test('reports the location and the claim of kept data, and how to delete it', () => {
  const volumes = [
    { path: '/v/a', claim: 'default/db', isMounted: false },
    { path: '/v/b', claim: undefined, isMounted: false },
    { path: '/v/c', claim: 'default/disk', isMounted: true },
  ];
  expect(formatLeftovers({ volumes, others: ['/v/x'] }, 'wherry reset')).toBe(`
The data of these volumes is kept. "wherry reset --delete-volumes" deletes it:
  /v/a  claim default/db
  /v/b  (claim unknown)

A file system is mounted in these volumes, so only you can delete their data:
  /v/c  claim default/disk

These files do not belong to Wherry and are kept:
  /v/x
`);
  expect(formatLeftovers({ volumes: [], others: [] }, 'wherry reset')).toBe('');
});

describe.runIf(process.getuid?.() === 0)('with mounted file systems', () => {
  const mount = (name: string): string => {
    const path = join(home, name);
    mkdirSync(path, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', path]);
    return path;
  };

  test('empties its own folders that are mount points, without unmounting them', () => {
    const disks = ['state', 'log', 'pki', 'state/apiserver', 'state/local-path'].map(mount);
    writeCluster();
    write('state/lost+found/found', `state/local-path/${volumeName}/data`);
    expect(remove().volumes).toHaveLength(1);
    expect(readdirSync(paths.state)).toEqual(['apiserver', 'local-path', 'lost+found']);
    expect(remove(true)).toEqual({ volumes: [], others: [] });
    expect([readdirSync(home), readdirSync(paths.pki)]).toEqual([['log', 'pki', 'state'], []]);
    expect(hasStoreData(paths)).toBe(false);
    expect(mountPoints()).toEqual(expect.arrayContaining(disks));
  });

  const bind = (source: string, target: string, ...flags: string[]): void =>
    void execFileSync('mount', ['--bind', ...flags, join(home, source), join(home, target)]);
  const ownMounts = (): string[] => mountPoints().filter((path) => path.startsWith(`${home}/`));

  test('unmounts the volumes of CSI drivers and the shared root directory, and keeps their data', async () => {
    const [root, csi] = ['state/kubelet', 'state/kubelet/plugins/kubernetes.io/csi'];
    const [staged, published] = [`${csi}/d/1/globalmount`, `${root}/pods/uid/volumes/kubernetes.io~csi/v/mount`];
    const [device, own] = [`${csi}/volumeDevices/publish/v/uid`, `${root}/plugins/driver/mounts/1`];
    write('disk/data', 'device', device);
    for (const folder of [staged, published, own]) mkdirSync(join(home, folder), { recursive: true });
    bind(root, root, '--make-shared');
    // Mounts below this one propagate to the root directory, so the table has them twice.
    bind(`${root}/pods`, `${root}/pods`);
    bind('disk', staged);
    bind(staged, published);
    bind('disk', own);
    bind('device', device);
    await unmountVolumes(paths);
    expect(ownMounts()).toEqual([]);
    remove(true);
    expect([readdirSync(join(home, 'disk')), readFileSync(join(home, 'device'), 'utf8')]).toEqual([
      ['data'],
      'content',
    ]);
    expect([readdirSync(paths.kubeletRoot), readdirSync(stateFile('kubelet/plugins'))]).toEqual([
      ['plugins'],
      ['driver'],
    ]);
  });

  test('reports a volume that is busy, and unmounts the others, but not a disk at the root directory', async () => {
    const [disk, busy] = ['', '/plugins/driver/busy', '/pods/a'].map((name) => mount(`state/kubelet${name}`));
    const file = openSync(join(busy!, 'data'), 'w');
    await expect(unmountVolumes(paths).finally(() => closeSync(file))).rejects.toThrow(/still mounted[^]*driver.busy/);
    expect(ownMounts()).toEqual([busy, disk]);
    await unmountVolumes(paths);
    expect(ownMounts()).toEqual([disk]);
  });

  test('never empties a file system that is mounted on the disk of a node', () => {
    const path = mount('var/lib/photos');
    write('var/lib/photos/data');
    const { volumes } = clearDisk({ disk: home, paths: pathsOnDisk(home) }, true);
    expect(readdirSync(path)).toEqual(['data']);
    expect(volumes).toEqual([{ path, claim: undefined, isMounted: true }]);
  });

  test('keeps folders for the logs of pods that are mount points', async () => {
    const disks = ['log/pods', 'log/containers'].map(mount);
    const engine = { listContainers: async () => [] } as unknown as Docker;
    expect(await removeContainers(dockerHost(engine), paths)).toBe('0 removed');
    expect(mountPoints()).toEqual(expect.arrayContaining(disks));
  });

  test('never empties or unmounts a file system that is mounted below a volume or another folder', async () => {
    const mounts = [`state/local-path/${volumeName}/share`, 'state/disk', 'log/archive'].map(mount);
    const memory = mount('state/kubelet/pods/uid/volumes/secret');
    writeCluster();
    write(`state/local-path/${volumeName}/share/data`, 'state/disk/data', 'log/archive/data');
    expect(await unmountVolumes(paths)).toBe('1 unmounted');
    expect(remove(true)).toEqual({
      volumes: [{ path: stateFile(`local-path/${volumeName}`), claim: undefined, isMounted: true }],
      others: [stateFile('disk')],
    });
    expect(mountPoints()).toEqual(expect.arrayContaining(mounts));
    expect(mountPoints()).not.toContain(memory);
    for (const path of mounts) expect(readdirSync(path)).toEqual(['data']);
    expect(readdirSync(paths.log)).toEqual(['archive']);
  });
});

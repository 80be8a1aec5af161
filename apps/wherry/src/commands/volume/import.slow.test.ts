import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  localPath,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  volumeAnnotations,
  volumeImportOf,
} from '@wherry/api';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { writeKubeconfig } from '@wherry/harness/control-plane/write-kubeconfig';
import { afterAll, afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { listLocalVolumes } from '../../host/files/local-volumes.ts';
import { Progress } from '../../host/progress.ts';
import { ImportFolders } from '../../life-cycle/volume-imports/import-folders.ts';
import { ImportingHost } from '../../testing/importing-host.ts';

const asRoot = describe.runIf(process.getuid?.() === 0);
const apiserver = await startTestApiserver();
const { client } = apiserver;
await client.resource(nodes).create({ metadata: { name: 'a' }, spec: {} });
afterAll(() => apiserver.close());

let host: ImportingHost;
beforeEach(async () => {
  host = new ImportingHost(client);
  await host.createClass();
  await writeKubeconfig(host.paths.adminKubeconfig, apiserver.config);
});
afterEach(() => void vi.restoreAllMocks());

asRoot('an import', () => {
  test('makes an exact copy that backups find, and a second run changes nothing', async () => {
    const before = host.describe(host.source, '%C@');
    const path = await expectImport();
    expect(listLocalVolumes(host.paths)).toEqual([{ path, claim: `default/${host.claim}` }]);
    const volumes = await host.volumes();
    expect(await host.import()).toMatchObject({ code: 0, out: expect.stringContaining('is already imported') });
    expect(await host.volumes()).toEqual(volumes);
    expect(host.describe(host.source, '%C@')).toBe(before);
  });

  test('keeps links that lead out of the folder as links, and warns', async () => {
    host.sh(`cd ${host.source}; echo private > ../file; ln -s ../../file sub/up; ln -s ${host.outside} absolute`);
    expect((await host.import()).err).toMatch(/targets are not copied: .* -> .*, and 1 more\n/);
    await expectImport();
  });

  test('warns if the folder of k3s is that of another claim', async () => {
    const folder = join(host.outside, 'pvc-1234_shop_data');
    host.sh(`mv ${host.source} ${folder}`);
    expect((await host.import(folder)).err).toContain('named after the claim shop/data, not default/');
  });

  test('does not call an outdated copy imported, and keeps it after a cancellation', async () => {
    await expectImport();
    host.sh(`touch ${host.source}/later`);
    await expectFailure(/has changed since its copy was made.*--cancel/);
    await expectFailure(/already has an import of/, join(host.source, 'sub'));
    const old = /note (\S+) stays/.exec((await host.import('--cancel')).err)![1]!;
    expect(readdirSync(old)).toEqual(['linked', 'sub']);
    await expectImport();
  });

  test('fills the empty volume of a bound claim', async () => {
    const path = await bindClaim();
    host.sh(`rm ${path}/data`);
    expect(await expectImport('done')).toBe(path);
  });

  test('accepts a disk that services and monitoring containers see', async () => {
    host.sh(`mount -t tmpfs tmpfs ${host.source}; touch ${host.source}/file`);
    await startProcess(`mkdir host; mount --rbind ${host.outside} host; exec 3< ${host.source}/file`);
    await expectImport();
  });
});

asRoot('an import is refused, and reserves nothing, for', () => {
  afterEach(async () => expect((await host.volumes()).filter(volumeImportOf)).toEqual([]));

  test('a folder that is not the data of one volume', async () => {
    host.sh(`cd ${host.outside}; mkdir -p empty volumes/db/_data storage/pvc-1_a_b; ln -s ${host.paths.state} link`);
    const refusals = {
      '/': /belongs to the system/,
      '/proc/self': /belongs to the system/,
      [host.paths.kubeletRoot]: /belongs to Wherry/,
      [join(host.paths.home, '..')]: /contains Wherry's folder/,
      [host.outside]: /contains Wherry's folder/,
      [join(host.outside, 'link')]: /belongs to Wherry/,
      [join(host.outside, 'absent')]: /does not exist/,
      [join(host.outside, 'empty')]: /is empty/,
      [join(host.source, 'linked')]: /is not a folder/,
      [join(host.outside, 'volumes/db')]: /Docker keeps the data of this volume in .*_data/,
      [join(host.outside, 'storage')]: /one by one/,
    };
    for (const [folder, message] of Object.entries(refusals)) await expectFailure(message, folder);
    await expectFailure(/invalid claim/, host.source, '--namespace=a/b');
    await expectFailure(/--storage-class must be one of/, host.source, '--storage-class=absent');
  });

  test.for([
    ['has mounted it', 'mount --bind "$0" mnt', /in use by the container of the process/],
    ['has mounted a part of it', 'mount --bind "$0/sub" mnt', /in use by the container/],
    ['writes to it through a folder above', 'mount --bind "$0/.." mnt; exec 3>> mnt/source/linked', /open for writing/],
  ] as const)('a folder if a container %s', async ([, script, message]) => {
    await startProcess(`mkdir mnt; ${script}`);
    await expectFailure(message);
  });

  test('a whole disk that a container has mounted', async () => {
    host.sh(`mount -t tmpfs tmpfs ${host.source}; touch ${host.source}/file`);
    await startProcess('mkdir mnt; mount --bind "$0" mnt');
    await expectFailure(/in use by the container/);
  });

  test('a folder with another disk inside', async () => {
    host.sh(`mount -t tmpfs tmpfs ${host.source}/sub`);
    await expectFailure(/a file system is mounted inside/);
  });

  test('a disk that is too small', async () => {
    host.sh(`mount -t tmpfs -o size=2M tmpfs ${host.outside}/disk`);
    await expectFailure(/too full: the volume needs 3 MiB more/);
  });

  test('a claim that has data, even on a disk that is not mounted', async () => {
    const path = await bindClaim();
    await expectFailure(/has data in/);
    host.sh(`mv ${path} unmounted`);
    await expectFailure(/has had data in/);
  });

  test('the kubeconfig of another cluster with the same node', async () => {
    const other = await startTestApiserver();
    onTestFinished(() => other.close());
    await other.client.resource(nodes).create({ metadata: { name: 'a' }, spec: {} });
    await writeKubeconfig(join(host.outside, 'other'), other.config);
    await expectFailure(/that of another cluster/, host.source, `--kubeconfig=${host.outside}/other`);
  });
});

asRoot('a failed import keeps the claim waiting, and can be repeated,', () => {
  test.for([
    ['a file changes, but keeps its size and time', 'cp -p linked ../t; printf abcd 1<> linked; touch -r ../t linked'],
    ['a file appears', 'touch new'],
    ['a file vanishes', 'rm linked'],
  ])('if %s', async ([, script]) => {
    whenCopyStarts(`cd ${host.source}; ${script}`);
    await expectFailure(/has changed during the import/);
    await expectWaiting();
    await expectImport();
  });

  test('if another program fills the disk', async () => {
    host.sh(`mount -t tmpfs -o size=8M tmpfs ${host.outside}/disk`);
    whenCopyStarts(`head -c 7M /dev/zero > ${host.outside}/disk/filler`);
    await expectFailure(/too full|No space left/);
    await expectWaiting();
    host.sh(`rm ${host.outside}/disk/filler`);
    await expectImport();
  });

  test('if the command ends after the copy got its path', async () => {
    vi.spyOn(ImportFolders.prototype, 'discardCopy').mockRejectedValueOnce(new Error('crash'));
    await expectFailure(/crash/);
    await expectImport();
  });

  test('or cancelled', async () => {
    whenCopyStarts(`touch ${host.source}/new`);
    await expectFailure(/To give up .*: wherry volume import --cancel/);
    expect(await host.import('--cancel')).toMatchObject({ code: 0 });
    expect([await host.volumes(), readdirSync(host.nodePath)]).toEqual([[], []]);
    await expectFailure(/waits for no import/, '--cancel');
  });
});

/** Returns the folder of the volume. */
async function expectImport(step = 'reserved'): Promise<string> {
  const { code, err } = await host.import();
  expect(code, err).toBe(0);
  const volumes = await host.volumes();
  expect(volumes.map(volumeImportOf)).toMatchObject([{ step }]);
  const { path } = volumes[0]!.spec.hostPath!;
  expect(host.describe(path)).toBe(host.describe(host.source));
  expect(existsSync(`${path}.incoming`)).toBe(false);
  return path;
}

async function expectFailure(message: RegExp, ...args: string[]): Promise<void> {
  expect(await host.import(...args)).toMatchObject({ code: 1, err: expect.stringMatching(message) });
}

async function expectWaiting(): Promise<void> {
  expect((await host.volumes()).map(volumeImportOf)).toMatchObject([{ step: 'copying' }]);
  expect(readdirSync(host.nodePath)).toEqual([expect.stringMatching(/\.incoming$/)]);
}

function whenCopyStarts(script: string): void {
  vi.spyOn(Progress.prototype, 'update').mockImplementationOnce(() => void host.sh(script));
}

/** Runs a script with mounts of its own, and keeps its process until the test ends. `$0` is the source. */
async function startProcess(script: string): Promise<void> {
  const args = ['--mount', 'sh', '-ec', `${script}; echo; exec cat`, host.source];
  const child = spawn('unshare', args, { cwd: host.paths.home });
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
}

/** Binds the claim to a local-path volume with one file, and returns its folder. */
async function bindClaim(): Promise<string> {
  const path = host.addVolume(`default/${host.claim}`);
  const size = { storage: '1Gi' };
  const common = { accessModes: ['ReadWriteOnce'], storageClassName: host.claim };
  const claim = { namespace: 'default', name: host.claim };
  const { metadata } = await client
    .resource(persistentVolumeClaims)
    .create({ metadata: claim, spec: { ...common, resources: { requests: size }, volumeName: basename(path) } });
  const annotations = {
    [volumeAnnotations.provisionedBy]: localPath.provisioner,
    [volumeAnnotations.selectedNode]: 'a',
  };
  await client.resource(persistentVolumes).create({
    metadata: { name: basename(path), annotations },
    spec: { ...common, capacity: size, hostPath: { path }, claimRef: { ...claim, uid: metadata.uid } },
  });
  return path;
}

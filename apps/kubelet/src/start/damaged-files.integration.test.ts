import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { volumeRecordsFolder } from '@wherry/api';
import { recordCgroups } from '@wherry/host';
import { createCa, issue } from '@wherry/pki';
import { beforeEach, expect, test, vi } from 'vitest';
import { damageCases, damages } from '@wherry/harness/file-damage';
import { CertificateFiles } from '../bootstrap/certificate-files.ts';
import { openClientCredentials } from '../bootstrap/client-credentials.ts';
import { findServingCertificate } from '../bootstrap/serving-renewal.ts';
import { PulledImages } from '../garbage-collection/pulled-images.ts';
import { PullRecords } from '../images/pull-records.ts';
import { AddressAllocator } from '../network/bridge/address-allocator.ts';
import { mustParsePodRange } from '../network/bridge/pod-range.ts';
import { readRecordedRange, recordRange } from '../network/bridge/recorded-range.ts';
import type { Image, ImageService } from '../runtime/image-service.ts';
import { selfSignedCertificate } from '../server/serving-certificate.ts';
import { ManifestFolder } from '../static-pods/manifest-folder.ts';
import { VolumeRecords } from '../volumes/disk/volume-records.ts';

// The records of devices and CSI volumes have such tests beside their sources. test/node/kubelet/recovery.test.ts has
// those that need running containers.

const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
const images = { list: async () => [] } as unknown as ImageService;
const ca = await createCa('ca');
const pair = await issue(ca, { commonName: 'system:node:n', dnsNames: ['n'], usages: ['client', 'server'] });
let root: string;

beforeEach(async () => {
  vi.clearAllMocks();
  root = await mkdtemp(join(tmpdir(), 'kubelet-files-'));
  return () => rm(root, { recursive: true });
});

/** Creates a file, calls `damage`, and checks what the next kubelet makes of it. */
type Scenario = (path: string, damage: () => void) => Promise<void>;

const selfSigned: Scenario = async (_, damage) => {
  const open = () => selfSignedCertificate(join(root, 'pki'), { name: 'n', addresses: [] }, log);
  const before = await open();
  damage();
  const { cert, key } = await open();
  expect([cert, key]).not.toContain('');
  expect(cert).not.toBe(before.cert);
  createSecureContext({ cert, key });
};

const scenarios: Record<string, Scenario> = {
  'pki/kubelet.crt': selfSigned,
  'pki/kubelet.key': selfSigned,
  async 'pki/kubelet-client-current.pem'(_, damage) {
    const { files, open } = await clientCertificate();
    await files.store(pair, new Date());
    damage();
    expect((await open()).config.cert).toContain(pair.cert.trim());
  },
  async 'pki/kubelet-server-current.pem'(_, damage) {
    const files = new CertificateFiles(join(root, 'pki'), 'kubelet-server');
    const find = () => findServingCertificate({ files, nodeName: 'n', addresses: [] }, Date.now());
    await files.store(pair, new Date());
    damage();
    expect(await find()).toBeUndefined();
    await files.store(pair, new Date());
    expect(await find()).toBeDefined();
  },
  async 'network/addresses/10.244.0.2'(path, damage) {
    const open = () => AddressAllocator.open(join(root, 'network/addresses'), log);
    const addresses = await open();
    for (const podUid of ['a', 'b'])
      await addresses.reserve({ podUid, attempt: 0 }, [mustParsePodRange('10.244.0.0/24')]);
    damage();
    expect((await open()).holders()).toEqual([{ podUid: 'b', attempt: 0 }]);
    expect(existsSync(path)).toBe(false);
  },
  async 'network/range.json'(_, damage) {
    const dir = join(root, 'network');
    await mkdir(dir);
    await recordRange(dir, { podCidr: '10.244.0.0/24', mtu: 1500 });
    damage();
    expect(await readRecordedRange(dir, log)).toBeUndefined();
  },
  async 'pulled-images.json'(path, damage) {
    await writeFile(path, JSON.stringify([{ id: 'sha256:a', names: ['a'] }]));
    damage();
    expect((await PulledImages.open(images, path, log, 0)).all).toEqual([]);
  },
  async 'image-pull-records.json'(path, damage) {
    await writeFile(path, JSON.stringify({ version: 1, salt: 'a', images: [], intents: [] }));
    damage();
    const records = await PullRecords.open(images, path, log, ['sha256:a']);
    // A kubelet of a version without this file has pulled images too, which all pods may use.
    expect(await records.allows('a', { id: 'sha256:a' } as Image, async () => [])).toBe(!existsSync(path));
  },
  async 'static-pods.json'(recordFile, damage) {
    const path = join(root, 'web.json');
    const spec = { containers: [{ name: 'a', image: 'a' }] };
    await writeFile(path, JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec }), {
      mode: 0o600,
    });
    await isWrittenAgain(recordFile, damage, async () => {
      const folder = new ManifestFolder({ path, recordFile, nodeName: 'n', problem: vi.fn() });
      await folder.restore();
      expect(await folder.read()).toHaveLength(1);
    });
  },
  'cgroups.json': (path, damage) => isWrittenAgain(path, damage, () => recordCgroups(root, ['/kubepods'])),
  [`${volumeRecordsFolder}/v`]: (path, damage) =>
    isWrittenAgain(path, damage, () =>
      new VolumeRecords(root).write({ metadata: { name: 'v' }, spec: {} }, join(root, 'data')),
    ),
};

test.each(damageCases(Object.keys(scenarios)))('the kubelet continues if %s is %s', (file, kind) =>
  scenarios[file]!(join(root, file), () => damages[kind](join(root, file))),
);

test.each(Object.entries(damages))(
  'if the only client certificate is %s, the error has file and remedy',
  async (_, damage) => {
    const { files, open } = await clientCertificate();
    damage(await realpath(files.path));
    await expect(open()).rejects.toThrow(/kubelet-client-current\.pem.*wherry token create/);
  },
);

async function isWrittenAgain(path: string, damage: () => void, start: () => Promise<void>): Promise<void> {
  await start();
  const before = await readFile(path, 'utf8');
  damage();
  await start();
  expect(await readFile(path, 'utf8')).toBe(before);
}

/** Writes the credentials of a node that has joined. Nothing connects to their server. */
async function clientCertificate() {
  const files = new CertificateFiles(join(root, 'pki'), 'kubelet-client');
  await files.store(pair, new Date(0));
  const kubeconfig = join(root, 'kubeconfig');
  const content = {
    clusters: [{ name: 'a', cluster: { server: 'https://example.test' } }],
    users: [{ name: 'a', user: { 'client-certificate': files.path, 'client-key': files.path } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  };
  await writeFile(kubeconfig, JSON.stringify(content));
  const options = { kubeconfig, bootstrapKubeconfig: '', rotate: true, files, nodeName: 'n', log, now: Date.now };
  return { files, open: () => openClientCredentials(options, new AbortController().signal) };
}

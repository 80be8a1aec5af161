import { execFileSync, execSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keyPairProblems, shellWord } from '@wherry/basics';
import { loadKubeconfig } from '@wherry/client';
import { damageCases, damages, readTree, sampledDamageCases } from '@wherry/harness/file-damage';
import { outcomeOf } from '@wherry/harness/host-files';
import { createCa, issue, writeKeyPair } from '@wherry/pki';
import { afterAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { recordImage } from '../../add-ons/images/image-record.ts';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { issueKubeconfig, issueNodeCertificate } from '../../certs/issue-again.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { readServiceFiles, serviceFileFor, writeServiceFile } from '../../daemons/service-files.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { readHost, writeHost, findCompleteHost, singleHost, readJoinedHost, isUpHost } from '../../host/host.ts';
import { writeKubeconfigs } from '../../host/kubeconfigs/kubeconfigs.ts';
import { mergeIntoUserKubeconfig, removeFromUserKubeconfig } from '../../host/kubeconfigs/user-kubeconfig.ts';
import { type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { firstControlPlane } from '../../life-cycle/create/init.ts';
import { repairBeforeUp } from '../../life-cycle/create/lost-records.ts';
import { removeFiles } from '../../life-cycle/remove/remove-files.ts';
import { requireHostOfUp } from '../../life-cycle/remove/tear-down.ts';
import { saveSysctls } from '../../life-cycle/steps/sysctls.ts';
import { undoRegistries } from '../../runtimes/apply-registries.ts';
import { runCommand } from '../../testing/run-command.ts';
import { needsRepair, repairBeforeStart, repairFiles } from './repair-files.ts';

const folder = mkdtempSync(join(tmpdir(), "wherry host's files-"));
const runtimeEndpoint = `unix://${folder}/containerd.sock`;
vi.stubEnv('HOME', folder);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const hosts = { up: await setUp('up'), init: await setUp('init') };
beforeEach(() => Object.values(hosts).forEach(({ paths }) => undoDamage(paths)));

describe.each(['up', 'init'] as const)('a host of %s', (command) => {
  const { paths, host, before } = hosts[command];
  const casesOf = (outcome: string) =>
    sampledDamageCases(Object.keys(before).filter((file) => outcomeOf(file) === outcome));

  test('has only files that are in the table, and needs no repair', () => {
    expect(Object.keys(before).filter((file) => outcomeOf(file) === undefined)).toEqual([]);
    expect(needsRepair(paths, host)).toBe(false);
  });

  test.each(casesOf('copied back'))('gets the same %s back if it is %s', async (file, damage) => {
    damages[damage](join(paths.home, file));
    const warnings = file.startsWith('state/copies/') ? [] : [expect.stringContaining(join(paths.home, file))];
    expect(await repair(paths)).toEqual({ warnings, errors: [] });
    expect(readTree(paths.home)).toEqual(before);
  });

  test.each(casesOf('issued again'))('gets an equivalent %s if it is %s', async (file, damage) => {
    const path = join(paths.home, file);
    const identity = identityIn(path);
    damages[damage](path);
    expect(await repair(paths)).toEqual({ warnings: [expect.stringContaining(path)], errors: [] });
    expect(identityIn(path)).toEqual(identity);
    const changed = Object.entries(readTree(paths.home)).filter(([name, text]) => before[name] !== text);
    for (const [name] of changed) expect(name.replace('.key', '.crt')).toBe(file.replace('.key', '.crt'));
  });

  // Only the apiserver parses its configuration of encryption.
  const lost = casesOf('never rebuilt').filter((one) => one.join() !== 'encryption.yaml,cut in half');
  test.each(lost)('needs a copy of %s if it is %s', async (file, damage) => {
    const path = join(paths.home, file);
    damages[damage](path);
    const damaged = readTree(paths.home);
    const { errors } = await repair(paths);
    expect(errors).toEqual([expect.stringContaining(path)]);
    if (file.startsWith('pki/'))
      await expect(ensureControlPlaneCertificates(paths, host, new Date())).rejects.toThrow(path);
    expect(readTree(paths.home)).toEqual(damaged);
    runRemedy(paths, errors[0]!);
    expect(readTree(paths.home)).toEqual(before);
  });

  test.each(casesOf('dispensable'))('is set up and removed although %s is %s', async (file, damage) => {
    damages[damage](join(paths.home, file));
    using _lock = await lockHost(paths);
    saveSysctls(paths, [4]);
    mergeIntoUserKubeconfig(paths);
    removeFromUserKubeconfig(paths);
    await undoRegistries((_, work) => work(), paths, runtimeEndpoint);
    removeFiles({ paths, customHome: true, deleteVolumes: false });
    expect(Object.keys(readTree(paths.home))).toEqual(['encryption.yaml']);
  });

  test('gets no new authority if its whole configuration is gone', async () => {
    for (const file of Object.keys(before)) if (!file.startsWith('state/')) rmSync(join(paths.home, file));
    await expect(ensureControlPlaneCertificates(paths, host, new Date())).rejects.toThrow('never created again');
    for (const message of (await repair(paths)).errors) runRemedy(paths, message);
    expect((await repair(paths)).errors).toEqual([]);
    expect(needsRepair(paths, host)).toBe(false);
    expect(readTree(paths.pki)['ca.crt']).toBe(before['pki/ca.crt']);
  });

  test.each(damageCases(['host.json']))(
    'is not taken for a new one if %s is %s and has no copy',
    async (file, damage) => {
      rmSync(join(paths.state, 'copies'), { recursive: true });
      damages[damage](join(paths.home, file));
      const { code, err } = await runCommand(['certs', 'check-expiration', '--home', paths.home], { folder });
      expect([code, err]).toEqual([1, expect.stringContaining(join(paths.home, file))]);
      runRemedy(paths, err);
      await repair(paths);
      expect(readTree(paths.home)).toEqual(before);
    },
  );
});

test.for(['empty', 'missing'] as const)('flags of up replace a record that is %s and has no copy', async (damage) => {
  const { paths, host } = hosts.up;
  rmSync(join(paths.state, 'copies'), { recursive: true });
  damages[damage](join(paths.home, 'host.json'));
  // `down` needs no record.
  expect(readJoinedHost(paths)).toBeUndefined();
  await expect(repairBeforeUp(paths, {})).rejects.toThrow(/host.json is \w+; run .* --config FILE/);
  await repairBeforeUp(paths, { settings: host, runtimeEndpoint });
  expect(readHost(paths)).toMatchObject({ cluster: host.cluster, runtimeEndpoint });
});

test('flags of up replace the damaged records of version 0.3.0', async () => {
  const { paths, host } = hosts.up;
  for (const file of ['host.json', 'state/copies']) rmSync(join(paths.home, file), { recursive: true });
  for (const file of ['settings.json', 'state/runtime.json']) writeFileSync(join(paths.home, file), '');
  await expect(repairBeforeUp(paths, {})).rejects.toThrow(/settings.json is empty; run .* --config FILE/);
  await expect(repairBeforeUp(paths, { settings: host })).rejects.toThrow(
    /runtime.json is empty; run .* --container-runtime=/,
  );
  await repairBeforeUp(paths, { runtimeEndpoint });
  expect(readHost(paths)).toMatchObject({ cluster: host.cluster, runtimeEndpoint });
});

test('a cluster of the first version, which had no records, gets the default settings', async () => {
  const { paths } = hosts.up;
  for (const file of ['host.json', 'state/images.json', 'state/copies'])
    rmSync(join(paths.home, file), { recursive: true });
  await repairBeforeUp(paths, {});
  recordImage(paths, 'wherry/cluster-dns:1');
  expect(readHost(paths)?.cluster).toEqual(defaultClusterConfiguration());
});

test('a host of init without its record and its disk is not taken for one of up, which down would delete', () => {
  const { paths } = hosts.init;
  rmSync(paths.state, { recursive: true });
  damages.empty(join(paths.home, 'host.json'));
  expect(() => readJoinedHost(paths)).toThrow("take this host's own record");
  damages.missing(join(paths.home, 'host.json'));
  expect(() => requireHostOfUp(paths)).toThrow('host.json is missing');
});

test.for(['up', 'init'] as const)('the record of %s has a version, and a newer one is refused', (command) => {
  const { paths, before } = hosts[command];
  writeFileSync(join(paths.home, 'host.json'), before['host.json']!.replace('"version": 1', '"version": 2'));
  for (const read of [readHost, readJoinedHost, isUpHost])
    expect(() => read(paths)).toThrow('host.json has version 2, but this program reads only version 1');
});

test('a service file without a copy is made from host.json, and a stopped host stays stopped', async () => {
  const { paths } = hosts.init;
  const services = readServiceFiles(paths).map(({ name, command }) => ({ name, command, wanted: false }));
  rmSync(join(paths.state, 'copies'), { recursive: true });
  damages['cut in half'](join(paths.state, 'services/apiserver.json'));
  await repair(paths);
  expect(readServiceFiles(paths)).toMatchObject(services);
});

test('nothing is rebuilt in the state folder while its disk is missing', async () => {
  const { paths } = hosts.init;
  rmSync(paths.state, { recursive: true });
  mkdirSync(paths.state);
  await repairFiles(paths, readHost(paths)!);
  expect(readTree(paths.state)).toEqual({});
});

test("the owner's own certificate is kept, and only its daemon cannot be restarted without its key", async () => {
  const { paths } = hosts.init;
  const own = await issue(await createCa('other'), { commonName: 'own', usages: ['server'] });
  await writeKeyPair(paths.pki, 'scheduler', { ...own, key: '' });
  await expect(repairBeforeStart(paths)).rejects.toThrow('scheduler.key is empty; Wherry did not issue');
  await repairBeforeStart(paths, ['kubelet']);
  expect(readTree(paths.pki)['scheduler.crt']).toBe(own.cert);
});

/** Writes the files of a stopped control plane, and a backup of them. */
async function setUp(command: 'up' | 'init') {
  const paths = clusterPaths(join(folder, command));
  const keys = { name: 'encryption-provider-config', value: join(paths.config, 'encryption.yaml') };
  const cluster = { ...defaultClusterConfiguration(), apiServer: { extraArgs: [keys] } };
  const node = { nodeName: 'a', nodeIp: '192.0.2.1', runtimeEndpoint, cluster };
  const host: Host =
    command === 'up'
      ? singleHost(1, { cluster }, undefined, runtimeEndpoint)
      : { ...firstControlPlane(node), complete: true };
  const now = new Date();
  const { ca } = await ensureControlPlaneCertificates(paths, host, now);
  const contents = { ca, nodeName: host.nodeName, servers: ['https://a:6443', 'https://b:6443'], now };
  if (command === 'up') {
    await writeKubeconfigs(paths, contents);
    writeHost(paths, host);
    recordImage(paths, 'wherry/cluster-dns:1');
    mergeIntoUserKubeconfig(paths);
  } else {
    await writeKubeconfigs(paths, contents, ['admin', 'controller-manager', 'scheduler']);
    await issueNodeCertificate(paths, host, now);
    for (const name of ['kubelet', 'kube-proxy'] as const) await issueKubeconfig(paths, host, name, now);
    writeHost(paths, host);
    for (const one of hostDaemons(paths, host))
      writeServiceFile(paths, { ...serviceFileFor(one, undefined), wanted: false });
  }
  saveSysctls(paths, [4]);
  for (const path of [paths.run, join(paths.state, 'apiserver/log')]) mkdirSync(path, { recursive: true });
  writeFileSync(keys.value, 'kind: EncryptionConfiguration');
  writeFileSync(join(paths.run, 'host.lock'), '1 another program\n');
  writeFileSync(join(paths.state, 'registries.json'), '{"version":1,"files":[],"dockerMirrors":[]}');
  cpSync(paths.home, `${paths.home}.saved/config`, { recursive: true });
  execFileSync('tar', ['-cf', `${paths.home}.backup`, '-C', `${paths.home}.saved`, 'config']);
  return { paths, host, before: readTree(paths.home) };
}

function undoDamage({ home }: ClusterPaths): void {
  rmSync(home, { recursive: true });
  cpSync(`${home}.saved/config`, home, { recursive: true });
}

async function repair(paths: ClusterPaths): Promise<{ warnings: string[]; errors: string[] }> {
  const host = findCompleteHost(paths)!;
  expect(needsRepair(paths, host)).toBe(true);
  const warnings: string[] = [];
  const left = await repairFiles(paths, host, (text) => warnings.push(text));
  return { warnings, errors: left.map(({ message }) => message) };
}

function runRemedy({ home }: ClusterPaths, message: string): void {
  execSync(/with: (tar .*)/.exec(message)![1]!.replace('BACKUP', shellWord(`${home}.backup`)));
}

/** Returns the properties of a key pair or kubeconfig that its replacement must have too. */
function identityIn(path: string): object {
  const certPath = path.replace(/\.key$/, '.crt');
  const config = path.endsWith('.kubeconfig') ? loadKubeconfig({ path }).config : undefined;
  if (config === undefined) expect(keyPairProblems(certPath, path.replace(/\.crt$/, '.key'))).toEqual([]);
  const { subject, issuer, subjectAltName, keyUsage } = new X509Certificate(config?.cert ?? readFileSync(certPath));
  return { subject, issuer, subjectAltName, keyUsage, servers: config?.servers, ca: config?.ca };
}

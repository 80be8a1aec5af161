import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readServerList } from '@wherry/client/server-list';
import { createCa, issue, type KeyPair, writeKeyPair } from '@wherry/pki';
import { beforeEach, expect, test } from 'vitest';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { checkCertificates } from '../../certs/check-certificates.ts';
import { findCertificates } from '../../certs/find-certificates.ts';
import { knownCertificates } from '../../certs/known-certificates.ts';
import { saveCertificate } from '../../certs/renew-certificates.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import type { DaemonState } from '../../daemons/managers/daemon-manager.ts';
import { serviceFileFor, writeServiceFile } from '../../daemons/service-files.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { readHost, writeHost } from '../../host/host.ts';
import { writeKubeconfigs } from '../../host/kubeconfigs/kubeconfigs.ts';
import { apiserverListPath, type ClusterPaths, clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { firstControlPlane } from '../create/init.ts';
import { maintainHost } from './maintain.ts';
import { daemonsWithOldCertificates, hasPendingWork } from './pending-work.ts';

const made = new Date('2026-01-01T00:00:00Z');
const day = (days: number): Date => new Date(made.getTime() + days * 86_400_000);
let paths: ClusterPaths;
let ca: KeyPair;

beforeEach(async () => {
  paths = clusterPaths(temporaryFolder());
  const node = { nodeName: 'a', nodeIp: '192.0.2.1', runtimeEndpoint: '', cluster: defaultClusterConfiguration() };
  const host = { ...firstControlPlane(node), complete: true };
  writeHost(paths, host);
  ({ ca } = await ensureControlPlaneCertificates(paths, host, made));
  const names = ['admin', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'] as const;
  await writeKubeconfigs(paths, { ca, nodeName: 'a', servers: ['https://a:6443'], now: made }, names);
  const kubelet = await issue(ca, { commonName: 'system:node:a', usages: ['client'], now: made });
  await saveCertificate(paths, knownCertificates.find(({ name }) => name === 'kubelet-client-current')!, kubelet);
});

/** Returns the names of the renewed certificates. */
async function maintain(now: Date): Promise<string[]> {
  const lines: string[] = [];
  await maintainHost(paths, (line) => lines.push(line), now);
  expect(await hasPendingWork(paths, now)).toBe(false);
  return lines.map((line) => line.split(' ')[1]!);
}
const problems = (now: Date) => checkCertificates(findCertificates(paths), now).filter(({ ok }) => !ok);

test('certificates are renewed together after about eight months, except those that the kubelet renews', async () => {
  expect(await maintain(day(220))).toEqual([]);
  expect(await hasPendingWork(paths, day(245))).toBe(true);
  const all = findCertificates(paths).certificates.map(({ known }) => known.name);
  expect(await maintain(day(245))).toEqual(all.filter((name) => name !== 'kubelet-client-current'));
  expect(problems(day(350))).toMatchObject([
    { fatal: false, problem: expect.stringContaining('kubelet-client-current expires') },
  ]);
});

test('a control plane that was off for 400 days renews all certificates, with the same names', async () => {
  const namesOf = () => new X509Certificate(readFileSync(join(paths.pki, 'apiserver.crt'))).subjectAltName;
  const names = namesOf();
  expect(problems(day(400))).toHaveLength(findCertificates(paths).certificates.length);
  expect(await maintain(day(400))).toContain('kubelet-client-current');
  expect(problems(day(400))).toEqual([]);
  expect(namesOf()).toBe(names);
});

test('a wrong clock never leaves a host without valid certificates', async () => {
  for (const wrong of [new Date(0), day(-30), day(4_000)]) expect(await maintain(wrong)).toEqual([]);
  // A host cannot tell this clock from a long time without power.
  expect(await maintain(day(2_000))).not.toEqual([]);
  expect(problems(day(1))).toEqual([]);
  expect(await maintain(day(1))).toEqual([]);
});

test('certificates of another authority, or with a key that Wherry does not make, are reported and stay', async () => {
  const foreign = await issue(await createCa('other'), { commonName: 'x', usages: ['server'], now: made });
  await writeKeyPair(paths.pki, 'scheduler', foreign);
  const openssl = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=own -days 1 -CA ca.crt -CAkey ca.key';
  const files = '-keyout apiserver.key -out apiserver.crt';
  execFileSync('openssl', `${openssl} ${files}`.split(' '), { cwd: paths.pki, stdio: 'ignore' });
  const later = new Date(Math.max(Date.now() + 2 * 86_400_000, day(400).getTime()));
  await maintain(later);
  const remedy = expect.stringContaining('Wherry did not issue it');
  expect(problems(later)).toMatchObject([
    { problem: expect.stringMatching(/^(apiserver|scheduler) expired/), remedy },
    { problem: expect.stringMatching(/^(apiserver|scheduler) expired/), remedy },
  ]);
});

test('authorities are named a year before they expire', async () => {
  await maintain(day(3_300));
  const expiring = problems(day(3_300)).filter(({ check }) => check === 'authorities');
  expect(expiring.map(({ problem }) => problem?.split(' expires on 2035-12-30')[0])).toEqual([
    'ca',
    'etcd-ca',
    'front-proxy-ca',
  ]);
});

test('a daemon that was not restarted after a renewal is restarted a day later', () => {
  utimesSync(join(paths.pki, 'scheduler.crt'), day(10), day(10));
  const daemons = [
    { name: 'scheduler', startedAt: day(11) },
    { name: 'scheduler-2', startedAt: day(9) },
  ] as DaemonState[];
  expect(daemonsWithOldCertificates(paths, daemons, day(10.5))).toEqual([]);
  expect(daemonsWithOldCertificates(paths, daemons, day(11.5))).toEqual([daemons[1]]);
});

test('lockHost waits for a held lock and takes over a stale one', async () => {
  const first = await lockHost(paths);
  const events: string[] = [];
  const second = lockHost(paths).then(() => events.push('second'));
  await maintain(day(1));
  events.push('released');
  first[Symbol.dispose]();
  await second;
  expect(events).toEqual(['released', 'second']);
  writeFileSync(join(paths.run, 'host.lock'), '1 another program\n');
  using _third = await lockHost(paths);
  expect(readFileSync(join(paths.run, 'host.lock'), 'utf8')).toMatch(new RegExp(`^${process.pid} `));
});

test("a daemon whose list of apiservers is missing or damaged gets the kubelet's", async () => {
  for (const daemon of hostDaemons(paths, readHost(paths)!))
    writeServiceFile(paths, { ...serviceFileFor(daemon, undefined), wanted: false });
  const servers = ['https://b:6443', 'https://c:6443'];
  await writeKubeconfigs(paths, { ca, nodeName: 'a', servers, now: made }, ['kubelet']);
  expect(await maintain(made)).toHaveLength(3);
  const path = apiserverListPath(paths, 'kube-proxy');
  writeFileSync(path, '{');
  expect(await hasPendingWork(paths, made)).toBe(true);
  expect(await maintain(made)).toHaveLength(1);
  expect(readServerList(path)).toEqual(servers);
});

// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { globSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { findCertificates } from '../../../apps/wherry/src/certs/find-certificates.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { wherry } from '../../harness/programs.ts';
import { loadPeerImage } from '../../harness/hosts/cluster.ts';
import { allIsWell, createDatabase, databaseContainers, readDatabase } from '../../harness/hosts/database.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';

/**
 * Two control planes and a worker. libfaketime moves the clock of Wherry's processes on them; the machine, Docker and
 * the pods keep the real time. This is the story of the supervisor, because the timers of systemd would not follow that clock.
 */
const dayMs = 86_400_000;
const years = isSoak ? 3 : 0.9;
let hosts: Hosts;
let [first, second, worker]: Host[] = [];
let aheadMs = 0;
let objects: string;

beforeAll(async () => {
  hosts = await startHosts(3, { hasSystemd: false });
  [first, second, worker] = hosts.all as [Host, Host, Host];
  advanceClock(0);
  const [library] = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');
  const env = {
    LD_PRELOAD: library ?? expect.fail('libfaketime is not installed'),
    FAKETIME_TIMESTAMP_FILE: join(hosts.folder, 'clock'),
    FAKETIME_CACHE_DURATION: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
    FAKETIME_DISABLE_SHM: '1',
    NO_FAKE_STAT: '1',
  };
  for (const host of hosts.all) host.installation = { wherry, env };
  const lines = joinLines(await first.wherryOk(['init', ...first.flags, '--upload-certs']));
  await second.wherryOk([...lines.controlPlane, ...second.flags]);
  await worker.wherryOk([...lines.worker, ...worker.flags]);
  await loadPeerImage([worker]);
  await createDatabase(first, worker);
  objects = await listObjects();
}, 600_000);
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

function advanceClock(ms: number): void {
  aheadMs += ms;
  writeFileSync(join(hosts.folder, 'clock.new'), `+${Math.round(aheadMs / 1000)}\n`);
  renameSync(join(hosts.folder, 'clock.new'), join(hosts.folder, 'clock'));
}

/** Returns the certificate of all hosts that expires first, and the time that it has left. */
function nextToExpire(): { name: string; leftMs: number } {
  const all = hosts.all.flatMap((host) =>
    findCertificates(clusterPaths(host.home)).certificates.map(({ known, expires }) => ({
      name: `${known.name} on ${host.name}`,
      leftMs: expires!.getTime() - Date.now() - aheadMs,
    })),
  );
  return all.toSorted((a, b) => a.leftMs - b.leftMs)[0]!;
}

function listObjects(): Promise<string> {
  const kinds = 'nodes,statefulsets,pvc,pv,services,namespaces';
  return first!.kubectl(['get', kinds, '-A', '-o', 'custom-columns=NAME:.metadata.name,UID:.metadata.uid']);
}

test('a cluster runs for years without a command, and its pods never restart', { timeout: 1_200_000 }, async () => {
  const containers = await databaseContainers(worker!);
  while (aheadMs < years * 365 * dayMs) {
    advanceClock(nextToExpire().leftMs - 20 * dayMs);
    const isRenewed = async (): Promise<boolean> => {
      const { name, leftMs } = nextToExpire();
      if (leftMs < 100 * dayMs) throw new Error(name);
      return true;
    };
    await eventually('all certificates are renewed', isRenewed, 300_000);
    await allIsWell(hosts.all);
    // The old certificates expire now, so only daemons that use the new ones keep working.
    advanceClock(30 * dayMs);
    await allIsWell(hosts.all);
    expect(await readDatabase(first!)).toBe('precious\n');
  }
  expect(await listObjects()).toBe(objects);
  expect(await databaseContainers(worker!)).toEqual(containers);
  const metrics = await first!.kubectl(['get', '--raw', '/metrics']);
  const ends = [...metrics.matchAll(/^wherry_certificate_expiration_timestamp_seconds\{.*\} (\S+)$/gm)];
  expect(ends.map(([line]) => line).join()).toMatch(
    /CN=kube-apiserver"[^]*CN=etcd-ca|CN=etcd-ca[^]*CN=kube-apiserver"/,
  );
  for (const [line, seconds] of ends) expect(Number(seconds) * 1000, line).toBeGreaterThan(Date.now() + aheadMs);
});

test('a cluster that was off for 400 days comes back with one command on its worker', {
  timeout: 600_000,
}, async () => {
  for (const host of hosts.all) await host.powerOff();
  advanceClock(400 * dayMs);
  for (const host of hosts.all) {
    await host.start();
    await host.startServices();
  }
  const printed = await eventually(
    'a control plane works',
    () => first!.wherryOk(['token', 'create', '--print-join-command']),
    300_000,
  );
  const line = printed.trim().split(' ').slice(1);
  expect((await worker!.wherry(['status'])).stdout).toMatch(
    /FAIL +kubelet-client-current expired .*print-join-command/,
  );
  expect((await worker!.wherry(line.slice(0, 2))).stderr).toContain('must be replaced, which needs a token');
  expect((await worker!.wherry([...line.slice(0, 3), 'abcdef.0123456789abcdef'])).stderr).toContain(
    'rejected the bootstrap token',
  );

  expect(await worker!.wherryOk(line)).toContain('back in the cluster as worker host3');
  await allIsWell(hosts.all);
  expect(await readDatabase(first!)).toBe('precious\n');
  expect(await listObjects()).toBe(objects);
});

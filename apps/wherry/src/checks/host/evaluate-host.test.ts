import { describe, expect, test } from 'vitest';
import type { Finding } from '../../host/finding.ts';
import { whyUnusable } from '../../runtimes/engine-facts.ts';
import { healthyHost } from '../../testing/healthy-host.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import { evaluateClocks } from './check-clock.ts';
import { evaluateHost } from './evaluate-host.ts';

const gib = 1 << 30;

const problems = (facts: Partial<HostFacts>, role: 'control-plane' | 'worker' = 'control-plane'): Finding[] =>
  evaluateHost({ ...healthyHost, ...facts }, role).filter(({ ok }) => !ok);

const engineOf = (DockerRootDir: string, OperatingSystem: string) => ({
  engine: { ...healthyHost.engine, unusable: whyUnusable({ DockerRootDir, OperatingSystem }) },
});

describe('evaluating the facts of a host', () => {
  test.each([
    ['apt-get', 'apt-get install conntrack -o DPkg::Lock::Timeout=600'],
    ['dnf', 'dnf install conntrack-tools'],
    ['pacman', 'pacman -S conntrack-tools'],
    [undefined, 'install the package with conntrack (on Debian: conntrack)'],
  ] as const)('names the package of a missing program for %s', (packageManager, remedy) => {
    const programs = { ...healthyHost.programs, conntrack: false };
    expect(problems({ programs, packageManager })).toMatchObject([{ remedy }]);
  });

  test('reports no problems for a healthy host', () => {
    expect(problems({})).toEqual([]);
    expect(evaluateHost(healthyHost, 'control-plane').every(({ found }) => found !== undefined)).toBe(true);
  });

  const cases: [what: string, facts: Partial<HostFacts>, check: string, fatal: boolean, message: RegExp][] = [
    ['no root', { root: false }, 'root', false, /not run as root/],
    [
      'an old kernel',
      { kernel: '4.9.0-13-amd64' },
      'kernel',
      false,
      /kernel 4\.9\.0-13-amd64 is too old: 4\.19 or newer/,
    ],
    [
      'no CAP_SYS_RESOURCE',
      { capabilities: healthyHost.capabilities & ~(1n << 24n) },
      'capabilities',
      false,
      /privileged pods/,
    ],
    [
      'no CAP_NET_ADMIN',
      { capabilities: healthyHost.capabilities & ~(1n << 12n) },
      'capabilities',
      true,
      /missing CAP_NET_ADMIN:/,
    ],
    [
      'no memory controller',
      { cgroup: { version: 1, controllers: ['cpu', 'pids'] } },
      'cgroups',
      true,
      /missing cgroup v1 controllers: memory/,
    ],
    [
      'no Docker',
      { engine: { answers: false, endpoint: 'unix:///x.sock', problem: 'connect ENOENT /x.sock' } },
      'Docker',
      true,
      /no Docker engine answers on unix:\/\/\/x\.sock: connect ENOENT/,
    ],
    [
      'an old Docker',
      { engine: { ...healthyHost.engine, apiVersion: '1.40' } as HostFacts['engine'] },
      'Docker',
      true,
      /1\.41 or newer is required/,
    ],
    [
      'Docker on vfs',
      { engine: { ...healthyHost.engine, storageDriver: 'vfs' } as HostFacts['engine'] },
      'Docker',
      false,
      /vfs/,
    ],
    ['no conntrack', { programs: { ...healthyHost.programs, conntrack: false } }, 'conntrack', false, /UDP clients/],
    [
      'no forwarding, and none to be had',
      { sysctls: { 'net/ipv4/ip_forward': { value: '0', writable: false } } },
      'net.ipv4.ip_forward',
      true,
      /is 0 and cannot be changed/,
    ],
    [
      'no br_netfilter',
      { modules: { ...healthyHost.modules, br_netfilter: false } },
      'br_netfilter',
      true,
      /br_netfilter is not available/,
    ],
    ['no authorities', { hasTrustStore: false }, 'CA certificates', false, /no public image can be pulled/],
    ['no vxlan', { modules: { ...healthyHost.modules, vxlan: false } }, 'vxlan', false, /not for host-gw/],
    [
      'a port taken',
      { portsTaken: [{ port: 6443, holder: { pid: 9, name: 'nginx', ours: false } }] },
      'port 6443',
      true,
      /port 6443 is in use by nginx \(process 9\)/,
    ],
    ['a port taken by nobody knows whom', { portsTaken: [{ port: 6443 }] }, 'port 6443', true, /by another process/],
    ['little memory', { memory: { totalBytes: 0.5 * gib, swapBytes: 0 } }, 'memory', false, /only 0\.5 GiB/],
    [
      'swap without a limit',
      {
        memory: { ...healthyHost.memory, swapBytes: gib },
        canSwapSecrets: false,
        engine: { ...healthyHost.engine, swapLimit: false } as never,
      },
      'swap',
      false,
      /1\.0 GiB of swap/,
    ],
    ['swap without noswap', { canSwapSecrets: true }, 'Secrets', false, /written to the swap space/],
    [
      'swap and an old kernel',
      { kernel: '6.1.0', memory: { totalBytes: gib, swapBytes: gib } },
      'Secrets',
      false,
      /noswap/,
    ],
    [
      'a full disk',
      { disks: [{ path: '/d', freeBytes: 0.1 * gib, totalBytes: gib, hasImages: false }] },
      'disk /d',
      true,
      /0\.1 GiB of 1\.0 GiB/,
    ],
    [
      'a disk that will be full',
      { disks: [{ path: '/d', freeBytes: 2 * gib, totalBytes: 40 * gib, hasImages: false }] },
      'disk /d',
      false,
      /below 10%, the kubelet evicts pods/,
    ],
    [
      'a disk with images that will be full',
      { disks: [{ path: '/d', freeBytes: 5 * gib, totalBytes: 40 * gib, hasImages: true }] },
      'disk /d',
      false,
      /below 15%, the kubelet evicts pods/,
    ],
    [
      'a nearly full disk of a cluster that evicts no pods for it',
      { disks: [{ path: '/d', freeBytes: 2 * gib, totalBytes: 40 * gib, hasImages: true }], evictsForDisk: false },
      'disk /d',
      false,
      /only 2\.0 GiB of 40\.0 GiB free on \/d: if it is full, pods and the store stop working/,
    ],
    [
      'a name that is none',
      { node: { name: 'Node_1', ip: '192.0.2.1' } },
      'node name',
      true,
      /"Node_1" is not a valid DNS name/,
    ],
    [
      'a label that is too long',
      { node: { name: 'a'.repeat(64), ip: '192.0.2.1' } },
      'node name',
      true,
      /not a valid DNS name/,
    ],
    [
      'a name that does not resolve',
      { hostname: { name: 'x', addresses: [] } },
      'hostname',
      false,
      /x does not resolve/,
    ],
    [
      'an address of others',
      { node: { name: 'node1', ip: '192.0.2.2' } },
      'address',
      true,
      /not an address of this host/,
    ],
    ['a clock at its beginning', { now: new Date(0) }, 'clock', true, /1970/],
    [
      'Docker without live-restore',
      { engine: { ...healthyHost.engine, liveRestore: false } as HostFacts['engine'] },
      'live-restore',
      false,
      /ends all pods/,
    ],
    [
      "snap's Docker",
      engineOf('/var/snap/docker/common/var-lib-docker', 'Ubuntu Core 22'),
      'Docker',
      true,
      /as a snap/,
    ],
    ['Docker Desktop', engineOf('/var/lib/docker', 'Docker Desktop'), 'Docker', true, /outside of this host/],
  ];
  test.each(cases)('reports %s', (_, facts, check, fatal, message) => {
    const found = problems(facts);
    expect(found).toHaveLength(1);
    expect(found[0]).toMatchObject({ check, fatal, ok: false });
    expect(found[0]!.problem).toMatch(message);
    expect(found[0]!.remedy).toMatch(/\w{3}/);
  });

  test("accepts ports of Wherry's own daemons, and sysctls that Wherry will set", () => {
    expect(problems({ portsTaken: [{ port: 6443, holder: { pid: 9, name: 'apiserver', ours: true } }] })).toEqual([]);
    expect(problems({ sysctls: { 'net/ipv4/ip_forward': { value: '0', writable: true } } })).toEqual([]);
  });

  test('reports missing root permissions once, without problems that follow from them', () => {
    const found = problems({
      root: false,
      capabilities: 0n,
      sysctls: { 'net/ipv4/ip_forward': { value: '0', writable: false } },
    });
    expect(found.map(({ check }) => check)).toEqual(['root']);
  });

  test('does not blame the ports or the runtime of a cluster that only root can see', () => {
    const engine = { answers: false, endpoint: 'unix:///x.sock', problem: 'connect EACCES /x.sock' } as const;
    const facts = { root: false, portsTaken: [{ port: 6443 }], engine };
    expect(problems({ ...facts, hasCluster: true }).map(({ check }) => check)).toEqual(['root']);
    expect(problems(facts).map(({ check }) => check)).toEqual(['root', 'port 6443']);
  });

  test('requires less memory on a worker', () => {
    expect(problems({ memory: { totalBytes: 0.5 * gib, swapBytes: 0 } }, 'worker')).toEqual([]);
  });

  test('accepts a kernel whose modules cannot be listed', () => {
    expect(problems({ modules: { br_netfilter: undefined, vxlan: undefined, overlay: undefined } })).toEqual([]);
  });
});

describe('evaluating clocks', () => {
  const at = (aheadMs: number): Finding | undefined =>
    evaluateClocks([{ source: 'x', aheadMs, uncertaintyMs: 1_000 }])[0];

  test('accepts differences within the measurement error', () => {
    expect(at(3_000)?.ok).toBe(true);
    expect(at(-3_000)?.ok).toBe(true);
  });

  test('warns about seconds, and fails for minutes', () => {
    expect(at(6_000)).toMatchObject({
      ok: false,
      fatal: false,
      problem: 'the clock of x is 5.0 s ahead of the clock of this host',
    });
    expect(at(-90_000)).toMatchObject({
      ok: false,
      fatal: true,
      problem: 'the clock of x is 89.0 s behind the clock of this host',
    });
  });
});

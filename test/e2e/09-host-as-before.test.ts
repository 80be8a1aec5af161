import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import Docker from 'dockerode';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type ForeignThings, foreignThings } from './foreign.ts';
import { endIsolation } from './isolation.ts';
import { checkoutRoot, kubectl, ok, run, up } from './run.ts';

const docker = new Docker();

beforeAll(async () => {
  await endIsolation();
  await ok(`${checkoutRoot}scripts/down`, ['--delete-volumes']);
});

/** A claim, and a pod that writes a file to its volume. */
const writer = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: kept }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: writer }
spec:
  restartPolicy: Never
  containers:
    - { name: c, image: 'wherry/demo:1', command: [sh, -c, echo precious > /data/file], volumeMounts: [{ name: data, mountPath: /data }] }
  volumes: [{ name: data, persistentVolumeClaim: { claimName: kept } }]
`;

/** Returns everything on the host that a cluster may change, in a form that can be compared. */
async function host(): Promise<Record<string, unknown>> {
  const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');
  const engine =
    existsSync('/var/run/docker.sock') &&
    (await docker.ping().then(
      () => true,
      () => false,
    ));
  const rules = lines(await ok('iptables-save', [])).filter((line) => !/^[#:*]|^COMMIT/.test(line));
  const chains = lines(await ok('iptables-save', [])).filter((line) => line.startsWith(':') && line.includes(' - '));
  const sysctls = [
    'ipv4/ip_forward',
    'ipv4/conf/all/route_localnet',
    'bridge/bridge-nf-call-iptables',
    'bridge/bridge-nf-call-ip6tables',
  ];
  const processes = await Promise.all(
    (await readdir('/proc')).filter((name) => /^\d+$/.test(name)).map(async (pid) => commandOf(pid)),
  );
  return {
    containers: engine
      ? (await docker.listContainers({ all: true })).map((c) => `${c.Names.join()} ${c.State}`).sort()
      : 'no engine',
    images: engine ? (await docker.listImages({ all: true })).map((image) => image.Id).sort() : 'no engine',
    networks: engine ? (await docker.listNetworks()).map((network) => network.Name).sort() : 'no engine',
    links: lines(await ok('ip', ['-brief', 'link'])).map((line) => line.split(/\s+/)[0]),
    routes: lines(await ok('ip', ['route'])),
    mounts: lines(readFileSync('/proc/self/mounts', 'utf8')).map((line) => line.split(' ').slice(0, 3).join(' ')),
    rules,
    chains: chains.map((line) => line.split(' ')[0]),
    sysctls: sysctls.map((name) => [
      name,
      existsSync(`/proc/sys/net/${name}`) ? readFileSync(`/proc/sys/net/${name}`, 'utf8').trim() : 'absent',
    ]),
    processes: processes
      .filter((command) => command.includes(`${checkoutRoot}apps/`) || /dockerd|containerd/.test(command))
      .sort(),
    kubeconfig: existsSync(`${homedir()}/.kube/config`) ? readFileSync(`${homedir()}/.kube/config`, 'utf8') : 'absent',
    places: ['/var/lib/wherry', '/etc/wherry', '/run/wherry', '/var/log/wherry'].filter((path) => existsSync(path)),
  };
}

/**
 * Returns '' for processes in other network namespaces, because they belong to simulated hosts such as those of
 * test/cluster.
 */
function commandOf(pid: string): string {
  try {
    if (readlinkSync(`/proc/${pid}/ns/net`) !== readlinkSync('/proc/self/ns/net')) return '';
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return ''; // The process has ended in the meantime.
  }
}

describe('scripts/down', () => {
  test('restores the host and its Docker engine, and deletes the data of volumes only on request', async () => {
    const before = await host();
    expect(await up()).toContain('demo answers');
    expect((await host())['places']).toHaveLength(4);
    await ok(kubectl, ['apply', '-f', '-'], { input: writer });
    await ok(kubectl, ['wait', 'pod/writer', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=60s']);
    const kept = /^ {2}(\S+) {2}claim default\/kept$/m.exec(await ok(`${checkoutRoot}scripts/down`, []))?.[1];
    expect(readFileSync(`${kept}/file`, 'utf8')).toBe('precious\n');
    await ok(`${checkoutRoot}scripts/down`, ['--delete-volumes']);
    expect(await host()).toEqual(before);
  });

  test('can be called without a running cluster', async () => {
    const result = await run(`${checkoutRoot}scripts/down`, []);
    expect(result).toMatchObject({ code: 0 });
    expect(result.stderr).toContain('daemons: none running');
    const engine = await docker.ping().then(
      () => 'left running, because Wherry did not start it',
      () => 'not running',
    );
    expect(result.stderr).toContain(`Docker engine: ${engine}`);
  });

  describe('with other users of Docker and of iptables', () => {
    let foreign: ForeignThings;
    beforeAll(async () => {
      foreign = await foreignThings();
    });
    afterAll(() => foreign.remove());

    test('keeps their container, image, network and rules, and restores the host', async () => {
      const before = await host();
      await up();
      expect(await foreign.undisturbed()).toBe(true);
      await ok(`${checkoutRoot}scripts/down`, []);
      expect(await foreign.undisturbed()).toBe(true);
      expect(await host()).toEqual(before);
    });

    test('keeps the stored data with --keep-data', async () => {
      await up('--no-demo');
      await ok(`${checkoutRoot}apps/wherry/bin/wherry`, ['create', 'configmap', 'kept', '--from-literal=a=1']);
      await ok(`${checkoutRoot}scripts/down`, ['--keep-data']);
      await up('--no-demo');
      expect(
        await ok(`${checkoutRoot}apps/wherry/bin/wherry`, ['get', 'configmap', 'kept', '-o', 'jsonpath={.data.a}']),
      ).toBe('1');
      await ok(`${checkoutRoot}scripts/down`, []);
    });
  });
});

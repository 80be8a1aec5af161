// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { kubectlOf, machineState, tryWherry, waitMs, wherryOk } from './machine.ts';

const folder = '/var/lib/wherry-clusters/r';
const kubectl = kubectlOf('r');
const on = (node: string, line: string): Promise<string> => wherryOk('node', 'exec', node, '--', ...line.split(' '));
const tryOn = (node: string, line: string) => tryWherry('node', 'exec', node, '--', ...line.split(' '));
/** The kubelet builds the pause image when a pod needs it. */
const images = async (): Promise<string[]> =>
  (await on('r-2', 'docker images --format={{.Repository}} wherry/*:1'))
    .split('\n')
    .filter((name) => name !== 'wherry/pause')
    .toSorted();
let before: Record<string, unknown>;

beforeAll(async () => {
  before = await machineState();
  await wherryOk('up', '--name=r', '--nodes=2');
});
afterAll(async () => {
  await wherryOk('down', '--name=r');
  expect(await machineState()).toEqual(before);
});

test('the rules and the forwarding of the machine come back by themselves', async () => {
  const forwarding = '/proc/sys/net/ipv4/ip_forward';
  const read = async () => [
    (await ok('iptables-save', [])).match(/^-A.*WHERRY_.*/gm)?.toSorted(),
    readFileSync(forwarding, 'utf8'),
  ];
  const wanted = await read();
  await ok('nft', ['flush', 'ruleset']);
  writeFileSync(forwarding, '0');
  await eventually(async () => expect(await read()).toEqual(wanted), waitMs);
});

test('doctor finds a node that does not forward packets of other hosts to its pods', async () => {
  await kubectl(
    'run',
    'web',
    '--image=wherry/demo:1',
    '--port=8080',
    '--expose',
    '--overrides={"spec":{"nodeName":"r-2"}}',
  );
  const doctor = async (): Promise<string> => (await tryOn('r-1', 'wherry doctor')).stdout;
  await eventually(async () => expect(await doctor()).toMatch(/^traffic to pods +ok/m), waitMs);
  await on('r-2', 'iptables -t mangle -A FORWARD -s 10.200.0.0/16 -j DROP');
  expect(await doctor()).toMatch(/^traffic to pods +warn +no connection to r-2/m);
  await on('r-2', 'iptables -t mangle -F FORWARD');
  await kubectl('delete', 'pod', 'web', '--now');
});

describe('while the apiserver is down', () => {
  beforeAll(() => on('r-1', 'wherry stop apiserver'));

  test('images, the link of the kubelet and sysctls come back by themselves', async () => {
    const wanted = await images();
    expect(await on('r-2', 'docker system prune --all --force')).toContain('wherry/dashboard:1');
    await on('r-2', 'rm /var/lib/kubelet');
    await on('r-2', 'sysctl net.ipv4.conf.all.route_localnet=0');
    await eventually(async () => expect(await images()).toEqual(wanted), waitMs);
    await eventually(
      async () => expect(await on('r-2', 'realpath /var/lib/kubelet')).toBe('/var/lib/wherry/kubelet\n'),
      waitMs,
    );
    await eventually(
      async () => expect(await on('r-2', 'sysctl -n net.ipv4.conf.all.route_localnet')).toBe('1\n'),
      waitMs,
    );
  });

  test.each(['node add r', 'node remove r-2'])('%s changes nothing, and names the next command', async (line) => {
    const record = readFileSync(`${folder}/cluster.json`, 'utf8');
    expect((await tryWherry(...line.split(' '))).stderr).toContain('"wherry node exec r-1 -- wherry status"');
    expect(readFileSync(`${folder}/cluster.json`, 'utf8')).toBe(record);
  });

  test('a worker does not begin to move', async () => {
    await on('r-2', 'ip address add 192.0.2.7/24 dev eth0');
    expect((await tryOn('r-2', 'wherry move --node-ip=192.0.2.7')).stderr).toContain('wherry status"');
    expect(readFileSync(`${folder}/r-2/etc/wherry/host.json`, 'utf8')).not.toContain('192.0.2.7');
  });

  test('nodes stop and start', async () => {
    for (const verb of ['stop', 'start']) expect(await wherryOk('node', verb, 'r-2')).toContain('wherry status');
  });
});

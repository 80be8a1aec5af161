import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import {
  addressesInRanges,
  blockingProblems,
  failOnProblems,
  warningTexts,
  multiHostConflict,
  hostConflict,
} from './host-checks.ts';

const host: Host = {
  role: 'worker',
  nodeName: 'a',
  nodeIp: '192.0.2.1',
  runtimeEndpoint: 'unix:///x',
  cluster: defaultClusterConfiguration(),
  complete: true,
};
const begun: Host = { ...host, complete: false };
const founded: Host = { ...begun, role: 'control-plane', store: { initialCluster: [], state: 'new' } };

test('rejects a second init or join of the same host', () => {
  expect(hostConflict(undefined, { verb: 'init', role: 'control-plane', nodeName: 'a' })).toBeUndefined();
  expect(hostConflict(host, { verb: 'join', role: 'worker', nodeName: 'a' })).toBe(
    'this host already belongs to a cluster, as worker a; run "wherry reset" first',
  );
  expect(hostConflict(host, { verb: 'init', role: 'control-plane', nodeName: 'a' })).toContain(
    'already belongs to a cluster',
  );
});

test('allows repeating an interrupted command, but no other', () => {
  expect(hostConflict(begun, { verb: 'join', role: 'worker', nodeName: 'a' })).toBeUndefined();
  expect(hostConflict(begun, { verb: 'join', role: 'control-plane', nodeName: 'a' })).toContain(
    'as worker was interrupted',
  );
  expect(hostConflict(begun, { verb: 'join', role: 'worker', nodeName: 'b' })).toContain(
    'with the node name a was interrupted',
  );
  expect(hostConflict(founded, { verb: 'init', role: 'control-plane', nodeName: 'a' })).toBeUndefined();
  expect(hostConflict(founded, { verb: 'join', role: 'control-plane', nodeName: 'a' })).toContain(
    'an earlier "wherry init"',
  );
});

test('separates errors from warnings, and omits ignored checks', () => {
  const findings = [
    { check: 'root', ok: true, fatal: true },
    { check: 'port 6443', ok: false, fatal: true, problem: 'port 6443 is in use', remedy: 'stop it' },
    { check: 'clock', ok: false, fatal: false, problem: 'the clock is off' },
  ];
  expect(blockingProblems(findings)).toEqual(['port 6443 is in use; stop it']);
  expect(warningTexts(findings)).toEqual(['the clock is off']);
  expect(blockingProblems(findings, ['Port 6443'])).toEqual([]);
  expect(blockingProblems(findings, ['all'])).toEqual([]);
});

test('prints one problem on the same line, and several as a list', () => {
  expect(() => failOnProblems([])).not.toThrow();
  expect(() => failOnProblems(['a'])).toThrow(/^a$/);
  expect(() => failOnProblems(['a', 'b'])).toThrow('\n  - a\n  - b');
});

test('refers to "reset" on hosts of a cluster with several hosts', () => {
  expect(multiHostConflict(undefined)).toBeUndefined();
  expect(multiHostConflict(begun)).toContain('run "wherry reset" to remove it');
});

test('rejects each address of a host that is in a range of the cluster', () => {
  const networking = { ...host.cluster.networking, podSubnet: '10.244.0.0/16,fd00:1::/56' };
  const placed = { cluster: { ...host.cluster, networking }, nodeIp: '10.244.1.1', secondaryNodeIp: 'fd00:1::5' };
  expect(addressesInRanges(host, 'move')).toEqual([]);
  expect(addressesInRanges(placed, 'move')).toEqual([
    'the address 10.244.1.1 of this host is in the CIDR range of pods or Services; move',
    'the address fd00:1::5 of this host is in the CIDR range of pods or Services; move',
  ]);
});

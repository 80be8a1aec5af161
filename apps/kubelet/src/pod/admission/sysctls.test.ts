import type { Pod, PodSpec } from '@wherry/api';
import { expect, test } from 'vitest';
import { forbiddenSysctl, parseAllowedSysctls, sysctlName } from './sysctls.ts';

function podWith(name: string, spec: Partial<PodSpec> = {}): Pod {
  const securityContext = { sysctls: [{ name, value: '1' }] };
  return { metadata: { name: 'p' }, spec: { containers: [], securityContext, ...spec } };
}

test('safe sysctls are allowed, others only if the node allows them', () => {
  expect(forbiddenSysctl(podWith('net.ipv4.tcp_syncookies'), [])).toBeUndefined();
  expect(forbiddenSysctl(podWith('net.ipv4.tcp_notsent_lowat'), [])).toBeUndefined();
  expect(forbiddenSysctl(podWith('net/ipv4/tcp_syncookies'), [])).toBeUndefined();
  expect(forbiddenSysctl(podWith('net.core.somaxconn'), [])).toEqual({
    reason: 'SysctlForbidden',
    message: 'forbidden sysctl: "net.core.somaxconn" not allowlisted',
  });
  expect(forbiddenSysctl(podWith('net.core.somaxconn'), ['net.core.*'])).toBeUndefined();
  expect(forbiddenSysctl(podWith('kernel.msgmax'), ['kernel.msgmax'])).toBeUndefined();
  expect(forbiddenSysctl(podWith('kernel.msgmax'), ['kernel.msg'])?.reason).toBe('SysctlForbidden');
});

test('a pod does not set sysctls of namespaces that it shares with the host', () => {
  expect(forbiddenSysctl(podWith('net.ipv4.tcp_syncookies', { hostNetwork: true }), [])?.message).toBe(
    'forbidden sysctl: "net.ipv4.tcp_syncookies" not allowed with host Net enabled',
  );
  expect(forbiddenSysctl(podWith('kernel.shm_rmid_forced', { hostIPC: true }), [])?.message).toBe(
    'forbidden sysctl: "kernel.shm_rmid_forced" not allowed with host IPC enabled',
  );
  expect(forbiddenSysctl(podWith('kernel.shm_rmid_forced', { hostNetwork: true }), [])).toBeUndefined();
});

test('--allowed-unsafe-sysctls takes names and prefixes of namespaced sysctls', () => {
  expect(parseAllowedSysctls(['net/core/somaxconn', 'kernel.msg*'])).toEqual(['net.core.somaxconn', 'kernel.msg*']);
  expect(() => parseAllowedSysctls(['vm.swappiness'])).toThrow(
    'the sysctls "vm.swappiness" are not known to be namespaced',
  );
  expect(() => parseAllowedSysctls(['Net.*.x'])).toThrow('sysctl "Net.*.x" must have at most 253 characters');
});

test('dots belong to an interface in a name with slashes', () => {
  expect(sysctlName('net/ipv4/conf/eth0.1/forwarding')).toBe('net.ipv4.conf.eth0/1.forwarding');
  expect(sysctlName('net.ipv4.conf.eth0/1.forwarding')).toBe('net.ipv4.conf.eth0/1.forwarding');
});

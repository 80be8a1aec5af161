import { mkdtemp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { proxyFlags } from '../flags.ts';
import { checkIpv6IsOn, conntrackSysctls, ensureSysctl, requiredSysctls } from './sysctls.ts';

const forward = { path: 'net/ipv4/ip_forward', value: '1', needed: 'all' };

async function rootWith(value: string): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'sysctl-'));
  await mkdir(join(root, 'net/ipv4'), { recursive: true });
  await writeFile(join(root, forward.path), value);
  return root;
}

describe('ensureSysctl', () => {
  test('does not write a setting that is correct', async () => {
    expect(await ensureSysctl(forward, await rootWith('1\n'))).toEqual({ kind: 'present' });
  });

  test('changes a setting and returns the old value', async () => {
    const root = await rootWith('0\n');
    expect(await ensureSysctl(forward, root)).toEqual({ kind: 'set', before: '0' });
    expect(await readFile(join(root, forward.path), 'utf8')).toBe('1');
  });

  test('returns the reason of a failure', async () => {
    expect(await ensureSysctl(forward, '/nonexistent')).toMatchObject({ kind: 'failed', reason: /ENOENT/ });
  });
});

test('a kernel without IPv6 is refused with a remedy', async () => {
  await expect(checkIpv6IsOn('/nonexistent')).rejects.toThrow('remove ipv6.disable=1');
});

describe('neededSysctls', () => {
  test('contains route_localnet only for NodePorts on localhost', () => {
    expect(requiredSysctls(4, false).map(({ path }) => path)).not.toContain('net/ipv4/conf/all/route_localnet');
    expect(requiredSysctls(4, true).map(({ path }) => path)).toContain('net/ipv4/conf/all/route_localnet');
  });
});

test('the timeouts of connection tracking are those of upstream, and 0 leaves one as it is', () => {
  const defaults = {
    conntrackTcpTimeoutEstablished: proxyFlags.conntrackTcpTimeoutEstablished.default,
    conntrackTcpTimeoutCloseWait: proxyFlags.conntrackTcpTimeoutCloseWait.default,
  };
  const established = { path: 'net/netfilter/nf_conntrack_tcp_timeout_established', value: '86400' };
  const closeWait = { path: 'net/netfilter/nf_conntrack_tcp_timeout_close_wait', value: '3600' };
  expect(conntrackSysctls(defaults)).toMatchObject([established, closeWait]);
  expect(conntrackSysctls({ ...defaults, conntrackTcpTimeoutEstablished: 0 })).toMatchObject([closeWait]);
});

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, matchesGlob } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { hostInterfaceName } from './bridge.ts';
import { excludeFromNetworkManager } from './network-manager.ts';
import { podNetworkNames } from './pod-network-names.ts';

let dir: string;
const installNmcli = (script: string): void =>
  writeFileSync(join(dir, 'nmcli'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'network-manager-'));
  vi.stubEnv('PATH', dir);
  return () => {
    vi.unstubAllEnvs();
    rmSync(dir, { recursive: true });
  };
});

test('NetworkManager reloads once, with settings that match only the devices of the pod network', async () => {
  installNmcli('echo "$@" >> "$0.calls"');
  await excludeFromNetworkManager({ warn: vi.fn() }, dir);
  await excludeFromNetworkManager({ warn: vi.fn() }, dir);
  expect(readFileSync(join(dir, 'nmcli.calls'), 'utf8')).toBe('general reload conf\n');
  const patterns = readFileSync(join(dir, 'conf.d/wherry.conf'), 'utf8').match(/(?<=interface-name:)[^,\n]+/g)!;
  const { bridge, vxlanDevices, wireguardDevice } = podNetworkNames;
  const own = [bridge, wireguardDevice, ...Object.values(vxlanDevices), hostInterfaceName({ podUid: 'a', attempt: 0 })];
  const isMatched = (name: string): boolean => patterns.some((pattern) => matchesGlob(name, pattern));
  expect([...own, 'eth0', 'wlan0', 'white0'].filter(isMatched)).toEqual(own);
});

test('a stopped NetworkManager gives a warning', async () => {
  installNmcli('exit 8');
  const warn = vi.fn();
  await excludeFromNetworkManager({ warn }, dir);
  expect(warn).toHaveBeenCalledOnce();
});

test('a host without NetworkManager gets no file', async () => {
  await excludeFromNetworkManager({ warn: vi.fn() }, join(dir, 'absent'));
  expect(existsSync(join(dir, 'absent'))).toBe(false);
});

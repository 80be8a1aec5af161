import { expect, test } from 'vitest';
import { withoutDockerNetwork } from './sandbox-network.ts';

const sandbox = { Image: 'pause', HostConfig: { NetworkMode: 'none' } };

test('IPv6 stays off in a sandbox on the engines that switch it off themselves', () => {
  expect(withoutDockerNetwork(sandbox, '20.10.24+dfsg1', true)).toEqual({
    Image: 'pause',
    NetworkDisabled: true,
    HostConfig: { NetworkMode: 'none', Sysctls: { 'net.ipv6.conf.all.disable_ipv6': '1' } },
  });
  expect(withoutDockerNetwork(sandbox, '20.10.24', false)).toEqual({ ...sandbox, NetworkDisabled: true });
  expect(withoutDockerNetwork(sandbox, '26.1.5', true)).toEqual({ ...sandbox, NetworkDisabled: true });
});

test('Docker prepares the network on newer engines, and for pods with sysctls or the host network', () => {
  expect(withoutDockerNetwork(sandbox, '28.0.1', true)).toBe(sandbox);
  for (const HostConfig of [{ NetworkMode: 'host' }, { NetworkMode: 'none', Sysctls: { 'net.core.somaxconn': '9' } }])
    expect(withoutDockerNetwork({ HostConfig }, '20.10.24', true)).toEqual({ HostConfig });
});

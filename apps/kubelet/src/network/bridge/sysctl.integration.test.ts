import { expect, onTestFinished, test, vi } from 'vitest';
import { loadBridgeFilter } from './sysctl.ts';

test('a kubelet that cannot load br_netfilter names the command for the host', async () => {
  vi.stubEnv('PATH', '/nonexistent');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(loadBridgeFilter()).rejects.toThrow('run "modprobe br_netfilter" as root on the host');
});

import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { startRebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';

test('the only host reboots without a drain and without the tarball, although the API is away', async () => {
  await using lab = await startRebootingHosts(1);
  rmSync(lab.tarball);
  const { code, stdout, stderr } = await lab.owner.reboot();
  console.log(stdout + stderr);
  expect(code, stderr).toBe(0);
  expect(stdout).toMatch(/kube-system\/cluster-dns-\S+ +no other node is ready/);
  expect(stderr).toMatch(/the API is away[^]*drain host1: skipped/);
  expect(lab.boots).toEqual(['host1']);
  const node = await lab.owner.kubectl(['get', 'node', 'host1', '--output=yaml']);
  expect(node).not.toMatch(/unschedulable|wherry.io\/(reboot|cordoned-by)/);
  await lab.owner.kubectl([
    'wait',
    '--for=condition=Available',
    '-nkube-system',
    'deployment/cluster-dns',
    '--timeout=0',
  ]);
});

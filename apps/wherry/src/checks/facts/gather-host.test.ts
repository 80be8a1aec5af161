import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clusterPaths } from '../../host/paths.ts';
import { gatherDockerEngine } from '../../runtimes/engine-facts.ts';
import { gatherHost } from './gather-host.ts';
import { findPortsInUse, parseListeningSockets } from './gather-ports.ts';

test("finds listening ports in the kernel's table, and ignores connections", () => {
  const table = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:192B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 4711 1 0000000000000000 100
   1: 0100007F:192B 0100007F:C350 01 00000000:00000000 00:00000000 00000000     0        0 4712 1 0000000000000000 20
   2: 00000000000000000000000000000000:280A 00000000000000000000000000000000:0000 0A 00000000:00000000 00:00000000 00000000 0 0 4713 1 0 100
`;
  expect(parseListeningSockets(table)).toEqual([
    { port: 6443, inode: '4711' },
    { port: 10250, inode: '4713' },
  ]);
});

test('finds the process that uses a port', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  try {
    expect(findPortsInUse([port], clusterPaths('/nonexistent'))).toEqual([
      { port, holder: { pid: process.pid, name: expect.stringMatching(/./), ours: false } },
    ]);
  } finally {
    server.close();
  }
});

test('reports why no Docker engine responds', async () => {
  const facts = await gatherDockerEngine('unix:///nonexistent/docker.sock');
  expect(facts).toMatchObject({ answers: false, problem: expect.stringContaining('ENOENT') });
});

test('gathers the facts of this host without leaving any files on it', async () => {
  const home = mkdtempSync(join(tmpdir(), 'wherry-gather-'));
  rmSync(home, { recursive: true });
  const runtimeEndpoint = 'unix:///nonexistent/docker.sock';
  const facts = await gatherHost({
    paths: clusterPaths(home),
    nodeName: 'n',
    nodeIp: '127.0.0.1',
    runtimeEndpoint,
    ports: [],
    evictsForDisk: true,
  });
  expect(facts.hostname.name).toBe(hostname());
  expect(facts.kernel).toMatch(/^\d+\.\d+/);
  expect(facts.memory.totalBytes).toBeGreaterThan(1 << 26);
  expect(facts.disks).toEqual([
    { path: join(home, 'state'), freeBytes: expect.any(Number), totalBytes: expect.any(Number), hasImages: false },
  ]);
  expect(facts.links.find(({ name }) => name === 'lo')?.addresses).toContain('127.0.0.1');
  expect(facts.cgroup.controllers).toContain('memory');
  expect(facts.sysctls['net/ipv4/ip_forward']?.value).toMatch(/^[01]$/);
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureClusterPki } from '@wherry/pki';
import { beforeEach, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';
import { findContextOfHost } from './host-context.ts';

const names = { dnsNames: ['localhost', 'api.test'], ipAddresses: ['127.0.0.1'], now: new Date() };
const local = 'https://127.0.0.1:6443';
let paths: ClusterPaths;
let ownCa: string;
let otherCa: string;
beforeEach(async () => {
  paths = clusterPaths(temporaryFolder());
  ownCa = (await ensureClusterPki({ dir: paths.pki, ...names })).ca.cert;
  otherCa = (await ensureClusterPki({ dir: join(paths.home, 'other'), ...names })).ca.cert;
});

/** Looks in a kubeconfig with a context for each cluster. The last one is the current context. */
function findAmong(clusters: Record<string, object>): string | undefined {
  const entries = Object.entries(clusters);
  const path = join(paths.home, 'config');
  const contents = {
    clusters: entries.map(([name, cluster]) => ({ name, cluster })),
    contexts: entries.map(([name]) => ({ name, context: { cluster: name } })),
    'current-context': entries.at(-1)?.[0],
  };
  writeFileSync(path, JSON.stringify(contents));
  return findContextOfHost(paths, { path });
}

function cluster(server: string, ca: string): object {
  return { server, 'certificate-authority-data': btoa(ca) };
}

test("a context needs both this host's server and its CA", () => {
  expect(findAmong({ a: cluster(local, ownCa) })).toBe('a');
  expect(findAmong({ endpoint: cluster('https://api.test:8443', ownCa) })).toBe('endpoint');
  expect(findAmong({ rotating: cluster(local, otherCa + ownCa) })).toBe('rotating');
  expect(
    findAmong({
      earlierCluster: cluster(local, otherCa),
      restoredCopy: cluster('https://copy.test:6443', ownCa),
      tunnel: cluster('https://127.0.0.1:16443', ownCa),
      insecure: { server: local, 'insecure-skip-tls-verify': true },
    }),
  ).toBeUndefined();
});

test('the current context is preferred, but another cluster or a damaged entry is skipped', () => {
  const own = cluster(local, ownCa);
  expect(findAmong({ first: own, current: own })).toBe('current');
  const damaged = { server: local, 'certificate-authority': '/missing' };
  expect(findAmong({ damaged, own, current: cluster('https://other.test', otherCa) })).toBe('own');
});

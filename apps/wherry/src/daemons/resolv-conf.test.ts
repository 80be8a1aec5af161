import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { defaultClusterConfiguration, dnsServiceIp } from '../init/cluster-configuration.ts';
import { resolvConfForPods } from './resolv-conf.ts';

test('uses the upstream servers of systemd-resolved, or else /etc/resolv.conf', () => {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-resolv-'));
  const [etc, resolved] = [join(folder, 'etc'), join(folder, 'resolved')];
  expect(resolvConfForPods(etc, resolved)).toBeUndefined();
  writeFileSync(etc, 'nameserver 127.0.0.53\noptions edns0\n');
  expect(resolvConfForPods(etc, resolved)).toBeUndefined();
  writeFileSync(resolved, 'nameserver 192.0.2.1\n');
  expect(resolvConfForPods(etc, resolved)).toBe(resolved);
  writeFileSync(etc, 'nameserver 192.0.2.2\n');
  expect(resolvConfForPods(etc, resolved)).toBeUndefined();
  rmSync(folder, { recursive: true });
});

test('gives pods the address that the manifest requests', () => {
  const manifest = readFileSync(new URL('../../../../deploy/addons/dns.yaml', import.meta.url), 'utf8');
  const objects = parseAllDocuments(manifest).map(
    (document) => document.toJS() as { kind: string; spec?: { clusterIP?: string } },
  );
  expect(objects.find(({ kind }) => kind === 'Service')?.spec?.clusterIP).toBe(
    dnsServiceIp(defaultClusterConfiguration()),
  );
});

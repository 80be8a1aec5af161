import { expect, test } from 'vitest';
import { setUpFlags } from './add-hosts.ts';
import { parseHostsFile } from './hosts-file.ts';

test('dockerLiveRestore and --install-missing give init and join their flags', () => {
  const hosts = [true, false].map((dockerLiveRestore) => ({ ssh: 'a', role: 'control-plane', dockerLiveRestore }));
  const text = JSON.stringify({ apiVersion: 'wherry.io/v1', kind: 'HostList', tarballs: ['a'], hosts });
  const listed = parseHostsFile(text, '/f').hosts;
  expect(listed.map((host) => setUpFlags(host, {}))).toEqual([['--docker-live-restore'], []]);
  expect(setUpFlags(listed[0]!, { installMissing: true })).toEqual(['--docker-live-restore', '--install-missing']);
});

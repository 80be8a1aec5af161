import { expect, test } from 'vitest';
import { setUpFlags } from './add-hosts.ts';
import { parseHostsFile } from './hosts-file.ts';

test('dockerLiveRestore gives init and join their flag', () => {
  const hosts = [true, false].map((dockerLiveRestore) => ({ ssh: 'a', role: 'control-plane', dockerLiveRestore }));
  const text = JSON.stringify({ apiVersion: 'wherry.io/v1', kind: 'HostList', tarballs: ['a'], hosts });
  expect(parseHostsFile(text, '/f').hosts.map(setUpFlags)).toEqual([['--docker-live-restore'], []]);
});

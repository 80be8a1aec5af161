import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { saveSysctls } from './sysctls.ts';

test('the record of an older version gets the timeouts of conntrack, and keeps its values', () => {
  const state = temporaryFolder();
  const file = join(state, 'sysctls-before.json');
  writeFileSync(file, JSON.stringify({ 'net/ipv4/ip_forward': 'saved' }));
  saveSysctls({ ...clusterPaths(state), state }, [4]);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
    'net/ipv4/ip_forward': 'saved',
    'net/netfilter/nf_conntrack_tcp_timeout_established': expect.stringMatching(/^\d+$/),
    'net/netfilter/nf_conntrack_tcp_timeout_close_wait': expect.stringMatching(/^\d+$/),
  });
});

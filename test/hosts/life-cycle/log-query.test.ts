import { expect, test } from 'vitest';
import { makeCluster } from '../../harness/hosts/cluster.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { eventually } from '../../harness/wait.ts';

test('with its setting, the kubelet answers queries from the journal', async () => {
  await using hosts = await startHosts(1);
  await using cluster = await makeCluster(hosts, 1);
  const host = cluster.first;
  const query = (filters: string) =>
    host.wherry(['get', '--raw', `/api/v1/nodes/${host.name}/proxy/logs/?query=kubelet&${filters}`]);
  const entries = async (filters: string): Promise<string[]> => {
    const { code, stdout, stderr } = await query(filters);
    expect(code, stderr).toBe(0);
    return stdout.split('\n').filter((line) => /\[\d+\]: /.test(line));
  };
  expect((await query('')).stderr).toContain('--enable-system-log-query');

  expect(await host.wherry(['settings', 'set', 'kubelet.enable-system-log-query=true'])).toMatchObject({ code: 0 });
  await eventually(async () => expect(await entries('tailLines=3')).toHaveLength(3));
  expect((await entries('boot=0&sinceTime=2020-01-01T02:00:00%2B02:00')).join()).toContain('wherry-kubelet[');
  expect(await entries('pattern=^Stopped')).toEqual([expect.stringContaining('Wherry kubelet')]);
  expect(await entries('pattern=--version')).toEqual([]);
  expect(await entries('untilTime=2020-01-01T00:00:00Z')).toEqual([]);
  expect(await query('pattern=(')).toMatchObject({ code: 1, stderr: expect.stringContaining('NotAcceptable') });
});

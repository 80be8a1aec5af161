import { expect, test } from 'vitest';
import { setSettings, unsetSettings, formatSettings, parseSettings } from '../../config/change-settings.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import type { Settings } from '../../config/settings.ts';
import { singleHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { initOptions } from '../../life-cycle/create/init-options.ts';
import { scheduleOf, unusedDirectoryWarning } from './schedule.ts';

const paths = clusterPaths();
const usual = '/var/lib/wherry/backups';
const fromApi = (directory?: string) => ({ ...defaultClusterConfiguration(), backup: { interval: '1h', directory } });
const complete: Settings = { cluster: fromApi('/api'), hostBackup: { keys: true } };

function folders(settings: Settings): object {
  const schedule = scheduleOf(paths, singleHost(1, settings, ''));
  return schedule?.keys ? { withKeys: schedule.directory } : { without: schedule?.directory };
}

test('a new cluster has daily backups, unless the interval is 0', () => {
  const backupOf = (backupInterval?: string) =>
    initOptions({ backupInterval }, {}, { nodeName: 'a', runtimeEndpoint: '' }).cluster.backup;
  expect([backupOf(), backupOf('0')]).toEqual([{ interval: '24h' }, undefined]);
});

test('the configuration in the API neither adds keys to a schedule nor chooses a folder', () => {
  expect(folders({ cluster: fromApi('/api') })).toEqual({ without: usual });
  const unchanged = { withKeys: usual };
  expect(folders(complete)).toEqual(unchanged);
  expect(folders(setSettings(complete, ['backup.retention=3']))).toEqual(unchanged);
  expect(folders(parseSettings(formatSettings(complete), 'file', complete))).toEqual(unchanged);
  expect(folders(setSettings({ cluster: fromApi('/api') }, ['backup.keys=true']))).toEqual(unchanged);
  const withKeys = formatSettings(complete).replace('backup:', 'backup:\n  keys: true');
  expect(() => parseSettings(withKeys, 'file', complete)).toThrow('unknown field "backup.keys"');
});

test('settings on the host add keys to a schedule, and choose their folder', () => {
  const chosen = setSettings({ cluster: fromApi() }, ['backup.directory=/disk', 'backup.keys=true']);
  expect(folders(chosen)).toEqual({ withKeys: '/disk' });
  expect(folders(parseSettings(formatSettings(chosen), 'file', complete))).toEqual({ withKeys: '/disk' });
  expect(folders(unsetSettings(chosen, ['backup.directory']))).toEqual({ withKeys: usual });
  expect(folders(unsetSettings(chosen, ['backup.keys']))).toEqual({ without: '/disk' });
  expect(folders(unsetSettings(chosen, ['backup']))).toEqual({});
  expect(() => setSettings(chosen, ['backup.keys=yes'])).toThrow('not true or false');
});

test('a host names the directory of the cluster that it does not use, and the printed command chooses it', () => {
  const warningFor = (settings: Settings) => unusedDirectoryWarning(paths, singleHost(1, settings, ''));
  const chosen = setSettings(complete, [warningFor(complete)!.split('wherry settings set ')[1]!]);
  expect(folders(chosen)).toEqual({ withKeys: '/api' });
  expect(warningFor(chosen)).toBeUndefined();
});

test('a worker changes only its own backups', () => {
  const cluster = fromApi('/api');
  const chosen = setSettings({ cluster }, ['backup.directory=/disk', 'backup.volumes=true'], 'worker');
  expect(chosen).toEqual({ cluster, hostBackup: { volumes: true, directory: '/disk' } });
  expect(unsetSettings(chosen, ['backup'], 'worker')).toEqual({ cluster });
  expect(scheduleOf(paths, { ...singleHost(1, { cluster }, ''), role: 'worker' })).toBeUndefined();
});

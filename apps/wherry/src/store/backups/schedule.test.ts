import { expect, test } from 'vitest';
import { setSettings, unsetSettings, formatSettings, parseSettings } from '../../config/change-settings.ts';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { extraArgsOf, type Settings } from '../../config/settings.ts';
import { clusterPaths } from '../../host/paths.ts';
import { singleHost } from '../../host/single-host.ts';
import { initOptions } from '../../life-cycle/create/init-options.ts';
import { scheduleOf } from './schedule.ts';

const paths = clusterPaths();
const usual = '/var/lib/wherry/backups';
const fromApi = (directory?: string) => ({ ...defaultClusterConfiguration(), backup: { interval: '1h', directory } });
const complete: Settings = { cluster: fromApi('/api'), hostBackup: { keys: true } };

function folders(settings: Settings): object {
  return {
    withKeys: scheduleOf(paths, singleHost(1, settings, ''))?.directory,
    without: extraArgsOf(settings, paths).apiserver?.find(({ name }) => name === 'backup-dir')?.value,
  };
}

test('a new cluster has daily backups, unless the interval is 0', () => {
  const backupOf = (backupInterval?: string) =>
    initOptions({ backupInterval }, {}, { nodeName: 'a', runtimeEndpoint: '' }).cluster.backup;
  expect([backupOf(), backupOf('0')]).toEqual([{ interval: '24h' }, undefined]);
});

test('the configuration in the API neither adds keys to a schedule nor chooses their folder', () => {
  expect(folders({ cluster: fromApi() })).toEqual({ without: usual });
  const unchanged = { withKeys: usual, without: '/api' };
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

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { readConfigurationFile } from './host-defaults.ts';

test('rejects a configuration file that is unreadable or has no section for the command', () => {
  const folder = temporaryFolder();
  const file = join(folder, 'config.yaml');
  expect(readConfigurationFile('', 'init')).toEqual({});
  expect(() => readConfigurationFile(file, 'init')).toThrow(`--config: unable to read ${file}`);
  writeFileSync(file, 'apiVersion: wherry.io/v1\nkind: JoinConfiguration\n');
  expect(readConfigurationFile(file, 'join').join).toBeDefined();
  expect(() => readConfigurationFile(file, 'init')).toThrow(
    'the file contains no ClusterConfiguration or InitConfiguration',
  );
  writeFileSync(file, 'apiVersion: wherry.io/v1\nkind: InitConfiguration\n');
  expect(readConfigurationFile(file, 'init').init).toBeDefined();
  expect(() => readConfigurationFile(file, 'join')).toThrow('the file contains no JoinConfiguration');
});

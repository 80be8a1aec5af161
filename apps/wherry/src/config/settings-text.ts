import { stringify } from 'yaml';
import { withGivenCluster } from './change-settings.ts';
import { configurationVersion } from './cluster-configuration.ts';
import { parseConfiguration } from './configuration-file.ts';
import type { Settings } from './settings.ts';

/** Formats settings as a file for --config of `up`, `init` and `settings apply`. */
export function formatSettings({ cluster, kubeletExtraArgs = [], hostBackup }: Settings): string {
  const documents: object[] = [cluster];
  if (kubeletExtraArgs.length > 0)
    documents.push({
      apiVersion: configurationVersion,
      kind: 'InitConfiguration',
      nodeRegistration: { kubeletExtraArgs },
    });
  const text = documents.map((document) => stringify(document, { lineWidth: 0 })).join('---\n');
  if (hostBackup === undefined) return text;
  return `${text}# On this host: backup.keys=true, in ${hostBackup.directory ?? 'the default directory'}\n`;
}

/**
 * Reads a configuration file. A missing document leaves its part of the settings unchanged.
 * @throws {Error} if the file is not valid
 */
export function parseSettings(text: string, path: string, current: Settings): Settings {
  const { cluster, init, join } = parseConfiguration(text, path);
  const node = init ?? join;
  return {
    ...withGivenCluster(current, cluster ?? current.cluster),
    kubeletExtraArgs: node === undefined ? current.kubeletExtraArgs : node.nodeRegistration?.kubeletExtraArgs,
  };
}

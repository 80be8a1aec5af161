import { readTextFileSync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { type ConfigurationFile, parseConfiguration } from '../config/configuration-file.ts';

/**
 * Reads the file of --config. An empty path means no file.
 * @param verb command that reads the file, which must contain a configuration for it
 * @throws {CliError} if the file is not valid
 */
export function readConfigurationFile(path: string, verb: 'init' | 'join'): Partial<ConfigurationFile> {
  if (path === '') return {};
  let text: string;
  try {
    text = readTextFileSync(path);
  } catch (error) {
    throw new CliError(`--config: unable to read ${path}: ${(error as Error).message}`);
  }
  try {
    const file = parseConfiguration(text, path);
    const [wanted, found] =
      verb === 'join'
        ? ['JoinConfiguration', file.join]
        : ['ClusterConfiguration or InitConfiguration', file.cluster ?? file.init];
    if (found === undefined) throw new Error(`${path}: the file contains no ${wanted}`);
    return file;
  } catch (error) {
    throw new CliError(`--config: ${(error as Error).message}`);
  }
}

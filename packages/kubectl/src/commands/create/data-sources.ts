import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { readTextFile } from '@wherry/basics';
import { array, CliError, fileErrorReason } from '@wherry/command-line';

export const dataSourceFlags = {
  'from-env-file': array('Specify the path to a file to read lines of key=val pairs.'),
  'from-file': array(
    'Path to a file or directory. The key is the file name, unless you specify another one as key=path.',
  ),
  'from-literal': array('Specify a key and literal value to insert (i.e. mykey=somevalue)'),
};

export interface DataSources {
  readonly 'from-env-file': readonly string[];
  readonly 'from-file': readonly string[];
  readonly 'from-literal': readonly string[];
}

/** Returns the data of a ConfigMap or Secret from --from-literal, --from-file and --from-env-file. */
export async function readDataSources(sources: DataSources, cwd: string): Promise<Map<string, Buffer>> {
  const data = new Map<string, Buffer>();
  const add = (key: string, value: Buffer): void => {
    if (!/^[-._a-zA-Z0-9]+$/.test(key)) {
      throw new CliError(
        `${JSON.stringify(key)} is not a valid key name for a ConfigMap: a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')`,
      );
    }
    if (data.has(key))
      throw new CliError(`cannot add key ${JSON.stringify(key)}, another key by that name already exists`);
    data.set(key, value);
  };
  if (sources['from-env-file'].length > 0 && sources['from-file'].length + sources['from-literal'].length > 0) {
    throw new CliError('from-env-file cannot be combined with from-file or from-literal');
  }
  for (const source of sources['from-file']) await addFile(source, cwd, add);
  for (const literal of sources['from-literal']) {
    const equals = literal.indexOf('=');
    if (equals < 1) throw new CliError(`invalid literal source ${literal}, expected key=value`);
    add(literal.slice(0, equals), Buffer.from(literal.slice(equals + 1)));
  }
  for (const file of sources['from-env-file']) {
    const content = await readTextFile(resolve(cwd, file)).catch((error: unknown) => {
      throw readError(file, error);
    });
    for (const line of content.split('\n')) {
      const text = line.trimStart();
      if (text === '' || text.startsWith('#')) continue;
      const equals = text.indexOf('=');
      if (equals < 0) add(text, Buffer.from(process.env[text] ?? ''));
      else add(text.slice(0, equals), Buffer.from(text.slice(equals + 1)));
    }
  }
  return data;
}

async function addFile(source: string, cwd: string, add: (key: string, value: Buffer) => void): Promise<void> {
  const equals = source.indexOf('=');
  const path = equals < 0 ? source : source.slice(equals + 1);
  if (equals === 0) throw new CliError(`key name for file path ${path} missing`);
  if (equals > 0 && path === '') throw new CliError(`file path for key ${source.slice(0, equals)} missing`);
  const info = await stat(resolve(cwd, path)).catch((error: unknown) => {
    throw readError(path, error);
  });
  if (!info.isDirectory())
    return add(equals < 0 ? basename(path) : source.slice(0, equals), await readSourceFile(path, cwd));
  if (equals >= 0) throw new CliError('cannot give a key name for a directory path');
  const entries = await readdir(resolve(cwd, path), { withFileTypes: true });
  for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    if (entry.isFile()) add(entry.name, await readSourceFile(join(path, entry.name), cwd));
  }
}

async function readSourceFile(path: string, cwd: string): Promise<Buffer> {
  try {
    return await readFile(resolve(cwd, path));
  } catch (error) {
    throw readError(path, error);
  }
}

function readError(path: string, error: unknown): CliError {
  return new CliError(`error reading ${path}: ${fileErrorReason(error)}`);
}

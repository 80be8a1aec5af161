import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { removeFileDurablySync, writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { type LoginsOfRegistry, type RegistryLoginsFile, registryLoginsName } from '@wherry/host/registry-logins';
import { readJsonOrWarn, writeRecordText } from '../host/files/record-file.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';
import type { Progress } from '../host/progress.ts';
import { namesRegistryFolder, registryFolder } from './containerd.ts';
import { changeDockerLists, checkDockerLists, emptyLists, listsOf, readOtherEntries } from './docker-registry-lists.ts';
import { type CriFacts, gatherRuntime } from './engine-facts.ts';
import { protectRegistriesFile, readRegistriesFile } from './registries-file.ts';
import { containerdFiles } from './registries/for-containerd.ts';
import {
  type DockerEngine,
  dockerFiles,
  type DockerLists,
  dockerLists,
  dockerProblems,
} from './registries/for-docker.ts';
import { kubeletLogins } from './registries/for-kubelet.ts';
import type { Registries } from './registries/registries.ts';

/** The settings of the runtime that Wherry has made. It changes and removes no others. */
interface Applied {
  readonly files: readonly string[];
  readonly lists: DockerLists;
}

interface AppliedRecord {
  readonly version: unknown;
  readonly files: readonly string[];
  readonly dockerMirrors: readonly string[];
  /** Missing in the records of older versions. */
  readonly dockerInsecure?: readonly string[];
}

interface Wanted {
  /** The content of files, by path. */
  readonly files: ReadonlyMap<string, string>;
  readonly lists: DockerLists;
  /** Whether the runtime has not confirmed that it reads the files. */
  readonly isFolderAssumed?: boolean;
}

const folderRemedy = `set config_path = "${registryFolder}" in the section "registry" of /etc/containerd/config.toml, and restart it`;

/** Applies the registries file of this host. Returns false if there is and was no such file. */
export async function applyRegistries(progress: Progress, paths: ClusterPaths, endpoint: string): Promise<boolean> {
  protectRegistriesFile(paths, progress);
  const registries = readRegistriesFile(paths);
  if (registries === undefined) return await undoRegistries(progress.step.bind(progress), paths, endpoint);
  await progress.step('registries', async () => {
    const before = readRecord(paths);
    const wanted = await plan(endpoint, registries, before);
    await change(paths, endpoint, before, wanted);
    writeLogins(paths, kubeletLogins(registries));
    if (wanted.isFolderAssumed && !namesRegistryFolder(paths))
      progress.warn(`containerd ignores endpoints and TLS settings until you ${folderRemedy}`);
    return summarize(registries);
  });
  return true;
}

/** Changes nothing. @throws {CliError} if the runtime cannot apply the settings */
export async function checkRegistries(paths: ClusterPaths, endpoint: string, registries: Registries): Promise<void> {
  await plan(endpoint, registries, readRecord(paths));
}

/** Removes Wherry's settings and logins. Returns false if there are none. */
export async function undoRegistries(
  step: (title: string, work: () => Promise<void>) => Promise<void>,
  paths: ClusterPaths,
  endpoint: string,
): Promise<boolean> {
  if (!existsSync(recordPath(paths)) && !existsSync(loginsPath(paths))) return false;
  await step('registries', async () => {
    writeLogins(paths, []);
    await change(paths, endpoint, readRecord(paths), { files: new Map(), lists: emptyLists });
    rmSync(recordPath(paths));
  });
  return true;
}

/** @throws {CliError} with all settings that Docker cannot apply */
export function dockerSettings(
  registries: Registries,
  engine: DockerEngine = { version: '', otherMirrors: [] },
): Wanted {
  const problems = dockerProblems(registries, engine);
  if (problems.length > 0) throw new CliError(problems.map((problem) => `registries.yaml: ${problem}`).join('\n'));
  return { files: dockerFiles(registries), lists: dockerLists(registries) };
}

async function plan(endpoint: string, registries: Registries, before: Applied): Promise<Wanted> {
  const runtime = await gatherRuntime(endpoint);
  if (!runtime.answers) throw new CliError(`no container runtime answers on ${endpoint}: ${runtime.problem}`);
  const wanted =
    'cri' in runtime
      ? planForCri(runtime, registries)
      : await planForDocker(endpoint, runtime.version, registries, before);
  // After the loss of the record, Wherry recognizes its files by their content.
  for (const [path, content] of wanted.files)
    if (existsSync(path) && !before.files.includes(path) && readFileIfExists(path) !== content)
      throw new CliError(`Wherry has not written ${path}, and does not replace it; move it away first`);
  return wanted;
}

async function planForDocker(
  endpoint: string,
  version: string,
  registries: Registries,
  before: Applied,
): Promise<Wanted> {
  const others = await readOtherEntries(endpoint, before.lists);
  const { files, lists } = dockerSettings(registries, { version, otherMirrors: others['registry-mirrors'] });
  // An entry that the owner of the host has set stays theirs.
  const own = listsOf((name) => lists[name].filter((entry) => !others[name].includes(entry)));
  checkDockerLists(endpoint, own);
  return { files, lists: own };
}

function planForCri({ cri: { name, containerd } }: CriFacts, registries: Registries): Wanted {
  if (containerd === undefined)
    throw new CliError(`Wherry cannot configure the registries of ${name}; use its own files`);
  const files = containerdFiles(registries, containerd.registryFolders?.[0] ?? registryFolder);
  if (files.size > 0 && containerd.registryFolders?.length === 0)
    throw new CliError(`containerd reads no settings of registries; ${folderRemedy}`);
  return { files, lists: emptyLists, isFolderAssumed: files.size > 0 && containerd.registryFolders === undefined };
}

async function change(paths: ClusterPaths, endpoint: string, before: Applied, wanted: Wanted): Promise<void> {
  const files = [...wanted.files.keys()];
  // The record covers both states first, so that an interrupted change can be undone.
  writeRecord(paths, {
    files: [...new Set([...before.files, ...files])],
    lists: listsOf((name) => [...new Set([...before.lists[name], ...wanted.lists[name]])]),
  });
  await changeDockerLists(endpoint, before.lists, wanted.lists);
  for (const [path, content] of wanted.files) writeRecordText(path, content, path.endsWith('.key') ? 0o600 : 0o644);
  for (const path of before.files.filter((one) => !wanted.files.has(one) && existsSync(one))) {
    removeFileDurablySync(path);
    if (readdirSync(dirname(path)).length === 0) rmdirSync(dirname(path));
  }
  writeRecord(paths, { files, lists: wanted.lists });
}

function writeLogins(paths: ClusterPaths, registries: readonly LoginsOfRegistry[]): void {
  const path = loginsPath(paths);
  if (registries.length === 0) {
    if (existsSync(path)) removeFileDurablySync(path);
    return;
  }
  const content: RegistryLoginsFile = { version: 1, registries };
  mkdirSync(paths.kubeletRoot, { recursive: true, mode: 0o750 });
  writeFileAtomicallySync(path, `${JSON.stringify(content)}\n`, { mode: 0o600 });
}

function summarize({ mirrors, configs }: Registries): string {
  const mirrored = [...mirrors.values()].filter((endpoints) => endpoints.length > 0);
  const withTls = [...configs.values()].filter(({ tls }) => tls !== undefined);
  const withLogin = [...configs.values()].filter(({ login }) => login !== undefined);
  return `endpoints for ${mirrored.length}, TLS settings for ${withTls.length}, logins for ${withLogin.length}`;
}

function readRecord(paths: ClusterPaths): Applied {
  const effect = 'the runtime keeps earlier settings of registries until you remove them';
  const record = readJsonOrWarn<AppliedRecord>(recordPath(paths), effect);
  if (record === undefined) return { files: [], lists: emptyLists };
  if (record.version !== 1)
    throw new CliError(`${recordPath(paths)} has the unknown version ${JSON.stringify(record.version)}`);
  const { files, dockerMirrors, dockerInsecure = [] } = record;
  return { files, lists: { 'registry-mirrors': dockerMirrors, 'insecure-registries': dockerInsecure } };
}

function writeRecord(paths: ClusterPaths, { files, lists }: Applied): void {
  const record: AppliedRecord = {
    version: 1,
    files,
    dockerMirrors: lists['registry-mirrors'],
    dockerInsecure: lists['insecure-registries'],
  };
  mkdirSync(paths.state, { recursive: true });
  writeFileAtomicallySync(recordPath(paths), `${JSON.stringify(record)}\n`);
}

function recordPath(paths: ClusterPaths): string {
  return join(paths.state, 'registries.json');
}

function loginsPath(paths: ClusterPaths): string {
  return join(paths.kubeletRoot, registryLoginsName);
}

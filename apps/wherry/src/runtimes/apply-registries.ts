import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readJsonOrWarn } from '../host/files/record-file.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { readFileIfExists } from '../host/processes/proc.ts';
import type { Progress } from '../host/progress.ts';
import { changeDockerConfiguration } from './docker-configuration.ts';
import { dockerClient } from './docker-engine.ts';
import { gatherRuntime } from './engine-facts.ts';
import { readRegistriesFile, type Registries } from './registries-file.ts';

/** The settings of the runtime that Wherry has made. It changes and removes no others. */
interface Applied {
  readonly files: readonly string[];
  readonly dockerMirrors: readonly string[];
}

interface Wanted {
  /** The content of files, by path. */
  readonly files: ReadonlyMap<string, string>;
  readonly dockerMirrors: readonly string[];
}

const nothing: Wanted = { files: new Map(), dockerMirrors: [] };
const authorityFile = 'wherry-ca.crt';

/** Configures the runtime with the registries file of this host. Returns false if there is and was no such file. */
export async function applyRegistries(progress: Progress, paths: ClusterPaths, endpoint: string): Promise<boolean> {
  const registries = readRegistriesFile(paths);
  if (registries === undefined && !existsSync(recordPath(paths))) return false;
  await progress.step('registries', async () => {
    await change(paths, endpoint, registries === undefined ? nothing : await settingsFor(endpoint, registries));
    return `mirrors for ${registries?.mirrors.size ?? 0}, authorities for ${registries?.authorities.size ?? 0}`;
  });
  return true;
}

export async function undoRegistries(
  step: (title: string, work: () => Promise<void>) => Promise<void>,
  paths: ClusterPaths,
  endpoint: string,
): Promise<void> {
  if (existsSync(recordPath(paths))) await step('registries', () => change(paths, endpoint, nothing));
}

async function settingsFor(endpoint: string, registries: Registries): Promise<Wanted> {
  const runtime = await gatherRuntime(endpoint);
  if (!runtime.answers) throw new CliError(`no container runtime answers on ${endpoint}: ${runtime.problem}`);
  if (!('cri' in runtime)) return dockerSettings(registries);
  const { name, containerd } = runtime.cri;
  if (containerd === undefined)
    throw new CliError(`Wherry cannot configure the registries of ${name}; use its own files`);
  const [folder] = containerd.registryFolders ?? ['/etc/containerd/certs.d'];
  if (folder !== undefined) return { files: containerdFiles(registries, folder), dockerMirrors: [] };
  throw new CliError(
    'containerd reads no settings of registries; set config_path = "/etc/containerd/certs.d" in the section "registry" of /etc/containerd/config.toml, and restart it',
  );
}

export function dockerSettings({ mirrors, authorities }: Registries): Wanted {
  const other = mirrors.keys().find((host) => host !== 'docker.io');
  if (other !== undefined)
    throw new CliError(
      `Docker has mirrors only for docker.io, not for ${other}; containerd has them for all registries`,
    );
  const files = authorities
    .entries()
    .map(([host, pem]) => [join('/etc/docker/certs.d', host, authorityFile), pem] as const);
  return { files: new Map(files), dockerMirrors: mirrors.get('docker.io') ?? [] };
}

export function containerdFiles({ mirrors, authorities }: Registries, folder: string): Map<string, string> {
  const files = new Map(authorities.entries().map(([host, pem]) => [join(folder, host, authorityFile), pem]));
  const trust = (host: string): string[] =>
    authorities.has(host) ? [`ca = ${JSON.stringify(join(folder, host, authorityFile))}`] : [];
  for (const host of new Set([...mirrors.keys(), ...authorities.keys()])) {
    const sections = (mirrors.get(host) ?? []).flatMap((url) => [
      `[host."${url}"]`,
      'capabilities = ["pull", "resolve"]',
      ...trust(new URL(url).host),
    ]);
    // containerd 1.6 refuses a file without the table "host".
    const lines = ['# Written by "wherry registries".', ...trust(host), '[host]', ...sections];
    files.set(join(folder, host, 'hosts.toml'), `${lines.join('\n')}\n`);
  }
  return files;
}

async function change(paths: ClusterPaths, endpoint: string, wanted: Wanted): Promise<void> {
  const before = readRecord(paths);
  const files = [...wanted.files.keys()];
  // After the loss of the record, Wherry recognizes its files by their content.
  const isOwn = (path: string): boolean =>
    before.files.includes(path) || readFileIfExists(path) === wanted.files.get(path);
  const foreign = files.find((path) => existsSync(path) && !isOwn(path));
  if (foreign !== undefined)
    throw new CliError(`Wherry has not written ${foreign}, and does not replace it; move it away first`);
  const present =
    before.dockerMirrors.length + wanted.dockerMirrors.length === 0 ? [] : await dockerMirrorsOf(endpoint);
  // A mirror that the owner of the host has set stays theirs.
  const own = wanted.dockerMirrors.filter((url) => before.dockerMirrors.includes(url) || !present.includes(url));
  // The record covers both states first, so that an interrupted change can be undone.
  writeRecord(paths, { files: [...before.files, ...files], dockerMirrors: [...before.dockerMirrors, ...own] });
  const mirrors = [...own, ...present.filter((url) => !before.dockerMirrors.includes(url))];
  if (mirrors.join() !== present.join()) {
    await changeDockerConfiguration(endpoint, {
      name: 'registry-mirrors',
      change: (settings) => ({ ...settings, 'registry-mirrors': mirrors }),
      isInForce: async () => (await dockerMirrorsOf(endpoint)).join() === mirrors.join(),
    });
  }
  for (const [path, content] of wanted.files) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileAtomicallySync(path, content, { mode: 0o644 });
  }
  for (const path of before.files.filter((one) => !wanted.files.has(one) && existsSync(one))) {
    rmSync(path);
    if (readdirSync(dirname(path)).length === 0) rmdirSync(dirname(path));
  }
  if (wanted === nothing) rmSync(recordPath(paths));
  else writeRecord(paths, { files, dockerMirrors: own });
}

async function dockerMirrorsOf(endpoint: string): Promise<string[]> {
  const info = (await dockerClient(endpoint).info()) as { RegistryConfig?: { Mirrors?: string[] | null } };
  return (info.RegistryConfig?.Mirrors ?? []).map((url) => url.replace(/\/$/, ''));
}

function readRecord(paths: ClusterPaths): Applied {
  const effect = 'the runtime keeps earlier settings of registries until you remove them';
  const record = readJsonOrWarn<Applied & { version: unknown }>(recordPath(paths), effect);
  if (record === undefined) return { files: [], dockerMirrors: [] };
  if (record.version !== 1)
    throw new CliError(`${recordPath(paths)} has the unknown version ${JSON.stringify(record.version)}`);
  return record;
}

function writeRecord(paths: ClusterPaths, applied: Applied): void {
  mkdirSync(paths.state, { recursive: true });
  writeFileAtomicallySync(recordPath(paths), `${JSON.stringify({ version: 1, ...applied })}\n`);
}

function recordPath(paths: ClusterPaths): string {
  return join(paths.state, 'registries.json');
}

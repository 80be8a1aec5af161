import { mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { poll, writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { defaultDockerEndpoint, dockerConfigurationPath } from '../host/paths.ts';
import { commandLineOf, readFileIfExists, signalProcess } from '../host/processes/proc.ts';
import { gatherDockerEngine } from './engine-facts.ts';

export const liveRestoreRemedy = `add "live-restore": true to ${dockerConfigurationPath}, and run "systemctl reload docker"; init and join do this with --docker-live-restore, or dockerLiveRestore in a hosts file`;

const pidPath = '/var/run/docker.pid';
const reloadTimeoutMs = 60_000;

type DockerSettings = Record<string, unknown>;

export interface DockerChange {
  /** The name of the setting, for messages. */
  readonly name: string;
  change(settings: DockerSettings): DockerSettings;
  isInForce(): Promise<boolean>;
}

/**
 * Changes the configuration of the host's Docker engine, and makes the engine read it without a restart.
 * @throws {CliError} if the engine does not accept the setting; its configuration is then unchanged
 */
export async function changeDockerConfiguration(endpoint: string, wanted: DockerChange): Promise<void> {
  const { pid } = findDockerd(endpoint, wanted.name);
  const before = readFileIfExists(dockerConfigurationPath);
  writeDockerSettings(wanted.change(parseSettings(before)));
  signalProcess(pid, 'SIGHUP');
  if (await poll(() => wanted.isInForce(), { timeoutMs: reloadTimeoutMs, intervalMs: 500 })) return;
  if (before === undefined) rmSync(dockerConfigurationPath);
  else writeConfiguration(before);
  throw new CliError(`Docker did not accept ${wanted.name}, so ${dockerConfigurationPath} is unchanged; see its log`);
}

/** Returns the process that reads daemon.json. @throws {CliError} if the engine on the endpoint is another one */
export function findDockerd(endpoint: string, setting: string): { pid: number; args: string[] } {
  const pid = Number(readFileIfExists(pidPath));
  const [program = '', ...args] = commandLineOf(pid) ?? [];
  if (endpoint !== defaultDockerEndpoint || !program.endsWith('dockerd'))
    throw new CliError(`${setting} can be set only for the dockerd in ${pidPath}; configure ${endpoint} yourself`);
  return { pid, args };
}

export function readDockerSettings(): DockerSettings {
  return parseSettings(readFileIfExists(dockerConfigurationPath));
}

export function writeDockerSettings(settings: DockerSettings): void {
  writeConfiguration(`${JSON.stringify(settings, null, 2)}\n`);
}

function writeConfiguration(text: string): void {
  const mode = statSync(dockerConfigurationPath, { throwIfNoEntry: false })?.mode ?? 0o644;
  mkdirSync(dirname(dockerConfigurationPath), { recursive: true });
  writeFileAtomicallySync(dockerConfigurationPath, text, { mode: mode & 0o777 });
}

function parseSettings(text: string | undefined): DockerSettings {
  try {
    return JSON.parse(text?.trim() || '{}') as DockerSettings;
  } catch (error) {
    // The rest of the message can quote the password of a proxy.
    const place = / \(line \d+ column \d+\)$/.exec((error as Error).message)?.[0] ?? '';
    throw new CliError(`${dockerConfigurationPath} is not valid JSON${place}`);
  }
}

/**
 * Turns on the live-restore of the host's Docker engine, without a restart.
 * @throws {CliError} if the engine does not accept the setting; its configuration is then unchanged
 */
export async function enableLiveRestore(endpoint: string): Promise<string> {
  const isOn = async (): Promise<boolean> => {
    const engine = await gatherDockerEngine(endpoint);
    return engine.answers && engine.liveRestore;
  };
  if (await isOn()) return 'already on';
  const change = (settings: object) => ({ ...settings, 'live-restore': true });
  await changeDockerConfiguration(endpoint, { name: 'live-restore', change, isInForce: isOn });
  return `set in ${dockerConfigurationPath}`;
}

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
  const pid = Number(readFileIfExists(pidPath));
  if (endpoint !== defaultDockerEndpoint || commandLineOf(pid)?.[0]?.endsWith('dockerd') !== true)
    throw new CliError(`${wanted.name} can be set only for the dockerd in ${pidPath}; configure ${endpoint} yourself`);
  const before = readFileIfExists(dockerConfigurationPath);
  const mode = before === undefined ? 0o644 : statSync(dockerConfigurationPath).mode & 0o777;
  const text = `${JSON.stringify(wanted.change(parseSettings(before)), null, 2)}\n`;
  mkdirSync(dirname(dockerConfigurationPath), { recursive: true });
  writeFileAtomicallySync(dockerConfigurationPath, text, { mode });
  signalProcess(pid, 'SIGHUP');
  if (await poll(() => wanted.isInForce(), { timeoutMs: reloadTimeoutMs, intervalMs: 500 })) return;
  if (before === undefined) rmSync(dockerConfigurationPath);
  else writeFileAtomicallySync(dockerConfigurationPath, before, { mode });
  throw new CliError(`Docker did not accept ${wanted.name}, so ${dockerConfigurationPath} is unchanged; see its log`);
}

export function readDockerSettings(): DockerSettings {
  return parseSettings(readFileIfExists(dockerConfigurationPath));
}

function parseSettings(text: string | undefined): DockerSettings {
  try {
    return JSON.parse(text?.trim() || '{}') as DockerSettings;
  } catch (error) {
    throw new CliError(`${dockerConfigurationPath} is not valid JSON: ${(error as Error).message}`);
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

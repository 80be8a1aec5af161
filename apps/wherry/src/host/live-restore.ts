import { mkdirSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { poll, writeFileAtomicallySync } from '@wherry/basics';
import { bool, CliError } from '@wherry/command-line';
import { gatherDockerEngine } from '../doctor/gather-engine.ts';
import { defaultDockerEndpoint } from './paths.ts';
import { commandLineOf, readFileIfExists, signalProcess } from './proc.ts';

const configurationPath = '/etc/docker/daemon.json';
const pidPath = '/var/run/docker.pid';
const reloadTimeoutMs = 60_000;

export const liveRestoreFlag = {
  'docker-live-restore': bool(
    `Set live-restore in ${configurationPath}, so that pods keep running while Docker restarts or is upgraded`,
  ),
};

export const liveRestoreRemedy = `add "live-restore": true to ${configurationPath}, and run "systemctl reload docker"; init and join do this with --docker-live-restore`;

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
  const pid = Number(readFileIfExists(pidPath));
  if (endpoint !== defaultDockerEndpoint || commandLineOf(pid)?.[0]?.endsWith('dockerd') !== true)
    throw new CliError(
      `--docker-live-restore works only for the dockerd in ${pidPath}; configure ${endpoint} yourself`,
    );
  const before = readFileIfExists(configurationPath);
  const mode = before === undefined ? 0o644 : statSync(configurationPath).mode & 0o777;
  const text = withLiveRestore(before);
  mkdirSync(dirname(configurationPath), { recursive: true });
  writeFileAtomicallySync(configurationPath, text, { mode });
  signalProcess(pid, 'SIGHUP');
  if (await poll(isOn, { timeoutMs: reloadTimeoutMs, intervalMs: 500 })) return `set in ${configurationPath}`;
  if (before === undefined) rmSync(configurationPath);
  else writeFileAtomicallySync(configurationPath, before, { mode });
  throw new CliError(`Docker did not turn on live-restore, so ${configurationPath} is unchanged; see its log`);
}

function withLiveRestore(text: string | undefined): string {
  try {
    const settings = JSON.parse(text?.trim() || '{}') as object;
    return `${JSON.stringify({ ...settings, 'live-restore': true }, null, 2)}\n`;
  } catch (error) {
    throw new CliError(`${configurationPath} is not valid JSON: ${(error as Error).message}`);
  }
}

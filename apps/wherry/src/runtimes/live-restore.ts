import { changeDockerConfiguration, dockerConfigurationPath } from './docker-configuration.ts';
import { gatherDockerEngine } from './engine-facts.ts';

export const liveRestoreRemedy = `add "live-restore": true to ${dockerConfigurationPath}, and run "systemctl reload docker"; init and join do this with --docker-live-restore`;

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

import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { retry, runProgram } from '@wherry/basics';
import { usualPluginFolders } from '@wherry/cni';
import { isInUserNamespace } from '@wherry/host';
import { protocolAt } from '../host/choose-runtime.ts';
import { type ClusterPaths, defaultContainerdEndpoint } from '../host/paths.ts';
import { effectiveCapabilities, readFileIfExists } from '../host/processes/proc.ts';
import {
  findRunningProcess,
  readLogTail,
  removePidFile,
  startProcess,
  stopProcess,
} from '../host/processes/processes.ts';
import { gatherRuntime } from './engine-facts.ts';

export const registryFolder = '/etc/containerd/certs.d';
const readyTimeoutMs = 60_000;
const sysResource = 1n << 24n;

/** Returns the folder with CNI's reference plugins. $CNI_PATH names further folders, as for CNI's own tools. */
export function findCniPlugins(): string | undefined {
  const folders = [...(process.env['CNI_PATH']?.split(':') ?? []), ...usualPluginFolders];
  return folders.find((folder) => folder !== '' && existsSync(join(folder, 'bridge')));
}

/** Starts containerd if it does not run. */
export async function ensureContainerd(paths: ClusterPaths): Promise<string> {
  let state = 'already running';
  if ((await protocolAt(defaultContainerdEndpoint)) === undefined) {
    if (existsSync('/run/systemd/system')) {
      await runProgram('systemctl', ['start', 'containerd'], { timeoutMs: readyTimeoutMs });
      state = 'started by systemd';
    } else {
      mkdirSync(paths.run, { recursive: true });
      writeFileSync(configurationPath(paths), configuration());
      startProcess(paths, 'containerd', ['containerd', `--config=${configurationPath(paths)}`]);
      state = 'started';
    }
  }
  const readVersion = async (): Promise<string> => {
    const found = await gatherRuntime(defaultContainerdEndpoint);
    if (!found.answers) throw new Error(`${found.problem}\n${readLogTail(paths, 'containerd')}`.trimEnd());
    return found.version;
  };
  const timeoutMs = state === 'already running' ? 0 : readyTimeoutMs;
  return `${state}, version ${await retry(readVersion, { timeoutMs, intervalMs: 100 })}`;
}

export async function stopContainerd(paths: ClusterPaths): Promise<string> {
  const daemon = findRunningProcess(paths, 'containerd', `--config=${configurationPath(paths)}`);
  if (daemon === undefined)
    return (await protocolAt(defaultContainerdEndpoint))
      ? 'left running, because Wherry did not start it'
      : 'not running';
  const ctr = async (...args: string[]): Promise<string[]> =>
    (await runProgram('ctr', [...args, 'list', '--quiet'])).split('\n').filter(Boolean);
  const tasks = await Promise.all((await ctr('namespaces')).map((namespace) => ctr('-n', namespace, 'tasks')));
  if (tasks.flat().length > 0) return `left running, because ${tasks.flat().length} other containers use it`;
  await stopProcess(daemon);
  removePidFile(paths, 'containerd');
  return 'stopped';
}

/**
 * Reports whether a usual configuration file names the folder of registries. containerd 2 does not report that setting.
 * A list of folders does not count, because its transfer service takes the list for one path.
 */
export function namesRegistryFolder(paths: ClusterPaths, folder = '/etc/containerd'): boolean {
  const files = [configurationPath(paths), ...globSync(`${folder}/{config,conf.d/*}.toml`)];
  const setting = new RegExp(`^[^#\\n]*\\bconfig_path *= *["']${registryFolder}/?["']`, 'm');
  return files.some((file) => setting.test(readFileIfExists(file) ?? ''));
}

function configurationPath(paths: ClusterPaths): string {
  return join(paths.run, 'containerd.toml');
}

/** Returns the configuration of a containerd that Wherry starts itself. Versions 1.6 to 2 read this format. */
function configuration(): string {
  return `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.nri.v1.nri"]
[plugins."io.containerd.grpc.v1.cri"]
restrict_oom_score_adj = ${(effectiveCapabilities() & sysResource) === 0n || isInUserNamespace()}
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = ${JSON.stringify(findCniPlugins() ?? usualPluginFolders[0])}
[plugins."io.containerd.grpc.v1.cri".registry]
config_path = "${registryFolder}"
`;
}

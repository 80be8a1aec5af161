import { execSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import { listLocalVolumes, recordRestoredVolume } from '../host/files/local-volumes.ts';
import { writeHost } from '../host/host.ts';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { type CommandResult, runCommand } from './run-command.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** The files of a worker that keeps three daily backups of its volumes in `directory`. No daemon runs. */
export class HostWithVolumes {
  readonly paths: ClusterPaths = clusterPaths(temporaryFolder());
  readonly directory: string = join(this.paths.home, 'usb/wherry');
  readonly record: Host;

  constructor(nodeName = 'a') {
    this.record = {
      role: 'worker',
      nodeName,
      nodeIp: '192.0.2.1',
      runtimeEndpoint: '',
      cluster: { ...defaultClusterConfiguration(), backup: { interval: '24h', retention: 3 } },
      kubeletExtraArgs: [{ name: 'eviction-hard', value: 'nodefs.available<1Mi' }],
      hostBackup: { volumes: true, directory: this.directory },
      complete: true,
    };
    writeHost(this.paths, this.record);
    this.sh('mkdir -p pki state/kubelet; echo ours > pki/ca.crt; echo {} > state/sysctls-before.json');
    // Node cannot remove a path that is longer than the system allows.
    onTestFinished(() => void this.sh('rm -rf state'));
  }

  /** Adds a volume whose file `data` contains the name of its claim, and returns its path. */
  addVolume(claim: string): string {
    const path = join(this.paths.state, 'local-path', `pvc-${randomUUID()}`);
    mkdirSync(path, { recursive: true });
    writeFileSync(join(path, 'data'), claim);
    recordRestoredVolume(this.paths, { path, claim }, listLocalVolumes(this.paths).length);
    return path;
  }

  sh(script: string): string {
    return execSync(script, { cwd: this.paths.home, encoding: 'utf8' });
  }

  wherry(...args: string[]): Promise<CommandResult> {
    return runCommand([...args, `--home=${this.paths.home}`], { folder: this.paths.home });
  }
}

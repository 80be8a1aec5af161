import { wantedImages } from '../../add-ons/images/image-record.ts';
import { hasLostKubeletLink, hasLostSecondaryAddress, mustMove } from '../../checks/lost-parts.ts';
import type { Host } from '../../config/host.ts';
import { fileVersion } from '../../host/files/file-changes.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readSupervisorState } from '../../daemons/supervisor/supervisor-state.ts';
import { ImageMonitor } from '../../runtimes/image-monitor.ts';
import { backupInputs, isBackupDue, nextBackupMs, scheduleOf } from '../../store/backups/schedule.ts';

/** Finds the work that the supervisor starts within seconds. While nothing changes, that takes a few system calls. */
export class UrgentWork implements Disposable {
  readonly #paths: ClusterPaths;
  readonly #images = new ImageMonitor();
  #nextBackup = { inputs: '', atMs: 0 };

  constructor(paths: ClusterPaths) {
    this.#paths = paths;
  }

  async exists(host: Host, now: Date, checksParts: boolean): Promise<boolean> {
    if (mustMove(host) || hasLostSecondaryAddress(host)) return true;
    if (checksParts && (await this.#hasLostParts(host))) return true;
    return await this.#isBackupDue(host, now);
  }

  [Symbol.dispose](): void {
    this.#images[Symbol.dispose]();
  }

  async #hasLostParts({ runtimeEndpoint }: Host): Promise<boolean> {
    const paths = this.#paths;
    if (hasLostKubeletLink(paths)) return true;
    // On a stopped host, a request would make systemd start Docker.
    const hasDaemons = (): boolean =>
      Object.values(readSupervisorState(paths)?.services ?? {}).some(({ isTerminated }) => isTerminated !== true);
    return await this.#images.hasLostImages(runtimeEndpoint, wantedImages(paths), hasDaemons);
  }

  async #isBackupDue(host: Host, now: Date): Promise<boolean> {
    const paths = this.#paths;
    const inputs = JSON.stringify([scheduleOf(paths, host), backupInputs(paths, host).map(fileVersion)]);
    if (inputs === this.#nextBackup.inputs && now.getTime() < this.#nextBackup.atMs) return false;
    this.#nextBackup = { inputs, atMs: await nextBackupMs(paths, host, now) };
    return await isBackupDue(paths, host, now);
  }
}

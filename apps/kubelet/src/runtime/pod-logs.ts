import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Logger } from '../logger.ts';
import type { ObservedContainer } from '../pod/state/observed-pod.ts';
import type { PodIdentity } from './container-runtime.ts';

export type LoggedContainer = Pick<ObservedContainer, 'id' | 'name' | 'attempt' | 'logPath'>;

/**
 * Creates symbolic links to the runtime's log files, with the same paths as in upstream, so that log collectors find
 * them: `/var/log/pods/NAMESPACE_POD_UID/CONTAINER/N.log` and `/var/log/containers/POD_NAMESPACE_CONTAINER-ID.log`.
 *
 * All file operations are synchronous, so that a link is never created after its removal.
 */
export class PodLogLinks {
  readonly #podsDir: string;
  readonly #containersDir: string;
  readonly #log: Logger;
  /** Paths of the two links that were created for each container, by container id. */
  readonly #links = new Map<string, readonly [inPods: string, inContainers: string]>();

  /**
   * @param podsDir directory for the links by pod. The links by container are in the directory `containers` next to it.
   */
  constructor(podsDir: string, log: Logger) {
    this.#podsDir = podsDir;
    this.#containersDir = join(dirname(podsDir), 'containers');
    this.#log = log;
  }

  /** Creates the links of a container unless they exist. */
  add(identity: PodIdentity, { id, name: container, attempt, logPath = '' }: LoggedContainer): void {
    const { namespace, name: pod } = identity;
    // The runtime may run in a virtual machine, so that this host has no access to its log files.
    if (logPath === '' || this.#links.has(id) || !existsSync(logPath)) return;
    const podDir = join(podLogFolder(this.#podsDir, identity), container);
    const inPods = join(podDir, `${attempt}.log`);
    const inContainers = join(this.#containersDir, `${pod}_${namespace}_${container}-${id}.log`);
    this.#attempt(() => {
      mkdirSync(podDir, { recursive: true, mode: 0o755 });
      mkdirSync(this.#containersDir, { recursive: true, mode: 0o755 });
      // A CRI runtime writes the log to that path itself.
      if (logPath !== inPods) replaceLink(logPath, inPods);
      replaceLink(inPods, inContainers);
      this.#links.set(id, [inPods, inContainers]);
    });
  }

  /** Removes the links of a container. If it was the last one of its pod, also removes the pod's directories. */
  remove(id: string): void {
    const links = this.#links.get(id);
    if (links === undefined) return;
    this.#links.delete(id);
    const [inPods, inContainers] = links;
    this.#attempt(() => {
      rmSync(inContainers, { force: true });
      rmSync(inPods, { force: true });
      for (const dir of [dirname(inPods), dirname(dirname(inPods))]) removeIfEmpty(dir);
    });
  }

  /**
   * Removes links to log files that no longer exist, because their containers were removed while no kubelet was
   * running.
   */
  removeBroken(): void {
    this.#attempt(() => {
      for (const pod of entriesOf(this.#podsDir)) {
        const podDir = join(this.#podsDir, pod);
        for (const container of entriesOf(podDir)) {
          const dir = join(podDir, container);
          // Only directories with a removed link are deleted, because another kubelet may just have created an empty
          // one.
          if (removeBrokenLinks(dir)) for (const emptied of [dir, podDir]) removeIfEmpty(emptied);
        }
      }
      if (existsSync(this.#containersDir)) removeBrokenLinks(this.#containersDir);
    });
  }

  /** Runs a change of the links. An error is only logged, because containers do not need the links. */
  #attempt(change: () => void): void {
    try {
      change();
    } catch (error) {
      this.#log.warn({ err: error }, 'links to container logs not updated');
    }
  }
}

export function podLogFolder(podsDir: string, pod: Omit<PodIdentity, 'graceSeconds'>): string {
  return join(podsDir, `${pod.namespace}_${pod.name}_${pod.uid}`);
}

function replaceLink(target: string, path: string): void {
  rmSync(path, { force: true });
  symlinkSync(target, path);
}

/** Removes the broken links in a directory. Returns whether there were any. */
function removeBrokenLinks(dir: string): boolean {
  const links = readdirSync(dir, { withFileTypes: true }).filter((entry) => entry.isSymbolicLink());
  const broken = links.map(({ name }) => join(dir, name)).filter((path) => !existsSync(path));
  for (const path of broken) rmSync(path, { force: true });
  return broken.length > 0;
}

/** Returns the names of the subdirectories of a directory. */
function entriesOf(dir: string): string[] {
  if (!existsSync(dir)) return [];
  return readdirSync(dir, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
}

export function removeIfEmpty(dir: string): void {
  try {
    rmdirSync(dir);
  } catch (error) {
    if (!['ENOTEMPTY', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

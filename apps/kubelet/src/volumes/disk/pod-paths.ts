import { glob } from 'node:fs/promises';
import { join } from 'node:path';

/** Paths of a pod's files in the kubelet's root directory. The layout is the same as in upstream. */
export class PodPaths {
  readonly root: string;

  constructor(rootDir: string, podUid: string) {
    this.root = join(rootDir, 'pods', podUid);
  }
  volume(kind: string, name: string): string {
    return join(this.root, 'volumes', `kubernetes.io~${kind}`, name);
  }
  get hosts(): string {
    return join(this.root, 'etc-hosts');
  }
  get resolvConf(): string {
    return join(this.root, 'resolv.conf');
  }
  messageFile(container: string, attempt: number): string {
    return join(this.root, 'containers', container, String(attempt));
  }
}

/** The folder with the state of CSI volumes, in the root directory. No driver's name can have an underscore. */
export const csiStateFolder = 'plugins/kubernetes.io/csi/volume_states';

/** Returns the folders of pods that can contain the mount of a CSI volume, relative to the root directory. */
export function findCsiFolders(rootDir: string): Promise<string[]> {
  return Array.fromAsync(glob('pods/*/volumes/kubernetes.io~csi/*', { cwd: rootDir }));
}

import { damagedFileRemedy } from '@wherry/basics';
import { type KubeconfigOptions, type LoadedKubeconfig, loadKubeconfig } from './kubeconfig.ts';

/** Loads a kubeconfig that Wherry may have written for a host. @throws {Error} that names the file and the remedy */
export function loadHostKubeconfig(options: KubeconfigOptions): LoadedKubeconfig['config'] {
  try {
    return loadKubeconfig(options).config;
  } catch (cause) {
    if (!options.path) throw cause;
    // Further lines quote the file, which has a private key.
    const [reason = ''] = (cause as Error).message.split('\n');
    const problem = reason.includes(options.path) ? reason : `${options.path}: ${reason}`;
    throw new Error(`${problem}; ${damagedFileRemedy}`);
  }
}

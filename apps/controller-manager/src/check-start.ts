import { checkElectionTimes, loadKubeconfig, RestClient } from '@wherry/client';
import { type CheckContext, checkFlag, checkListenAddress } from '@wherry/daemon';
import { readServingFiles } from '@wherry/pki/serving';
import { createControllers, selectControllers } from './controllers.ts';
import type { flags as table } from './options.ts';
import { readControllerFiles } from './read-files.ts';

/** Does the steps of the start that can reject a flag or a file. No controller runs. */
export async function checkStart({ flags, log }: CheckContext<typeof table>): Promise<void> {
  await checkFlag('--kubeconfig', flags.kubeconfig, (path) => new RestClient(loadKubeconfig({ path }).config).close());
  selectControllers(createControllers(flags, await readControllerFiles(flags)), flags.controllers);
  if (flags.leaderElect)
    checkElectionTimes(flags.leaderElectLeaseDuration, flags.leaderElectRenewDeadline, flags.leaderElectRetryPeriod);
  if (flags.securePort === 0) return;
  await checkFlag('--bind-address', flags.bindAddress, checkListenAddress);
  await readServingFiles(flags, log);
}

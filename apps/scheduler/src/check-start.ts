import { checkElectionTimes, RestClient } from '@wherry/client';
import { type CheckContext, checkFlag, checkListenAddress } from '@wherry/daemon';
import { readServingFiles } from '@wherry/pki/serving';
import type { SchedulerConfiguration } from './configuration/configuration.ts';
import { defaultConfiguration } from './configuration/read-configuration.ts';
import { createScheduler } from './create-scheduler.ts';
import type { flags as table } from './options.ts';
import { clientConfig } from './run-scheduler.ts';

/** Does the steps of `runScheduler` that can reject a flag or a file. Plugin files are loaded, but get no pod. */
export async function checkStart(context: CheckContext<typeof table>): Promise<void> {
  const { flags, log, metrics } = context;
  // This client sends no request.
  await using client = new RestClient({ servers: [flags.master || 'https://localhost'] });
  await checkFlag('--kubeconfig', flags.kubeconfig, () => new RestClient(clientConfig(flags)).close());
  const configuration = (context.configuration ?? defaultConfiguration) as SchedulerConfiguration;
  const { close } = await createScheduler({
    client,
    configuration,
    metrics,
    log,
    signal: new AbortController().signal,
  });
  await close();
  if (flags.leaderElect)
    checkElectionTimes(flags.leaderElectLeaseDuration, flags.leaderElectRenewDeadline, flags.leaderElectRetryPeriod);
  if (flags.securePort === 0) return;
  await checkFlag('--bind-address', flags.bindAddress, checkListenAddress);
  await readServingFiles(flags, log);
}

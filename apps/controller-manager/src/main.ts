#!/usr/bin/env node
import { followServers, RestClient, slotOfDaemon } from '@wherry/client';
import { loadHostKubeconfig } from '@wherry/client/host-kubeconfig';
import { runDaemon } from '@wherry/daemon';
import { queueMetrics, requestMetrics } from '@wherry/daemon/metrics';
import { checkStart } from './check-start.ts';
import { addControllerChecks } from './controller-checks.ts';
import { selectControllers, createControllers } from './controllers.ts';
import { runAsLeader } from './leader-election.ts';
import { ManifestsController } from './manifests/controller.ts';
import { flags } from './options.ts';
import { readControllerFiles } from './read-files.ts';
import { serveHealthAndMetrics } from './serving.ts';
import { openControllers } from './start.ts';

runDaemon({
  name: 'controller-manager',
  component: 'kube-controller-manager',
  description: 'Runs the controllers, which bring the cluster to the state that its objects describe.',
  flags,
  checkFlags({ manifestsDir, manifestsKubeconfig }) {
    if (manifestsDir && !manifestsKubeconfig) throw new Error('--manifests-dir needs --manifests-kubeconfig');
  },
  checkStart,
  async run(context) {
    const { flags: options, log, signal, metrics } = context;
    const config = loadHostKubeconfig({ path: options.kubeconfig });
    const observe = requestMetrics(metrics);
    await using client = new RestClient({ ...config, userAgent: 'kube-controller-manager' }, { observe });
    void followServers(client, { kubeconfig: options.kubeconfig, serversFile: options.apiserversFile, signal, log });
    const files = await readControllerFiles(options);
    // After another leader or a long pause, this process creates new controllers, because their state may be outdated.
    const wanted = () => selectControllers(createControllers(options, files), options.controllers);
    // Unknown names are reported at the start, and not only by the leader.
    const names = wanted().map(({ name }) => name);
    const observeQueue = addControllerChecks(context.health, names, queueMetrics(metrics));
    await using _server = await serveHealthAndMetrics(context, client);
    const open = (until: AbortSignal) =>
      openControllers({ client, controllers: wanted(), log, observeQueue, metrics }, until);
    const { manifestsDir: folder, manifestsKubeconfig: kubeconfig, manifestsSyncPeriod: syncPeriodMs } = options;
    const election = { isQuiet: true, slot: slotOfDaemon(client, options) };
    const manifests =
      folder && kubeconfig
        ? new ManifestsController({ folder, kubeconfig, client, log, syncPeriodMs, election })
        : undefined;
    await Promise.all([
      options.leaderElect ? runAsLeader(context, client, open) : open(signal)(signal),
      manifests?.run(signal),
    ]);
  },
});

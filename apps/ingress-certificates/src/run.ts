import { hostname } from 'node:os';
import { ingressCertificates } from '@wherry/api/ingress-certificates';
import { inClusterConfig, LeaderElector, loadKubeconfig, RestClient } from '@wherry/client';
import { listenHost, serveHealth, type DaemonContext } from '@wherry/daemon';
import { runController } from './controller.ts';
import type { certificateFlags } from './flags.ts';
import { routeChallenges } from './order/challenge-route.ts';
import { orderWithTraefik, type PlaceOrder } from './order/traefik-client.ts';

const { namespace, name } = ingressCertificates;
/** Traefik serves the certificates without this program, so a slow takeover does no harm. */
const electionTimes = { leaseDurationMs: 60_000, renewDeadlineMs: 45_000, retryPeriodMs: 15_000 };

export async function runIngressCertificates(context: DaemonContext<typeof certificateFlags>): Promise<void> {
  const { flags, log, signal, health, metrics } = context;
  const config =
    (flags.kubeconfig === undefined ? inClusterConfig() : undefined) ??
    loadKubeconfig({ path: flags.kubeconfig }).config;
  await using client = new RestClient({ ...config, userAgent: `${name}/${context.version.gitVersion}` });
  await using server = await serveHealth({ host: listenHost('0.0.0.0'), port: flags.port, health, metrics });
  log.info({ port: server.port }, 'serving health checks');

  const listener = { address: flags.advertiseAddress, port: flags.challengePort };
  const placeOrder: PlaceOrder = async (order, stop) => {
    if (order.dns === undefined) await routeChallenges(client, { host: order.name, ...listener }, stop);
    return orderWithTraefik({ program: flags.traefik, ...listener }, order, stop);
  };
  // The pod of a lost node may still run beside its replacement.
  const elector = new LeaderElector({
    client,
    lease: { namespace, name },
    identity: `${hostname()}_${process.pid}`,
    ...electionTimes,
    onStartedLeading: (stop) => runController({ client, log, placeOrder }, stop),
    onStoppedLeading: (lost) => {
      if (lost) log.warn('leadership was lost');
    },
    onError: (error) => log.warn({ err: error }, 'the lease could not be renewed'),
  });
  health.addCheck('leaderElection', () => elector.checkHealth());
  while (!signal.aborted) await elector.run(signal);
}

import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { inClusterConfig, loadKubeconfig, RestClient, type ClientConfig } from '@wherry/client';
import { listenHost, type DaemonContext } from '@wherry/daemon';
import type { dashboardFlags } from './flags.ts';
import { openPage } from './page/open-page.ts';
import { AddressToken } from './server/address-token.ts';
import { LoginSessions } from './server/login-sessions.ts';
import { serveDashboard } from './server/serve-dashboard.ts';

type Context = DaemonContext<typeof dashboardFlags>;

/**
 * Serves the page until the signal aborts, and prints its address to standard output. An address with a token works
 * only once, so the next one is printed after each use.
 */
export async function runDashboard({ flags, log, signal }: Context): Promise<void> {
  const stop = new AbortController();
  signal.addEventListener('abort', () => stop.abort());
  const { config, namespace: ofContext, context } = await readConnection(flags, () => stop.abort());
  const namespace = flags.namespace ?? ofContext;
  const clusterName = flags.clusterName ?? context;
  await using client = new RestClient({ ...config, userAgent: 'wherry-dashboard' });
  const access: LoginSessions | AddressToken = flags.login
    ? new LoginSessions(client)
    : new AddressToken(() => printAddress());
  const page = await openPage();
  const host = listenHost(flags.bindAddress);
  const port = flags.port;
  await using server = await serveDashboard({ host, port, access, client, page, namespace, clusterName });
  log.info({ url: server.url }, 'serving');
  const printAddress = (): void =>
    void process.stdout.write(`${access.kind === 'address' ? access.address(server.url) : server.url}\n`);
  printAddress();
  if (!stop.signal.aborted) await once(stop.signal, 'abort');
  // Without its parent, this process has no reason to continue.
  if (!signal.aborted) process.exit(0);
}

/** @param onClose called when the process that provided the connection has ended */
async function readConnection(
  flags: Context['flags'],
  onClose: () => void,
): Promise<{ config: ClientConfig; namespace?: string; context?: string }> {
  if (flags.connectionFromStdin) {
    const lines = createInterface({ input: process.stdin });
    lines.once('close', onClose);
    const [line] = (await once(lines, 'line')) as [string];
    return { config: JSON.parse(line) as ClientConfig };
  }
  const { kubeconfig: path, context } = flags;
  if (!flags.login) return loadKubeconfig({ path, context });
  const config = (path === undefined && inClusterConfig()) || loadKubeconfig({ path, context }).config;
  // Requests of users who log in must have no other credentials than theirs.
  const { servers, ca, tlsServerName, proxyUrl } = config;
  return { config: { servers, ca, tlsServerName, proxyUrl } };
}

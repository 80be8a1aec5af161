import { join } from 'node:path';
import { RestClient } from '@wherry/client';
import { ensureEtcdPki } from '@wherry/pki';
import { test } from 'vitest';
import { ApiserverProcess, startServer } from '../../harness/control-plane/apiserver-process.ts';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';
import { wherryDaemon } from '../../harness/daemon.ts';
import { freePort } from '../../harness/free-port.ts';
import { eventually } from '../../harness/wait.ts';
import { createOwnersOfNewKinds, expectOwnersKept } from '../../harness/control-plane/new-kinds.ts';
import { describeReleased, ReleasedFiles } from './released-files.ts';

const timeoutMs = 300_000;
/** The last version whose garbage collector takes every 404 for a deleted owner. */
const affectedCommit = 'f5e77c22';

describeReleased('the garbage collector of a released version', defineTests, [affectedCommit]);

function defineTests(commit: string): void {
  test('keeps the dependents of new kinds after a failover to an old apiserver', { timeout: timeoutMs }, async () => {
    using released = ReleasedFiles.sources(commit);
    await using oldServer = await ApiserverProcess.prepare();
    await using daemons = new AsyncDisposableStack();
    const { folder, identity } = oldServer;
    const store = await sharedStoreFlags(join(folder, 'pki'));
    await oldServer.start({}, store.server, released.folder);

    async function startNewServer() {
      const port = await freePort();
      const flags = [...oldServer.sharedFlags(port), ...store.client];
      const daemon = wherryDaemon(join(folder, `apiserver-${port}.log`), ['apiserver', ...flags]);
      daemons.defer(() => daemon.kill());
      await startServer(daemon, { ...identity, port });
      return { daemon, url: urlOf(port) };
    }

    const first = await startNewServer();
    const servers = [first.url, urlOf(identity.port)];
    const kubeconfig = await writeKubeconfig(join(folder, 'kubeconfig'), { ...identity, servers });
    // A single worker processes the objects in the order of their creation.
    const flags = [`--kubeconfig=${kubeconfig}`, '--concurrent-gc-syncs=1', '--leader-elect=false', '--secure-port=0'];
    const manager = wherryDaemon(join(folder, 'manager.log'), ['controller-manager', ...flags], released.folder);
    daemons.defer(() => manager.kill());
    manager.start();
    await eventually('the controllers have started', () => manager.log().includes('controllers started'), timeoutMs);

    await first.daemon.kill();
    // The controller-manager does not know this apiserver, so it stays with the old one.
    const second = await startNewServer();
    await using client = new RestClient({ ...identity, servers: [second.url] });
    await expectOwnersKept(client, await createOwnersOfNewKinds(client));
  });
}

/** Returns the flags with which one apiserver serves its store, and those with which others use that store. */
async function sharedStoreFlags(dir: string): Promise<{ server: string[]; client: string[] }> {
  await ensureEtcdPki({ dir, commonName: 'store', dnsNames: [], ipAddresses: ['127.0.0.1'], now: new Date() });
  const url = urlOf(await freePort());
  const file = (name: string): string => join(dir, 'etcd', name);
  return {
    server: [
      `--etcd-listen-client-urls=${url}`,
      `--etcd-server-cert-file=${file('server.crt')}`,
      `--etcd-server-key-file=${file('server.key')}`,
      `--etcd-server-trusted-ca-file=${file('ca.crt')}`,
    ],
    client: [
      `--etcd-servers=${url}`,
      `--etcd-certfile=${file('healthcheck-client.crt')}`,
      `--etcd-keyfile=${file('healthcheck-client.key')}`,
      `--etcd-cafile=${file('ca.crt')}`,
    ],
  };
}

function urlOf(port: number): string {
  return `https://127.0.0.1:${port}`;
}

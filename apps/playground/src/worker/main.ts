import '../node/globals.ts';
import { basename } from 'node:path';
import { RestClient } from '@wherry/client';
import type { Cluster } from '@wherry/standalone/for-playground';
import { expose } from 'comlink';
import type { WorkerApi } from './messages.ts';
import { writeFileSync } from '../node/fs.ts';
import { enterNamespace, leaveNamespace } from './context-namespace.ts';
import { DashboardRelay } from './dashboard-relay.ts';
import { startTabCluster } from './tab-cluster.ts';
import { Terminal } from './terminal/terminal.ts';

let cluster: Cluster;
let relay: DashboardRelay;
let terminal: Terminal;

// The page shows the errors of its worker, but would not learn of these.
Object.assign(globalThis, {
  onunhandledrejection({ reason }: { reason: unknown }) {
    throw reason;
  },
});

expose({
  async start(database, page) {
    cluster = await startTabCluster(database, page);
    relay = new DashboardRelay(cluster.config);
    terminal = new Terminal(cluster.clock, page);
  },
  async setRunning(part, isRunning) {
    const { switchParts } = await import('@wherry/api-commands/switch-parts');
    // Another name would be one more client in the live picture.
    await using client = new RestClient({ ...cluster.config, userAgent: 'wherry-dashboard' });
    await switchParts(client, isRunning ? 'start' : 'stop', [part]);
  },
  advanceClock: (durationMs) => cluster.clock.advance(durationMs),
  type: (keys) => terminal.type(keys),
  resize: (columns, rows) => terminal.resize(columns, rows),
  addFile: (name, content) => writeFileSync(basename(name), content),
  enterNamespace,
  leaveNamespace,
  request: (...args) => relay.request(...args),
  openSocket: (...args) => relay.open(...args),
  readSocket: (id) => relay.read(id),
  writeSocket: (id, data) => relay.write(id, data),
  closeSocket: (id) => relay.close(id),
  readSource: () => relay.readSource(cluster.clock.now().getTime()),
  async rehearse(request) {
    const { rehearse } = await import('@wherry/rehearse');
    return (await rehearse(request, {})).report;
  },
} satisfies WorkerApi);

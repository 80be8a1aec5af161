import type { Host } from '@wherry/dashboard/page/client/host.ts';
import { aheadMs, cluster } from './cluster.ts';
import { onView } from './layout.ts';
import { setNamespace } from './lesson-namespace.ts';
import { rehearse } from './rehearse.ts';
import { storage } from './storage.ts';
import { runInTerminal } from './terminal-pane.ts';
import { connectTo } from './worker-connection.ts';

/** Lets the dashboard use the worker and the static files in place of its server. */
export const dashboardHost: Host = {
  ...connectTo(cluster),
  nowMs: () => Date.now() + aheadMs.get(),
  urlOfFile: (path) => (path.startsWith('/sources/') ? `.${path}.txt` : `.${path}`),
  storage,
  rehearse,
  onView,
  terminal: { run: (command) => void runInTerminal(command), setNamespace },
  window,
  linkPrefix: `${location.pathname}#`,
};

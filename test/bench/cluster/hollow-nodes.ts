import { loadKubeconfig, RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { SimulatedNodes } from '../../../apps/standalone/src/nodes/simulated-nodes.ts';

/**
 * `hollow-nodes.ts KUBECONFIG COUNT` runs simulated nodes in a separate process, with the usual heartbeats of a
 * kubelet.
 */
const [path, count] = process.argv.slice(2) as [string, string];
const client = new RestClient({ ...loadKubeconfig({ path }).config, userAgent: 'hollow-nodes' });
const nodes = new SimulatedNodes(
  client,
  {
    behaviour: undefined,
    firstBackOffMs: 10_000,
    heartbeatMs: 10_000,
    leaseDurationSeconds: 40,
  },
  createLogger('hollow-nodes'),
);
const stop = new AbortController();
process.on('SIGTERM', () => stop.abort());
const running = nodes.run(stop.signal);
await nodes.add(Array.from({ length: Number(count) }, (_, index) => `node-${index}`));
process.send?.('ready');
await running;
process.exit(0);

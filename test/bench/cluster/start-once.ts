import process from 'node:process';
import type * as Api from '@wherry/api';
import type * as Standalone from '@wherry/standalone';

/** Starts one cluster from the given modules, and prints the times in ms since the start of the import. */
export interface Start {
  created: number;
  available: number;
}

const replicas = 3;
const namespace = 'default';
const [main = '', api = ''] = process.argv.slice(2);
const startMs = performance.now();
const { startCluster } = (await import(main)) as typeof Standalone;
const { configMaps, deployments } = (await import(api)) as typeof Api;
const cluster = await startCluster({ nodes: 3 });
await cluster.client.resource(configMaps).create({ metadata: { name: 'first', namespace } });
const created = performance.now() - startMs;
const labels = { app: 'web' };
await cluster.client.resource(deployments).create({
  metadata: { name: 'web', namespace },
  spec: {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { name: '', labels }, spec: { containers: [{ name: 'c', image: 'app:1' }] } },
  },
});
await cluster.waitFor(
  deployments,
  { name: 'web', namespace },
  (found) => found?.status?.availableReplicas === replicas,
);
const available = performance.now() - startMs;
process.stdout.write(JSON.stringify({ created, available } satisfies Start));
await cluster.stop();

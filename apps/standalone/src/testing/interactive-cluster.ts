import { events } from '@wherry/api';
import { startClusterWith, type Cluster } from '../cluster/start-cluster.ts';
import { Interactive } from '../interactive/interactive.ts';

/** Starts the cluster of the playground, with two nodes, and with its ingress controller on a free port. */
export function startInteractive(path?: string): Promise<Cluster> {
  const interactive = new Interactive({ ingressPorts: [0], keepsStoppedParts: true });
  const store = path === undefined ? 'memory' : { path };
  return startClusterWith({ realistic: true, programs: true, lifelike: true, nodes: 2, store }, { interactive });
}

/** Returns the warnings about the object with a name, as lines of `REASON: MESSAGE`. */
export async function warningsAbout({ client }: Cluster, name: string): Promise<string> {
  const { items } = await client.resource(events).list({ fieldSelector: `type=Warning,involvedObject.name=${name}` });
  return items.map(({ reason, message }) => `${reason}: ${message}`).join('\n');
}

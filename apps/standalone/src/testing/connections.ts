import { pods } from '@wherry/api';
import { LineSplitter } from '@wherry/client';
import type { TraceConnection, TraceMessage } from '@wherry/client/trace';
import { onTestFinished } from 'vitest';
import type { Cluster } from '../cluster/start-cluster.ts';

/** Returns a list that receives the traced connections of a cluster until the test ends. */
export async function recordConnections({ client }: Cluster): Promise<TraceConnection[]> {
  const { body } = await client.stream({ method: 'GET', path: '/debug/wherry/trace', query: { connections: 'true' } });
  const connections: TraceConnection[] = [];
  const lines = new LineSplitter(1 << 20);
  body.on('data', (chunk: Buffer) => {
    const messages = lines.push(chunk).map((line) => JSON.parse(line.toString()) as TraceMessage);
    connections.push(...messages.filter((message) => message.type === 'CONNECTION'));
  });
  // The cluster may stop before the stream is closed.
  body.on('error', () => body.destroy());
  onTestFinished(() => void body.destroy());
  return connections;
}

/** Creates a ready pod with the label `app`, and a Service of the same name whose port 80 is called `http`. */
export async function addServer(cluster: Cluster, name: string, container: object = { image: 'nginx' }): Promise<void> {
  const metadata = { name, labels: { app: name } };
  const ports = [{ name: 'http', port: 80 }];
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'app', ...container }] } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports } },
  ]);
  await cluster.clock.advance('5s');
}

/** Runs a script in a new pod with the label `app: client`. @returns its log */
export async function runClient(cluster: Cluster, script: string): Promise<string> {
  const { metadata } = await cluster.client.resource(pods).create({
    metadata: { generateName: 'client-', namespace: 'default', labels: { app: 'client' } },
    spec: { restartPolicy: 'Never', containers: [{ name: 'app', image: 'nginx', command: ['sh', '-c', script] }] },
  });
  await cluster.clock.advance('20s');
  return cluster.client.request({ method: 'GET', path: `/api/v1/namespaces/default/pods/${metadata.name}/log` });
}

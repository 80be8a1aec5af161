import { once } from 'node:events';
import { createServer } from 'node:http';
import { isNodeReady, nodes } from '@wherry/api';
import { retry } from '@wherry/basics';
import { deployFilePath } from '@wherry/bundle/program-path';
import { loadKubeconfig, RestClient } from '@wherry/client';
import {
  keepAddOnsCurrent,
  ensureBootstrapObjects,
  clusterPaths,
  defaultClusterConfiguration,
  runWherry,
} from '@wherry/wherry/for-compose';
import { passesHealthCheck } from './load-balancer.ts';

const demoPort = 8080;
const readyTimeoutMs = 900_000;
const requestTimeoutMs = 2_000;
const pollMs = 500;

/**
 * Sets up the cluster of docker-compose.yml after its apiservers have started, like `wherry init`: bootstrap objects,
 * cluster DNS, storage class. Then it deploys the demo, and serves the demo's answer on port 8080 as a health check.
 * @param api URL of the apiservers
 * @param url URL of the demo
 * @param nodeNames nodes that must be ready first, so that the pods are spread over all of them
 */
export async function runDemo(
  api: string,
  url: string,
  nodeNames: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const path = process.env['KUBECONFIG'] ?? '';
  const run = async (line: string): Promise<void> => {
    await runWherry({ ...clusterPaths(), adminKubeconfig: path }, line.split(' '));
    process.stdout.write(`wherry ${line}\n`);
  };
  const { host, hostname, port } = new URL(api);
  await eventually(() => requireReady(passesHealthCheck({ host: hostname, port: Number(port) }, '/readyz')), signal);
  const { config } = loadKubeconfig({ path });
  let hasDns = false;
  {
    await using client = new RestClient(config);
    const caPem = String(config.ca);
    const configuration = { ...defaultClusterConfiguration(), controlPlaneEndpoint: host };
    await eventually(() => ensureBootstrapObjects(client, { clusterInfoServers: [api], caPem, configuration }), signal);
    await eventually(() => areReady(client, nodeNames), signal);
    hasDns = await eventually(() => ensureAddOns(client), signal);
  }
  await eventually(() => run(`apply -f ${deployFilePath('demo/demo.yaml')}`), signal);
  if (hasDns) {
    await eventually(() => run('rollout status deployment/cluster-dns -n kube-system --timeout=170s'), signal);
  }
  await eventually(() => run('rollout status deployment/demo --timeout=170s'), signal);
  process.stdout.write(await eventually(() => fetchText(url), signal));
  const server = createServer((_, response) => {
    fetchText(url).then(
      (answer) => response.end(answer),
      (error: unknown) => response.writeHead(503).end(String(error)),
    );
  });
  server.listen(demoPort);
  if (!signal.aborted) await once(signal, 'abort');
  server.close();
  server.closeAllConnections();
}

async function requireReady(question: Promise<boolean>): Promise<void> {
  if (!(await question)) throw new Error('no apiserver is ready');
}

/** Installs or updates the enabled add-ons. Returns whether the DNS server, which users can disable, is one of them. */
async function ensureAddOns(client: RestClient): Promise<boolean> {
  const dns = (await keepAddOnsCurrent(client)).find(({ name }) => name === 'dns');
  if (dns?.state === 'failed') throw new Error(`the DNS server is not installed: ${dns.messages.join('; ')}`);
  return dns?.state === 'updated';
}

async function areReady(client: RestClient, names: readonly string[]): Promise<void> {
  const { items } = await client.resource(nodes).list();
  const missing = names.filter((name) => !items.some((node) => node.metadata.name === name && isNodeReady(node)));
  if (missing.length > 0) throw new Error(`not ready: ${missing.join(', ')}`);
}

async function fetchText(url: string): Promise<string> {
  const response = await fetch(url, { signal: AbortSignal.timeout(requestTimeoutMs) });
  if (!response.ok) throw new Error(`${url} answers ${response.status}`);
  return response.text();
}

function eventually<T>(attempt: () => Promise<T>, signal: AbortSignal): Promise<T> {
  return retry(attempt, { timeoutMs: readyTimeoutMs, intervalMs: pollMs, signal });
}

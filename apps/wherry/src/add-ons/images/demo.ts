import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { joinHostPort, retry } from '@wherry/basics';
import { deployFilePath } from '@wherry/bundle/program-path';
import type { ClusterPaths } from '../../host/paths.ts';
import { runWherry } from '../../host/processes/processes.ts';
import type { HostRuntime } from '../../runtimes/host-runtime.ts';
import { ensureNodeImage } from './node-image.ts';

export const demoImage = 'wherry/demo:1';
const server = deployFilePath('demo/server.mjs');
/** Programs in the demo image for users who open a shell in a container. */
const programs = ['sh', 'cat', 'echo', 'env', 'hostname', 'id', 'ls', 'ps', 'sleep'];
const curlTimeoutMs = 30_000;

/** Builds the demo image from programs of this host. The runtime must have the base image. */
export async function buildDemoImage(runtime: HostRuntime): Promise<string> {
  const content = createHash('sha256').update(readFileSync(server)).update(process.version).digest('hex').slice(0, 16);
  return ensureNodeImage(runtime, {
    name: demoImage,
    content,
    script: { source: server, target: '/srv/server.mjs' },
    programs,
    workingDir: '/srv',
    hasBase: true,
  });
}

/** Deploys the demo, and waits until its pods are ready. */
export async function deployDemo(paths: ClusterPaths): Promise<string> {
  await runWherry(paths, ['apply', '-f', deployFilePath('demo/demo.yaml')]);
  await runWherry(paths, ['rollout', 'status', 'deployment/demo', '--timeout=120s']);
  return '3 replicas';
}

/** Requests the demo through its cluster IP and its NodePort. */
export async function curlDemo(
  paths: ClusterPaths,
  nodeIp: string,
): Promise<{ clusterUrl: string; nodeUrl: string; answer: string }> {
  const [clusterIp, nodePort] = await Promise.all([
    runWherry(paths, ['get', 'service', 'demo', '-o', 'jsonpath={.spec.clusterIP}']),
    runWherry(paths, ['get', 'service', 'demo-nodeport', '-o', 'jsonpath={.spec.ports[0].nodePort}']),
  ]);
  const clusterUrl = new URL(`http://${joinHostPort(clusterIp, 80)}`).origin;
  const nodeUrl = `http://${joinHostPort(nodeIp, nodePort)}`;
  const answer = await curl(clusterUrl);
  await curl(nodeUrl);
  return { clusterUrl, nodeUrl, answer };
}

/** Requests a URL until it responds. kube-proxy updates its rules shortly after the pods are ready. */
async function curl(url: string): Promise<string> {
  const request = async (): Promise<string> => (await fetch(url, { signal: AbortSignal.timeout(2_000) })).text();
  try {
    return (await retry(request, { timeoutMs: curlTimeoutMs, intervalMs: 100 })).trim();
  } catch (error) {
    throw new Error(`the demo does not answer on ${url}`, { cause: error });
  }
}

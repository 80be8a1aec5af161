import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { deployments, pods, type PodSpec, services } from '@wherry/api';
import { joinHostPort, retry } from '@wherry/basics';
import { deployFilePath } from '@wherry/bundle/program-path';
import type { RestClient } from '@wherry/client';
import type { ClusterPaths } from '../../host/paths.ts';
import { runWherry } from '../../host/processes/processes.ts';
import type { HostRuntime } from '../../runtimes/host-runtime.ts';
import { waitForWorkloads } from '../workload-status.ts';
import { demoImage } from './image-record.ts';
import { ensureNodeImage, type NodejsSource } from './node-image.ts';

const server = deployFilePath('demo/server.mjs');
/** Programs in the demo image for users who open a shell in a container. */
const programs = ['sh', 'cat', 'echo', 'env', 'hostname', 'id', 'ls', 'ps', 'sleep'];
const namespace = 'default';
const startTimeoutMs = 120_000;
const curlTimeoutMs = 30_000;

/** Builds the demo image from programs of this host. By default, it also works with `docker run` and on other hosts. */
export async function buildDemoImage(runtime: HostRuntime, nodejs: NodejsSource = 'included'): Promise<string> {
  const hash = createHash('sha256').update(nodejs).update(readFileSync(server)).update(process.version);
  const content = hash.digest('hex').slice(0, 16);
  const script = { source: server, target: '/srv/server.mjs' };
  return ensureNodeImage(runtime, { name: demoImage, content, script, programs, workingDir: '/srv' }, nodejs);
}

/** Whether a pod or a Deployment has the image of the demo, which is in no registry and in no backup. */
export async function isDemoImageUsed(client: RestClient): Promise<boolean> {
  const usesImage = ({ containers }: PodSpec): boolean => containers.some(({ image }) => image === demoImage);
  if ((await client.resource(deployments).list()).items.some(({ spec }) => usesImage(spec.template.spec))) return true;
  return (await client.resource(pods).list()).items.some(({ spec }) => usesImage(spec));
}

/** Deploys the demo, and waits until its pods are ready. */
export async function deployDemo(paths: ClusterPaths, client: RestClient): Promise<string> {
  // The demo is applied as a user would do it, so that the user can apply a changed copy without conflicts.
  await runWherry(paths, ['apply', '-f', deployFilePath('demo/demo.yaml')]);
  await waitForWorkloads(client, [{ kind: 'Deployment', metadata: { name: 'demo', namespace } }], {
    timeoutMs: startTimeoutMs,
  });
  return '3 replicas';
}

/** Requests the demo through its cluster IP and its NodePort. */
export async function curlDemo(
  client: RestClient,
  nodeIp: string,
): Promise<{ clusterUrl: string; nodeUrl: string; answer: string }> {
  const specOf = async (name: string) => (await client.resource(services).get(name, { namespace })).spec;
  const [{ clusterIP = '' }, { ports = [] }] = await Promise.all([specOf('demo'), specOf('demo-nodeport')]);
  const clusterUrl = new URL(`http://${joinHostPort(clusterIP, 80)}`).origin;
  const nodeUrl = `http://${joinHostPort(nodeIp, ports[0]?.nodePort ?? 0)}`;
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

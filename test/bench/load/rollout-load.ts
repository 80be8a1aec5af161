import { BenchClient, benchPod, each } from '../../harness/control-plane/bench-client.ts';
import type { Result, Setup } from './compare-rates.ts';

const parallel = 16;
const pods = 320;
const namespace = '/api/v1/namespaces/default';
const patch = { 'content-type': 'application/strategic-merge-patch+json' };

interface Request {
  readonly method: string;
  readonly path: string;
  readonly body: string;
  readonly headers?: Record<string, string>;
}

/** Sends the requests of a rollout: those with which a cluster creates the pods of a Deployment. */
export async function rollOut({ server: { identity }, token }: Setup): Promise<Result> {
  using client = new BenchClient(identity, parallel, token);
  const run = Date.now();
  const started = performance.now();
  let requests = 0;
  await each(pods, parallel, async (pod) => {
    for (const { method, path, ...more } of requestsForPod(run, pod)) {
      await client.ask(method, path, more);
      requests++;
    }
  });
  return { requests, seconds: (performance.now() - started) / 1_000 };
}

/**
 * The requests for one pod, as the audit log of a cluster has them: the controller creates it, the scheduler binds it,
 * and the kubelet requests its token and reports its state twice. Events are not in the log, but are requests too.
 */
function requestsForPod(run: number, index: number): Request[] {
  const pod = JSON.parse(benchPod(index)) as { metadata: { name: string } };
  const name = `rollout-${run}-${index}`;
  pod.metadata.name = name;
  const path = `${namespace}/pods/${name}`;
  const post = (where: string, body: object): Request => ({ method: 'POST', path: where, body: JSON.stringify(body) });
  const event = (reason: string): Request =>
    post(`${namespace}/events`, {
      metadata: { name: `${name}.${reason.toLowerCase()}` },
      involvedObject: { kind: 'Pod', namespace: 'default', name },
      reason,
      type: 'Normal',
      message: `${reason} the pod ${name}`,
    });
  const report = (phase: string): Request => ({
    method: 'PATCH',
    path: `${path}/status`,
    headers: patch,
    body: JSON.stringify({ status: { phase, hostIP: '192.0.2.1' } }),
  });
  return [
    post(`${namespace}/pods`, pod),
    post(`${path}/binding`, { metadata: { name }, target: { kind: 'Node', name: 'node-1' } }),
    event('Scheduled'),
    post(`${namespace}/serviceaccounts/default/token`, { spec: { expirationSeconds: 3_600 } }),
    report('Pending'),
    event('Created'),
    event('Started'),
    report('Running'),
  ];
}

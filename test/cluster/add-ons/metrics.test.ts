import { beforeAll, expect, test } from 'vitest';
import { enterNamespace, get } from '../../harness/hosts/one-host.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const name = 'busy';
/** Uses a tenth of a core until it receives SIGUSR2. */
const busyScript = `
const timer = setInterval(() => { for (const end = performance.now() + 10; performance.now() < end; ); }, 100);
process.on('SIGUSR2', () => clearInterval(timer));
setInterval(() => undefined, 1e6);`;

beforeAll(() => enterNamespace('metrics'));

test('top shows nodes and pods', async () => {
  for (const program of [kubectl, wherry]) {
    const nodes = await eventually('top nodes', () => ok(program, ['top', 'nodes', '--no-headers']));
    expect(nodes).toMatch(/^\S+ +\d+m +\d+% +\d+Mi +\d+%/);
    const pods = await eventually('top pods', () => ok(program, ['top', 'pods', '-n', 'kube-system']));
    expect(pods).toMatch(/^cluster-dns-\S+ +\d+m +\d+Mi/m);
  }
});

interface Deployment {
  spec: { replicas: number };
}

async function waitForReplicas(replicas: number): Promise<void> {
  await eventually(
    `${replicas} replicas`,
    async () => (await get<Deployment>('deployment', name)).spec.replicas === replicas,
    150_000,
  );
}

test('an autoscaler adds a replica to a busy Deployment, and removes it when the load ends', {
  timeout: 400_000,
}, async () => {
  const labels = { app: name };
  const container = {
    name: name,
    image: 'wherry/demo:1',
    imagePullPolicy: 'Never',
    command: ['node', '-e', busyScript],
    resources: { requests: { cpu: '40m' } },
  };
  const deployment = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: name },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } },
    },
  };
  const target = { type: 'Utilization', averageUtilization: 50 };
  const autoscaler = {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: name },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: name },
      maxReplicas: 2,
      metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }],
      // By default, the autoscaler waits five minutes before it removes replicas.
      behavior: { scaleDown: { stabilizationWindowSeconds: 0 } },
    },
  };
  await ok(kubectl, ['apply', '-f', '-'], {
    input: [deployment, autoscaler].map((one) => JSON.stringify(one)).join('\n---\n'),
  });
  await waitForReplicas(2);
  await ok(kubectl, ['rollout', 'status', `deployment/${name}`, '--timeout=60s']);
  const pods = await ok(kubectl, ['get', 'pods', '-l', `app=${name}`, '-o', 'name']);
  for (const pod of pods.trim().split('\n'))
    await ok(kubectl, ['exec', pod, '--', 'node', '-e', "process.kill(1, 'SIGUSR2')"]);
  await waitForReplicas(1);
});

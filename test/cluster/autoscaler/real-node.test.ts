import type { ContainerStatus, Pod } from '@wherry/api';
import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { down, get, up } from '../../harness/hosts/one-host.ts';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = ['-n', 'vertical'];
const autoscaler = ['-n', 'kube-system', 'deployment/vertical-pod-autoscaler'];
const timeoutMs = 600_000;

beforeAll(async () => {
  await up();
  await ok(wherry, ['addon', 'enable', 'vertical-autoscaler', '--timeout=0s']);
  // With the default minimums, the containers would get more regardless of their usage.
  const minimums = ['--pod-recommendation-min-cpu-millicores=1', '--pod-recommendation-min-memory-mb=10'];
  const containers = [{ name: 'vertical-pod-autoscaler', args: ['--recommender-interval=3s', ...minimums] }];
  await ok(kubectl, ['patch', ...autoscaler, '-p', JSON.stringify({ spec: { template: { spec: { containers } } } })]);
  await ok(kubectl, ['rollout', 'status', ...autoscaler], { timeoutMs });
  await ok(kubectl, ['create', 'namespace', 'vertical']);
});

afterAll(async () => {
  await down();
});

test('a pod that is killed for memory gets more', async () => {
  await deploy('hungry', {
    command: ['node', '-e', 'globalThis.kept = Buffer.alloc(100 * 2 ** 20, 1); net.createServer().listen(8080)'],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
    resources: { limits: { memory: '64Mi' } },
  });
  const [before] = await podWith('hungry', ({ lastState }) => lastState?.terminated?.reason === 'OOMKilled');
  await autoscale('hungry', { controlledResources: ['memory'] });
  const hasMore = ({ ready, resources }: ContainerStatus): boolean =>
    ready && quantityValue(resources?.limits?.['memory'] ?? '0') > (64 + 100) * 2 ** 20;
  const [after] = await podWith('hungry', hasMore);
  expect(after.metadata.uid).toBe(before.metadata.uid);
});

test('a pod with too little CPU is resized in place, without a restart', async () => {
  // An idle container would get 11m. The limit is five times the request.
  const resources = { requests: { cpu: '15m' }, limits: { cpu: '75m' } };
  await deploy('busy', { command: ['sh', '-c', 'while :; do :; done'], resources });
  const [, before] = await podWith('busy', ({ ready }) => ready);
  await autoscale('busy', { controlledResources: ['cpu'], maxAllowed: { cpu: '20m' } });
  const cpuOf = (quantities?: Record<string, string>): number => quantityMilliValue(quantities?.['cpu'] ?? '0');
  const [, after] = await podWith(
    'busy',
    ({ resources: now }) => cpuOf(now?.requests) === 20 && cpuOf(now?.limits) === 100,
  );
  expect(after).toMatchObject({ containerID: before.containerID, restartCount: 0 });
});

test('pods are created while the autoscaler is down, and get the recommendation when it is back', async () => {
  await deploy('idle', { resources: { requests: { cpu: '15m' } } });
  await autoscale('idle', { minAllowed: { cpu: '30m' }, maxAllowed: { cpu: '30m' } }, 'Initial');
  const cpuOfNewPod = async (): Promise<string | undefined> => {
    await ok(kubectl, [...namespace, 'delete', 'pods', '-l', 'app=idle']);
    return (await podWith('idle', () => true))[0].spec.containers[0]?.resources?.requests?.['cpu'];
  };
  // The apiserver ignores a webhook that is slow, so a single pod proves nothing.
  const untilRecommended = () =>
    eventually('a new pod has 30m', async () => (await cpuOfNewPod()) === '30m', timeoutMs);
  const isRecommended = async () => (await ok(kubectl, [...namespace, 'get', 'vpa', 'idle'])).includes(' 30m ');
  await eventually('there is a recommendation', isRecommended, timeoutMs);
  await untilRecommended();

  await ok(kubectl, ['scale', ...autoscaler, '--replicas=0']);
  const ownPods = ['pods', '-n', 'kube-system', '-l', 'k8s-app=vertical-pod-autoscaler'];
  await eventually(
    'its pod is gone',
    async () => (await get<{ items: Pod[] }>(...ownPods)).items.length === 0,
    timeoutMs,
  );
  expect(await cpuOfNewPod()).toBe('15m');

  await ok(kubectl, ['scale', ...autoscaler, '--replicas=1']);
  await ok(kubectl, ['rollout', 'status', ...autoscaler], { timeoutMs });
  await untilRecommended();
});

async function deploy(name: string, container: object): Promise<void> {
  const labels = { app: name };
  const containers = [{ name: 'app', image: 'wherry/demo:1', imagePullPolicy: 'Never', ...container }];
  const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers } };
  await apply('apps/v1', 'Deployment', name, { selector: { matchLabels: labels }, template });
}

async function autoscale(name: string, policy: object, updateMode = 'InPlaceOrRecreate'): Promise<void> {
  await apply('autoscaling.k8s.io/v1', 'VerticalPodAutoscaler', name, {
    targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
    updatePolicy: { updateMode },
    resourcePolicy: { containerPolicies: [{ containerName: 'app', ...policy }] },
  });
}

async function apply(apiVersion: string, kind: string, name: string, spec: object): Promise<void> {
  const input = JSON.stringify({ apiVersion, kind, metadata: { name }, spec });
  await ok(kubectl, [...namespace, 'apply', '-f', '-'], { input });
}

/** Waits until the container of a workload's pod meets a condition. */
function podWith(name: string, condition: (container: ContainerStatus) => boolean): Promise<[Pod, ContainerStatus]> {
  const probe = async (): Promise<[Pod, ContainerStatus]> => {
    const [pod] = (await get<{ items: Pod[] }>('pods', ...namespace, '-l', `app=${name}`)).items;
    const container = pod?.status?.containerStatuses?.[0];
    if (pod === undefined || container === undefined || !condition(container)) throw new Error(JSON.stringify(pod));
    return [pod, container];
  };
  return eventually(`the pod of ${name}`, probe, timeoutMs);
}

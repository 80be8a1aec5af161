import { describe, expect, test } from 'vitest';
import type { ObjectMeta } from '@wherry/apimachinery';
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerSpec,
  MetricSpec,
  Pod,
  PodSpec,
  Scale,
} from '@wherry/api';
import { formatTime } from '@wherry/client';
import { golden } from '../testing/print-plan.ts';
import type { Plan } from '../runner/plan.ts';
import { horizontalPodAutoscalerController } from './controller.ts';
import type { ScalingHistory } from './history.ts';
import type { MetricResult } from './metric-result.ts';
import { reconcileAutoscaler, type AutoscalerOptions } from './reconcile.ts';
import { ambiguousSelector, parseTargetSelector, type TargetSelectorError } from './selectors.ts';
import type { AutoscalerView } from './view.ts';

const now = Date.parse('2026-01-01T12:00:00Z');
const secondsAgo = (seconds: number): number => now - seconds * 1000;
const options: AutoscalerOptions = {
  syncPeriodMs: 15_000,
  tolerance: 0.1,
  downscaleStabilizationMs: 300_000,
  periods: { cpuInitializationMs: 300_000, initialReadinessMs: 30_000 },
};

interface PodFacts {
  readonly phase?: string;
  readonly ready?: boolean;
  /** Seconds since the start of the pod, and since the last change of its condition Ready. */
  readonly started?: number;
  readonly changed?: number;
  readonly meta?: Partial<ObjectMeta>;
  readonly spec?: Partial<PodSpec>;
}

function pod(name: string, facts: PodFacts = {}): Pod {
  const { phase = 'Running', ready = true, started = 3600, changed = 3590 } = facts;
  const resources = { requests: { cpu: '100m', memory: '100Mi' } };
  return {
    metadata: { name, namespace: 'ns', ...facts.meta },
    spec: { containers: [{ name: 'app', image: 'i', resources }], ...facts.spec },
    status: {
      phase,
      startTime: formatTime(secondsAgo(started)),
      conditions: [
        { type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: formatTime(secondsAgo(changed)) },
      ],
    },
  };
}
const pods = (count: number, facts?: PodFacts): Pod[] => Array.from({ length: count }, (_, i) => pod(`p${i}`, facts));

/** Usage of the pods p0, p1, ... in thousandths. */
function used(...amounts: number[]): MetricResult {
  const metric = (amount: number) => ({ amount, atMs: secondsAgo(10), windowMs: 30_000 });
  return { pods: new Map(amounts.map((amount, i) => [`p${i}`, metric(amount)])) };
}

const utilization = (averageUtilization: number, name = 'cpu'): MetricSpec => ({
  type: 'Resource',
  resource: { name, target: { type: 'Utilization', averageUtilization } },
});
const queue = { name: 'queue', selector: { matchLabels: { topic: 'mail' } } };
const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', name: 'web' };

interface Given {
  readonly spec?: Partial<HorizontalPodAutoscalerSpec>;
  readonly status?: HorizontalPodAutoscaler['status'];
  readonly replicas?: number;
  readonly pods?: readonly Pod[];
  readonly metrics?: readonly MetricResult[];
  readonly more?: Partial<AutoscalerView>;
  readonly history?: Partial<ScalingHistory>;
}

function planOf({ spec, replicas = 2, metrics = [], history, more, ...given }: Given): Plan<ScalingHistory> {
  const autoscaler: HorizontalPodAutoscaler = {
    metadata: { name: 'web', namespace: 'ns' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 1,
      maxReplicas: 10,
      metrics: [utilization(50)],
      ...spec,
    },
    status: given.status,
  };
  const scale = {
    metadata: { name: 'web', namespace: 'ns' },
    spec: { replicas },
    status: { replicas, selector: 'app=web' },
  };
  const view: AutoscalerView = {
    autoscaler,
    target: { resource: 'deployments.apps', scale },
    usage: { pods: given.pods ?? pods(replicas), metrics },
    history: history && { recommendations: [], changes: [], ...history },
    failure: undefined,
    ...more,
  };
  return reconcileAutoscaler(view, options, now);
}

function goldenFor(name: string, scenarios: Readonly<Record<string, Given>>): Promise<void> {
  return golden(name, Object.fromEntries(Object.entries(scenarios).map(([title, given]) => [title, planOf(given)])));
}

const old = { history: {} };
const failed: MetricResult = {
  error:
    'unable to fetch metrics from resource metrics API: the server could not find the requested resource (get pods.metrics.k8s.io)',
};

test('the plans for each type of metric match the golden file', async () => {
  const container = { name: 'cpu', container: 'app', target: { type: 'Utilization', averageUtilization: 50 } };
  const average = (averageValue: string) => ({ type: 'AverageValue', averageValue });
  await goldenFor('autoscaler-metrics', {
    'cpu above target: more pods': { metrics: [used(90, 90)], ...old },
    'cpu below target: fewer pods': { metrics: [used(10, 10, 10, 10)], replicas: 4, ...old },
    'within the tolerance: nothing': { metrics: [used(54, 54)] },
    'a custom tolerance': {
      spec: { behavior: { scaleUp: { tolerance: '50m', policies: [{ type: 'Pods', value: 4, periodSeconds: 15 }] } } },
      metrics: [used(54, 54)],
    },
    'average memory usage': {
      spec: { metrics: [{ type: 'Resource', resource: { name: 'memory', target: average('64Mi') } }] },
      metrics: [used(128 * 2 ** 20 * 1000, 128 * 2 ** 20 * 1000)],
    },
    'one container of each pod': {
      spec: { metrics: [{ type: 'ContainerResource', containerResource: container }] },
      metrics: [used(75, 75)],
    },
    'a metric of the pods': {
      spec: { metrics: [{ type: 'Pods', pods: { metric: { name: 'requests' }, target: average('10') } }] },
      metrics: [used(30_000, 10_000)],
    },
    'an object metric': {
      spec: {
        metrics: [
          {
            type: 'Object',
            object: { describedObject: ingress, metric: { name: 'rps' }, target: { type: 'Value', value: '100' } },
          },
        ],
      },
      metrics: [{ amount: 150_000 }],
    },
    'an object metric, averaged over the pods': {
      spec: {
        metrics: [
          { type: 'Object', object: { describedObject: ingress, metric: { name: 'rps' }, target: average('50') } },
        ],
      },
      metrics: [{ amount: 150_000 }],
    },
    'an external metric': {
      spec: { metrics: [{ type: 'External', external: { metric: queue, target: { type: 'Value', value: '30' } } }] },
      metrics: [{ amount: 60_000 }],
    },
    'an external metric, averaged over the pods': {
      spec: { metrics: [{ type: 'External', external: { metric: queue, target: average('30') } }] },
      metrics: [{ amount: 100_000 }],
    },
    'the highest of several metrics is used': {
      spec: { metrics: [utilization(50), utilization(50, 'memory')] },
      metrics: [used(60, 60), used(2 ** 20 * 100_000, 2 ** 20 * 100_000)],
    },
  });
});

test('the plans for unready pods and missing metrics match the golden file', async () => {
  const starting = { started: 60, changed: 5 };
  await goldenFor('autoscaler-pods', {
    'when scaling up, a pod without metrics counts as using nothing': { replicas: 3, metrics: [used(100, 100)] },
    'when scaling down, a pod without metrics counts as using its request': {
      replicas: 4,
      metrics: [used(10, 10, 10)],
      ...old,
    },
    'no scaling if missing metrics would reverse the direction': { replicas: 4, metrics: [used(60)] },
    'cpu of a pod that has just become ready does not count': {
      pods: [pod('p0'), pod('p1', starting)],
      metrics: [used(80, 500)],
    },
    'cpu of a pod that was never ready does not count': {
      pods: [pod('p0'), pod('p1', { ready: false, started: 3600, changed: 3580 })],
      metrics: [used(80, 500)],
    },
    'cpu of a pod that is no longer ready counts': {
      pods: [pod('p0'), pod('p1', { ready: false, started: 3600, changed: 60 })],
      metrics: [used(80, 500)],
    },
    'pending pods count when scaling up, terminating and failed pods never do': {
      replicas: 2,
      pods: [
        pod('p0'),
        pod('p1', { phase: 'Pending' }),
        pod('p2', { phase: 'Failed' }),
        pod('p3', { meta: { deletionTimestamp: formatTime(now) } }),
      ],
      metrics: [used(200, 0, 900, 900)],
    },
    'no pods': { pods: [], metrics: [used(10)] },
    'no pod is ready': { pods: pods(2, { phase: 'Pending' }), metrics: [used(10, 10)] },
    'a container without a request': {
      pods: pods(2, { spec: { containers: [{ name: 'app', image: 'i' }] } }),
      metrics: [used(10, 10)],
    },
    'a pod with pod-level requests': {
      pods: pods(2, { spec: { containers: [{ name: 'app', image: 'i' }], resources: { requests: { cpu: '1' } } } }),
      metrics: [used(900, 900)],
    },
  });
});

test('the plans for replica limits and scaling policies match the golden file', async () => {
  const policy = (type: string, value: number, periodSeconds: number) => ({ type, value, periodSeconds });
  const behavior = {
    scaleUp: { stabilizationWindowSeconds: 0, selectPolicy: 'Max', policies: [policy('Pods', 2, 60)] },
    scaleDown: { selectPolicy: 'Min', policies: [policy('Pods', 3, 60), policy('Percent', 10, 60)] },
  };
  const recommended = (replicas: number, seconds: number) => ({
    history: { recommendations: [{ replicas, atMs: secondsAgo(seconds) }] },
  });
  await goldenFor('autoscaler-limits', {
    'scales up by at most a factor of two': {
      spec: { maxReplicas: 20 },
      replicas: 5,
      metrics: [used(500, 500, 500, 500, 500)],
    },
    'limited by maxReplicas': { metrics: [used(500, 500)], spec: { maxReplicas: 3 } },
    'limited by minReplicas': { metrics: [used(0, 0, 0, 0)], replicas: 4, spec: { minReplicas: 3 }, ...old },
    'above maxReplicas: scales down without metrics': { replicas: 12, more: { usage: undefined } },
    'below minReplicas: scales up without metrics': {
      replicas: 1,
      spec: { minReplicas: 3 },
      more: { usage: undefined },
    },
    'zero replicas disable autoscaling': { replicas: 0, more: { usage: undefined } },
    'a higher recommendation within the window prevents scaling down': {
      metrics: [used(10, 10, 10, 10)],
      replicas: 4,
      ...recommended(4, 200),
    },
    'a recommendation before the window is ignored': {
      metrics: [used(10, 10, 10, 10)],
      replicas: 4,
      ...recommended(4, 301),
    },
    'after a start, the current size is the first recommendation': {
      metrics: [used(10, 10, 10, 10)],
      replicas: 4,
    },
    'a policy: two pods a minute': { spec: { behavior }, metrics: [used(500, 500)] },
    'a policy: pods added within its period count': {
      spec: { behavior },
      replicas: 4,
      metrics: [used(500, 500, 500, 500)],
      history: { changes: [{ by: 2, atMs: secondsAgo(30) }] },
    },
    'the policy that changes least': {
      spec: { behavior, maxReplicas: 20 },
      replicas: 20,
      metrics: [used(...Array.from({ length: 20 }, () => 5))],
      ...old,
    },
    'the policy that changes most': {
      spec: { behavior: { scaleDown: { ...behavior.scaleDown, selectPolicy: 'Max' } }, maxReplicas: 20 },
      replicas: 20,
      metrics: [used(...Array.from({ length: 20 }, () => 5))],
      ...old,
    },
    'scaling down disabled': {
      spec: { behavior: { ...behavior, scaleDown: { ...behavior.scaleDown, selectPolicy: 'Disabled' } } },
      replicas: 4,
      metrics: [used(5, 5, 5, 5)],
      ...old,
    },
    'a stabilization window for scaling up': {
      spec: { behavior: { ...behavior, scaleUp: { ...behavior.scaleUp, stabilizationWindowSeconds: 120 } } },
      metrics: [used(90, 90)],
      ...recommended(2, 60),
    },
  });
});

test('the plans for failures match the golden file', async () => {
  const selecting = (usage: TargetSelectorError): Given => ({ more: { usage } });
  const fault = (text: string): TargetSelectorError => {
    const found = parseTargetSelector(text);
    if ('error' in found) return found;
    throw new Error(`${text} is a selector`);
  };
  const failure = {
    verb: 'scale',
    resource: 'deployments.apps',
    namespace: 'ns',
    name: 'web',
    reason: 'Forbidden',
    message: 'no',
  } as const;
  const external: MetricSpec = { type: 'External', external: { metric: queue, target: { type: 'Value', value: '1' } } };
  const object: MetricSpec = {
    type: 'Object',
    object: { describedObject: ingress, metric: { name: 'rps' }, target: { type: 'Value', value: '1' } },
  };
  await goldenFor('autoscaler-failures', {
    'no target': { more: { target: { error: 'deployments.apps "web" not found' } } },
    'no metrics': { metrics: [failed] },
    'one of two metrics is missing: scales up': {
      spec: { metrics: [utilization(50), external] },
      metrics: [used(90, 90), { error: 'unable to fetch metrics from external metrics API: gone' }],
    },
    'one of two metrics is missing: does not scale down': {
      spec: { metrics: [object, utilization(50)] },
      metrics: [{ error: 'unable to fetch metrics from custom metrics API: gone' }, used(10, 10)],
      ...old,
    },
    'a target without selector': selecting(fault('')),
    'an invalid selector': selecting(fault('a in b')),
    'two autoscalers for the same pods': selecting(ambiguousSelector('app=web', ['ns/other', 'ns/web'])),
    'the target could not be scaled': { metrics: [used(90, 90)], more: { failure } },
  });
});

test('history older than the stabilization window or the policy period is dropped', () => {
  const behavior = { scaleDown: { policies: [{ type: 'Pods', value: 1, periodSeconds: 60 }] } };
  const history: ScalingHistory = {
    recommendations: [301, 299].map((seconds) => ({ replicas: 2, atMs: secondsAgo(seconds) })),
    changes: [61, 59].map((seconds) => ({ by: 1, atMs: secondsAgo(seconds) })),
  };
  const { remember } = planOf({ spec: { maxReplicas: 1, behavior }, replicas: 3, more: { usage: undefined }, history });
  expect(remember?.changes.map(({ by }) => by)).toEqual([1, -2]);
  expect(planOf({ metrics: [used(50, 50)], history }).remember?.recommendations).toHaveLength(2);
});

test('a failed scale counts for the policies only if the target shows it', () => {
  const rules = {
    selectPolicy: 'Max',
    stabilizationWindowSeconds: 0,
    policies: [{ type: 'Pods', value: 1, periodSeconds: 60 }],
  };
  const given = { spec: { behavior: { scaleUp: rules, scaleDown: rules } }, metrics: [used(900, 900, 900)] };
  const failure = {
    verb: 'scale',
    resource: '',
    namespace: 'ns',
    name: 'web',
    reason: 'Timeout',
    message: '',
  } as const;
  const controller = horizontalPodAutoscalerController(options, 1);
  const history = controller.memoryAfterFailure?.(planOf(given).remember, undefined, failure) ?? {};
  expect(planOf({ ...given, history, replicas: 3 }).scale).toBeUndefined();
  expect(planOf({ ...given, history, replicas: 2 }).scale).toMatchObject([{ object: { spec: { replicas: 3 } } }]);
});

describe.for([
  { type: 'Value', value: '1' },
  { type: 'AverageValue', averageValue: '1' },
])('with minReplicas 0 and a target of type $type', (target) => {
  const spec = { minReplicas: 0, metrics: [{ type: 'External', external: { metric: queue, target } }] };
  const status = { desiredReplicas: 0, conditions: [{ type: 'ScaledToZero', status: 'True' }] };

  /** Returns the written replicas and the status of the condition ScaledToZero. */
  function outcomeOf(queueLength: number, given: Given) {
    const plan = planOf({ spec, metrics: [{ amount: queueLength * 1000 }], ...old, ...given });
    const scale = plan.scale?.[0]?.object as Scale | undefined;
    const written = plan.status?.[0]?.object as HorizontalPodAutoscaler;
    const condition = written.status?.conditions?.find(({ type }) => type === 'ScaledToZero');
    return { replicas: scale?.spec.replicas, condition: condition?.status };
  }

  test('the target is scaled to zero only after the condition is stored', () => {
    expect(outcomeOf(0, { replicas: 1 })).toEqual({ condition: 'True' });
    expect(outcomeOf(0, { replicas: 1, status })).toEqual({ replicas: 0, condition: 'True' });
    expect(outcomeOf(0, { replicas: 0, status })).toEqual({ condition: 'True' });
  });

  test('work starts the target again, unless a user has scaled it to zero', () => {
    expect(outcomeOf(3, { replicas: 0, status })).toEqual({ replicas: 3, condition: 'False' });
    expect(outcomeOf(3, { replicas: 0 })).toEqual({});
  });

  test('the condition ends when the target keeps its pods', () => {
    expect(outcomeOf(1, { replicas: 1, status })).toEqual({ condition: 'False' });
  });

  test('the condition stays after a failed metric and after a failed scale', () => {
    const failure = { verb: 'scale', resource: '', namespace: 'ns', name: 'web', reason: '', message: '' } as const;
    expect(outcomeOf(3, { replicas: 0, status, metrics: [failed] })).toEqual({ condition: 'True' });
    expect(outcomeOf(3, { replicas: 0, status, more: { failure } })).toEqual({ condition: 'True' });
  });

  test('a raised minimum starts the target without any metric', () => {
    const given = { replicas: 0, status, spec: { minReplicas: 2 }, metrics: [failed] };
    expect(outcomeOf(0, given)).toEqual({ replicas: 2, condition: 'False' });
  });
});

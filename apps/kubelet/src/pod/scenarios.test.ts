import type { Container, EphemeralContainer, Pod } from '@wherry/api';
import { describe, expect, test } from 'vitest';
import { specHash } from './state/pod-properties.ts';
import { newPodHistory, type PodHistory } from './state/pod-history.ts';
import type { ObservedContainer, ObservedPod, ObservedSandbox } from './state/observed-pod.ts';
import { planPod } from './plan/plan.ts';
import { computePodStatus } from './status/status.ts';

/** Golden scenarios: what is there -> what is planned and reported. `vitest -u` rewrites testdata; review the diff. */

const startMs = Date.parse('2026-01-01T00:00:00Z');
const at = (seconds: number): number => startMs + seconds * 1000;

interface Scenario {
  readonly pod: Pod;
  readonly observed: ObservedPod;
  readonly history?: Partial<PodHistory>;
  readonly nowMs?: number;
  readonly removed?: boolean;
}

function container(name: string, more: Partial<Container> = {}): Container {
  return { name, image: 'web:1', imagePullPolicy: 'IfNotPresent', ...more };
}

function pod(spec: Partial<Pod['spec']>, more: { metadata?: object; status?: Pod['status'] } = {}): Pod {
  return {
    metadata: { name: 'web', namespace: 'default', uid: 'u1', generation: 1, ...more.metadata },
    spec: { containers: [container('app')], restartPolicy: 'Always', terminationGracePeriodSeconds: 30, ...spec },
    status: more.status,
  };
}

function sandbox(attempt = 0, more: Partial<ObservedSandbox> = {}): ObservedSandbox {
  return {
    id: `sandbox-${attempt}`,
    attempt,
    running: true,
    pid: 100,
    createdAtMs: at(0),
    ips: ['10.244.0.5'],
    networkReady: true,
    ...more,
  };
}

function instance(name: string, attempt = 0, more: Partial<ObservedContainer> = {}): ObservedContainer {
  return {
    id: `${name}-${attempt}`,
    qualifiedId: `docker://${name}-${attempt}`,
    name,
    attempt,
    sandboxId: 'sandbox-0',
    state: 'running',
    pid: 200,
    createdAtMs: at(1),
    startedAtMs: at(2),
    finishedAtMs: 0,
    exitCode: 0,
    oomKilled: false,
    startError: '',
    message: '',
    image: 'web:1',
    imageId: 'docker://sha256:abc',
    specHash: specHash(container(name)),
    resources: { cpuShares: 2 },
    ...more,
  };
}

function exited(name: string, exitCode: number, attempt = 0, more: Partial<ObservedContainer> = {}): ObservedContainer {
  return instance(name, attempt, { state: 'exited', exitCode, finishedAtMs: at(10), ...more });
}

const sidecar = container('proxy', { restartPolicy: 'Always' });
const deleted = { deletionTimestamp: '2026-01-01T00:00:30Z', deletionGracePeriodSeconds: 30 };
const nothing: ObservedPod = { sandboxes: [], containers: [] };

const debuggerOf = (name: string): EphemeralContainer => ({ name, image: 'tools:1', imagePullPolicy: 'IfNotPresent' });
const debuggerStatus = { name: 'debug', image: 'tools:1', imageID: '', ready: false, restartCount: 0, lastState: {} };

const limited = (cpu: string, more: Partial<Container> = {}): Container =>
  container('app', { resources: { requests: { cpu }, limits: { cpu } }, ...more });
const rules = [{ action: 'Restart', exitCodes: { operator: 'In', values: [42] } }];
const tenthOfCpu = { cpuShares: 102, cpuQuotaUs: 10_000 };

const user = { linux: { uid: 1000, gid: 1000, supplementalGroups: [1000] } };

const evicted: Partial<PodHistory> = {
  failed: { reason: 'Evicted', message: 'The node was low on resource: memory. ' },
  eviction: { message: 'The node was low on resource: memory. ', graceSeconds: 1, isDisruption: true, atMs: at(10) },
};

const scenarios: Readonly<Record<string, Scenario>> = {
  'a new pod gets a sandbox and its containers at once': { pod: pod({}), observed: nothing },
  'of the init containers of a new pod, only the first one starts': {
    pod: pod({ initContainers: [container('one'), container('two')] }),
    observed: nothing,
  },
  'the second init container follows the first': {
    pod: pod({ initContainers: [container('one'), container('two')] }),
    observed: { sandboxes: [sandbox()], containers: [exited('one', 0)] },
  },
  'a failed init container is tried again after its back-off': {
    pod: pod({ initContainers: [container('one')] }),
    observed: { sandboxes: [sandbox()], containers: [exited('one', 1)] },
    history: { restarts: { one: { delayMs: 10_000, lastUpdateMs: at(9) } } },
  },
  'a failed init container ends a pod that never restarts': {
    pod: pod({ initContainers: [container('one')], restartPolicy: 'Never' }),
    observed: { sandboxes: [sandbox()], containers: [exited('one', 1)] },
  },
  'in a pod that failed during initialization, containers that never started are still waiting': {
    pod: pod({ initContainers: [container('one'), container('two')], restartPolicy: 'Never' }),
    observed: { sandboxes: [], containers: [exited('one', 1)] },
    history: { released: true },
  },
  'a pod that is deleted during initialization has failed': {
    pod: pod({ initContainers: [container('one'), container('two')] }, { metadata: deleted }),
    observed: { sandboxes: [sandbox()], containers: [exited('one', 1)] },
  },
  'app containers wait until a sidecar has started': {
    pod: pod({ initContainers: [{ ...sidecar, startupProbe: { exec: { command: ['true'] } } }] }),
    observed: { sandboxes: [sandbox()], containers: [instance('proxy')] },
    history: { probes: { 'proxy-0': { started: false } } },
  },
  'a sidecar that exited is restarted while the app containers run': {
    pod: pod({ initContainers: [sidecar] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app'), exited('proxy', 1)] },
  },
  'a running pod needs nothing': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
  },
  'a container whose readiness probe fails is not ready': {
    pod: pod({ containers: [container('app', { readinessProbe: { tcpSocket: { port: 80 } } })] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: { probes: { 'app-0': { started: true, ready: false } } },
  },
  'a container that fails its liveness probe is killed': {
    pod: pod({ containers: [container('app', { livenessProbe: { tcpSocket: { port: 80 } } })] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: { probes: { 'app-0': { started: true, failed: 'liveness' } } },
  },
  'the grace period of a probe has priority over that of the pod': {
    pod: pod({
      containers: [container('app', { livenessProbe: { tcpSocket: { port: 80 }, terminationGracePeriodSeconds: 5 } })],
    }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: { probes: { 'app-0': { started: true, failed: 'liveness' } } },
  },
  'a pod is ready only if its readiness gates are true': {
    pod: pod({ readinessGates: [{ conditionType: 'example.com/gate' }] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
  },
  'a container whose image changed is killed': {
    pod: pod({ containers: [container('app', { image: 'web:2' })] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
  },
  'after its first exit, a container restarts without a delay in the same sandbox': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 137)] },
  },
  'a container that keeps exiting waits in CrashLoopBackOff': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 1, 3), exited('app', 1, 2)] },
    history: { restarts: { app: { delayMs: 40_000, lastUpdateMs: at(5) } } },
  },
  'a container that exceeded its memory limit has the reason OOMKilled': {
    pod: pod({ restartPolicy: 'Never' }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 137, 0, { oomKilled: true })] },
  },
  'a container that succeeds after a child process ran out of memory has completed': {
    pod: pod({ restartPolicy: 'Never' }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0, 0, { oomKilled: true })] },
  },
  'the status of a container that could not be started has the error': {
    pod: pod({ restartPolicy: 'Never' }),
    observed: {
      sandboxes: [sandbox()],
      containers: [exited('app', 127, 0, { startError: 'exec: "nope": not found', startedAtMs: 0 })],
    },
  },
  'a pod whose containers have succeeded releases its resources': {
    pod: pod({ restartPolicy: 'OnFailure' }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0, 0, { message: 'bye' })] },
  },
  'a failed pod with the restart policy Never stays failed': {
    pod: pod({ restartPolicy: 'Never' }),
    observed: nothing,
    history: { released: true },
  },
  'if the sandbox ends, its running containers are stopped': {
    pod: pod({}),
    observed: {
      sandboxes: [sandbox(0, { running: false, networkReady: false, ips: [] })],
      containers: [instance('app')],
    },
  },
  'a new sandbox is created when no container runs in the old one': {
    pod: pod({}),
    observed: {
      sandboxes: [sandbox(0, { running: false, networkReady: false, ips: [] })],
      containers: [exited('app', 137)],
    },
  },
  'a sandbox without its network is replaced': {
    pod: pod({}),
    observed: { sandboxes: [sandbox(0, { networkReady: false, ips: [] })], containers: [] },
  },
  'a container that was created but never started is replaced': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [instance('app', 0, { state: 'created', startedAtMs: 0 })] },
  },
  'a failed pull is shown as ErrImagePull first': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [] },
    history: { holds: { app: pullHold(at(19.5)) } },
  },
  'a failed pull is shown as ImagePullBackOff after that': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [] },
    history: { holds: { app: pullHold(at(15)) } },
  },
  'a container waits for a missing ConfigMap': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [] },
    history: {
      holds: {
        app: {
          reason: 'CreateContainerConfigError',
          message: 'configmap "x" not found',
          sinceMs: at(19),
          untilMs: at(29),
        },
      },
    },
  },
  'the containers of a deleted pod are stopped': {
    pod: pod({}, { metadata: deleted }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
  },
  'a second delete shortens the grace period': {
    pod: pod({}, { metadata: { ...deleted, deletionGracePeriodSeconds: 5 } }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: { kills: { 'app-0': { deadlineMs: at(50) } } },
  },
  'sidecars are stopped after the apps': {
    pod: pod({ initContainers: [sidecar] }, { metadata: deleted }),
    observed: { sandboxes: [sandbox()], containers: [instance('app'), instance('proxy')] },
  },
  'a deleted pod without running containers is removed from the node': {
    pod: pod({}, { metadata: deleted }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0)] },
  },
  'a pod that is deleted before it runs has failed': { pod: pod({}, { metadata: deleted }), observed: nothing },
  'a pod that disappeared from the API is stopped': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    removed: true,
  },
  'a pod that gets no slot for its volume has no waiting containers': {
    pod: pod(
      {},
      {
        status: {
          containerStatuses: [
            { name: 'app', state: { waiting: {} }, ready: false, restartCount: 0, image: '', imageID: '' },
          ],
        },
      },
    ),
    observed: { sandboxes: [sandbox()], containers: [] },
    history: { failed: { reason: 'VolumeAttachmentLimitExceeded', message: 'Pod was rejected' } },
  },
  'a rejected pod fails and gets no sandbox': {
    pod: pod({}),
    observed: nothing,
    history: { failed: { reason: 'OutOfcpu', message: 'Pod was rejected' } },
  },
  'a pod that ended before the kubelet started keeps its status': {
    pod: pod({}, { status: { phase: 'Failed', reason: 'OutOfcpu', message: 'Pod was rejected' } }),
    observed: nothing,
  },
  'the user of a container that ended before the kubelet started is that of its last status': {
    pod: pod(
      { restartPolicy: 'Never' },
      { status: { containerStatuses: [{ ...debuggerStatus, name: 'app', containerID: 'docker://app-0', user }] } },
    ),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0)] },
  },
  'a pod past its deadline is stopped': {
    pod: pod({}, { status: { phase: 'Running', startTime: '2026-01-01T00:00:00Z' } }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: {
      failed: { reason: 'DeadlineExceeded', message: 'Pod was active on the node longer than the specified deadline' },
    },
  },
  'a pod runs until its sidecars have ended': {
    pod: pod({ initContainers: [sidecar], restartPolicy: 'Never' }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0), instance('proxy')] },
  },
  'running and later init containers are reported as incomplete': {
    pod: pod({ initContainers: [container('one'), container('two')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('one', 1), exited('one', 1)] },
  },
  'a restart rule decides before the restart policy': {
    pod: pod({
      restartPolicy: 'Never',
      containers: [
        container('app', { restartPolicy: 'Never', restartPolicyRules: rules }),
        container('other', { restartPolicy: 'Never', restartPolicyRules: rules }),
      ],
    }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 42), exited('other', 1)] },
  },
  'a failed init container with the restart policy Never fails the pod': {
    pod: pod({ initContainers: [container('one', { restartPolicy: 'Never' })] }),
    observed: { sandboxes: [sandbox()], containers: [exited('one', 1)] },
  },
  'the limits of a running container are changed to those in the spec': {
    pod: pod({ containers: [limited('200m')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app', 0, { resources: tenthOfCpu })] },
    history: { resize: { generation: 1, restarts: {} } },
  },
  'a container is restarted for new limits if its resizePolicy requires it': {
    pod: pod({
      containers: [limited('200m', { resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] })],
    }),
    observed: { sandboxes: [sandbox()], containers: [instance('app', 0, { resources: tenthOfCpu })] },
    history: { resize: { generation: 1, restarts: {} } },
  },
  'a container that was stopped for a replacement starts again under every restart policy': {
    pod: pod({ restartPolicy: 'OnFailure' }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0)] },
    history: {
      kills: { 'app-0': { deadlineMs: at(9), restart: true } },
      restarts: { app: { delayMs: 40_000, lastUpdateMs: at(5) } },
    },
  },
  'a failed resize is repeated later, and a condition has the error': {
    pod: pod({ containers: [limited('200m')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app', 0, { resources: tenthOfCpu })] },
    history: { resize: { generation: 1, error: { message: 'no room', untilMs: at(25) }, restarts: {} } },
  },
  'a condition reports a resize that waits for free resources': {
    pod: pod({}, { metadata: { generation: 2 } }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: { resize: { pending: { reason: 'Deferred', message: 'full', generation: 2 }, restarts: {} } },
  },
  'an ephemeral container is started while other containers run': {
    pod: pod({ ephemeralContainers: [debuggerOf('debug')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
  },
  'an ephemeral container does not wait for the init containers': {
    pod: pod({ initContainers: [container('one')], ephemeralContainers: [debuggerOf('debug')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('one')] },
  },
  'a running ephemeral container has its own status and is never ready': {
    pod: pod({ ephemeralContainers: [debuggerOf('debug')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app'), instance('debug')] },
  },
  'an ephemeral container that ended is not started again': {
    pod: pod({ ephemeralContainers: [debuggerOf('debug')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app'), exited('debug', 1)] },
  },
  'a removed ephemeral container is not started again': {
    pod: pod(
      { ephemeralContainers: [debuggerOf('debug')] },
      {
        status: {
          phase: 'Running',
          ephemeralContainerStatuses: [
            { ...debuggerStatus, state: { terminated: { exitCode: 0, reason: 'Completed' } } },
          ],
        },
      },
    ),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
  },
  'a pod can end while an ephemeral container runs': {
    pod: pod({ restartPolicy: 'Never', ephemeralContainers: [debuggerOf('debug')] }),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 0), instance('debug')] },
  },
  'the status of an ephemeral container reports that its image cannot be pulled': {
    pod: pod({ ephemeralContainers: [debuggerOf('debug')] }),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: { holds: { debug: pullHold(at(19.5)) } },
  },
  'an evicted pod gets the grace period of its eviction': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [instance('app')] },
    history: evicted,
  },
  'an evicted pod has failed, and its condition tells controllers why': {
    pod: pod({}),
    observed: { sandboxes: [sandbox()], containers: [exited('app', 143, 0)] },
    history: evicted,
  },
  'the status of an ended pod stays when its containers are removed': {
    pod: {
      ...pod({ restartPolicy: 'Never' }),
      status: {
        phase: 'Failed',
        containerStatuses: [
          {
            name: 'app',
            state: { terminated: { exitCode: 3 } },
            lastState: {},
            ready: false,
            restartCount: 1,
            image: '',
            imageID: '',
          },
        ],
      },
    },
    observed: { sandboxes: [], containers: [exited('other', 0, 0)] },
    history: { released: true },
  },
};

function pullHold(sinceMs: number): PodHistory['holds'][string] {
  const message = 'pull access denied';
  const backOffMessage = 'Back-off pulling image "web:1": ErrImagePull: pull access denied';
  return { reason: 'ErrImagePull', message, backOffMessage, sinceMs, untilMs: sinceMs + 10_000 };
}

describe('the planner and the status, scenario by scenario', () => {
  for (const [name, scenario] of Object.entries(scenarios)) {
    test(name, async () => {
      const { pod: subject, observed, nowMs = at(20), removed = false } = scenario;
      const history = { ...newPodHistory(at(0)), ...scenario.history };
      const plan = planPod(subject, observed, history, nowMs, removed);
      const status = computePodStatus({ pod: subject, observed, history, nowMs }, { hostIPs: ['192.0.2.1'] });
      const wake = plan.wakeAtMs === undefined ? undefined : `${(plan.wakeAtMs - nowMs) / 1000}s from now`;
      const text = `${JSON.stringify({ actions: plan.actions, wake, status }, null, 2)}\n`;
      await expect(text).toMatchFileSnapshot(`testdata/${name.replaceAll(/[ ,]+/g, '-')}.json`);
    });
  }
});

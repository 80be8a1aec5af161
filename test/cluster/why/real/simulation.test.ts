import type { ContainerState, ContainerStatus, Event, Pod } from '@wherry/api';
import { startCluster, type Cluster } from '@wherry/standalone';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  claim,
  container,
  pod,
  shell,
  sleeps,
  withClaim,
  withVolume,
  type Manifest,
  type PodParts,
} from '../objects.ts';
import { Commands } from '../test-set-ups.ts';
import { realTarget } from './cluster.ts';

interface Scenario extends PodParts {
  readonly others?: readonly Manifest[];
  /** Arguments of a command that changes the pod when it is ready. */
  readonly change?: readonly string[];
}

const never = { restartPolicy: 'Never' };
const patch = (spec: object, ...flags: string[]) => ['patch', 'pod/p', '-p', JSON.stringify({ spec }), ...flags];
const withCpu = (cpu: string) => ({ resources: { requests: { cpu }, limits: { cpu } } });
const resize = (cpu: string) => patch({ containers: [{ name: 'app', ...withCpu(cpu) }] }, '--subresource=resize');
const probe = { httpGet: { port: 8081 }, periodSeconds: 1 };

const scenarios: Readonly<Record<string, Scenario>> = {
  runs: {},
  succeeds: { pod: never, container: shell('echo hello') },
  fails: { pod: never, container: shell('echo oops; exit 3') },
  crashes: { container: shell('echo oops; exit 3') },
  'init-and-sidecar': {
    pod: {
      initContainers: [container('first', shell('true')), container('side', { ...sleeps, restartPolicy: 'Always' })],
    },
  },
  'init-fails': { pod: { ...never, initContainers: [container('first', shell('exit 1'))] } },
  deadline: { pod: { activeDeadlineSeconds: 20 } },
  'no-image': { container: { image: 'wherry/absent:1' }, behaviour: { pull: { error: 'not found' } } },
  'invalid-image': { container: { image: 'A:b:c' } },
  'no-config-map': { container: { envFrom: [{ configMapRef: { name: 'absent' } }] } },
  'no-secret-volume': withVolume({ secret: { secretName: 'absent' } }),
  'probe-fails': { container: { readinessProbe: probe } },
  'probe-succeeds': { container: { readinessProbe: { exec: { command: ['sh', '-c', 'true'] }, timeoutSeconds: 60 } } },
  'readiness-gate': { pod: { readinessGates: [{ conditionType: 'example.com/open' }] } },
  claim: { ...withClaim('data'), others: [claim('data')] },
  rejected: { pod: { securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '1' }] } } },
  resize: { container: withCpu('10m'), change: resize('20m') },
  'debug-container': {
    change: patch({ ephemeralContainers: [container('debug', sleeps)] }, '--subresource=ephemeralcontainers'),
  },
  'new-image': {
    behaviour: { images: { 'wherry/absent:1': { pull: { error: 'not found' } } } },
    change: ['set', 'image', 'pod/p', 'app=wherry/absent:1'],
  },
};

/** The broken set-ups are in the same cluster, and some have the same names. */
const namespaceOf = (name: string): string => `both-${name}`;

let cluster: Cluster;
let [real, simulated] = [] as unknown as [Commands, Commands];

beforeAll(async () => {
  cluster = await startCluster({ realistic: true });
  const pause = () => cluster.clock.advance('1s');
  simulated = new Commands({ kubeconfig: await cluster.writeKubeconfig(), now: () => cluster.clock.now(), pause });
  real = new Commands(realTarget());
  for (const commands of [real, simulated]) {
    for (const [name, scenario] of Object.entries(scenarios))
      await commands.apply(namespaceOf(name), [...(scenario.others ?? []), pod('p', scenario)]);
    for (const [name, { change }] of Object.entries(scenarios)) {
      if (change === undefined) continue;
      await commands.ok(namespaceOf(name), ['wait', 'pod/p', '--for=condition=Ready', '--timeout=200s']);
      await commands.ok(namespaceOf(name), change);
    }
  }
  await cluster.clock.advance('25s');
}, 600_000);

afterAll(async () => {
  for (const commands of [real, simulated]) commands.close();
  await cluster.stop();
});

test.for(Object.keys(scenarios))(
  'the pod "%s" has the same status, events and log on both sorts of nodes',
  async (name) => {
    const expected = await summarize(simulated, namespaceOf(name));
    await real.eventually(async () => expect(await summarize(real, namespaceOf(name))).toEqual(expected));
  },
);

/** Returns all that does not depend on names, addresses or times. */
async function summarize(commands: Commands, namespace: string): Promise<object> {
  const read = async (what: string): Promise<unknown> =>
    JSON.parse(await commands.ok(namespace, ['get', what, '-o', 'json']));
  const { status = {} } = (await read('pod/p')) as Pod;
  const { items } = (await read('events')) as { items: Event[] };
  const ofKubelet = items.filter(
    ({ source, involvedObject }) => source?.component === 'kubelet' && involvedObject.kind === 'Pod',
  );
  const { phase, reason, message, qosClass, conditions = [] } = status;
  const containers = [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses];
  const { code, out } = await commands.run(namespace, ['logs', 'p', '-c', 'app']);
  return {
    phase,
    reason,
    message,
    qosClass,
    hasAddress: status.podIP !== undefined,
    log: code === 0 ? out : 'none',
    conditions: conditions.map((one) => `${one.type} ${one.status} ${one.reason} ${one.message}`).toSorted(),
    containers: containers.map((list) => list?.map(summarizeContainer)),
    events: [
      ...new Set(ofKubelet.map((one) => `${one.type} ${one.reason} ${one.involvedObject.fieldPath}`)),
    ].toSorted(),
  };
}

function summarizeContainer({
  name,
  ready,
  started,
  restartCount,
  state,
  lastState,
  resources,
  volumeMounts,
}: ContainerStatus): object {
  const describe = ({ waiting, running, terminated }: ContainerState = {}): string | undefined =>
    waiting?.reason ?? (running && 'running') ?? (terminated && `${terminated.reason} ${terminated.exitCode}`);
  return {
    name,
    ready,
    started,
    isRestarted: restartCount > 0,
    state: describe(state),
    last: describe(lastState),
    resources,
    mounts: volumeMounts?.length,
  };
}

import { createLogger } from '@wherry/daemon';
import { startCluster } from '@wherry/standalone';
import { afterAll, onTestFinished } from 'vitest';
import { SimulatedRuntime, type RuntimeOwner } from '../../../apps/standalone/src/runtime/simulated-runtime.ts';
import { presets } from '../../../apps/standalone/src/runtime/presets.ts';
import { Programs } from '../../../apps/standalone/src/programs/programs.ts';
import { testWorkerContract } from '../../harness/node/runtime-contract.ts';

const cluster = await startCluster({ nodes: 0 });
const nothing = () => undefined;
const programs = await Programs.open({
  client: cluster.client,
  clock: cluster.clock,
  log: createLogger('test'),
  serviceRanges: ['10.96.0.0/16'],
  preset: presets.lifelike,
  images: [],
  folder: undefined,
  trace: nothing,
});
afterAll(() => cluster.stop());

testWorkerContract(async (script, fields) => {
  const container = {
    name: 'app',
    image: 'busybox',
    command: ['sh', '-c', script],
    env: [{ name: 'WORD', value: 'grün' }],
    terminationMessagePath: '/dev/termination-log',
    ...fields,
  };
  const pod = { metadata: { name: 'pod', namespace: 'space', uid: 'uid' }, spec: { containers: [container] } };
  const addresses = { podIps: ['10.128.0.2'], hostIps: ['198.18.0.1'], nodeName: 'node', allocatable: {} };
  const running = programs.createPod(pod, addresses, {
    node: { name: 'node', running: true },
    objects: { configMap: nothing, secret: nothing },
    configured: () => ({}),
    record: nothing,
    evict: nothing,
    wake: nothing,
  });
  const owner: RuntimeOwner = {
    granted: pod,
    history: { acceptedAtMs: 0, kills: {} },
    behaviourOf: (_, run) => running.get(run!.id)!.behaviour,
    wakeIn: nothing,
  };
  // The worker's time stands still during a round, so it can be behind the time of the programs.
  const runtime = new SimulatedRuntime(pod, owner, () => Date.now() - 100);
  const timer = setInterval(() => runtime.advance(), 10);
  onTestFinished(() => {
    clearInterval(timer);
    runtime.removeSandbox();
  });
  const sandbox = runtime.createSandbox(addresses.podIps, running);
  const id = runtime.createContainer(container, 0);
  return {
    id,
    runtime,
    status: async () => runtime.pod().containers[0],
    log: async () =>
      running
        .get(id)!
        .log.map(({ bytes }) => bytes)
        .join(''),
    remove: () => runtime.remove(id),
    removeSandbox: () => runtime.remove(sandbox.id),
  };
});

import { getCondition, pods, serviceAccounts } from '@wherry/api';
import { issue } from '@wherry/pki';
import { BenchClient, benchPod, each } from '../../harness/control-plane/bench-client.ts';
import {
  type ControlPlane,
  type ControlPlaneOptions,
  startControlPlane,
} from '../../harness/control-plane/control-plane.ts';
import { eventually } from '../../harness/wait.ts';
import { columnsOf, installContenders } from '../contenders.ts';
import { compareContenders, inTurns, type Table } from '../report.ts';

const podCount = 5_000;
const clients = 64;
const namespace = 'default';

/** Measures creates of pods in a control plane that has just started and has no nodes, in turns with upstream's. */
export async function podCreates(): Promise<Table> {
  await using parts = new AsyncDisposableStack();
  const contenders = await installContenders(parts);
  const rates = await inTurns(contenders, createsPerSecond);
  return {
    header: ['A new control plane without nodes', ...columnsOf(contenders)],
    rows: [['Creates of 5,000 pods, 64 clients', ...compareContenders('/s', rates)]],
  };
}

async function createsPerSecond(options: ControlPlaneOptions): Promise<number> {
  await using parts = new AsyncDisposableStack();
  const plane = await startControlPlane(options, parts);
  await waitForDaemons(plane);
  const admin = await issue(plane.ca, { commonName: 'bench', organizations: ['system:masters'], usages: ['client'] });
  const client = parts.use(new BenchClient({ ca: plane.ca.cert, ...admin, port: plane.apiserver.port }, clients));
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const startedMs = performance.now();
  await each(podCount, clients, (n) => client.ask('POST', path, { body: benchPod(n) }));
  return (podCount * 1_000) / (performance.now() - startedMs);
}

/** Waits until the controller-manager has created a service account, and the scheduler has rejected a pod. */
async function waitForDaemons({ client }: ControlPlane): Promise<void> {
  await eventually(() => client.resource(serviceAccounts).get('default', { namespace }));
  const spec = { containers: [{ name: 'web', image: 'web' }] };
  await client.resource(pods).create({ metadata: { name: 'first', namespace }, spec });
  await eventually(async () => {
    const { status } = await client.resource(pods).get('first', { namespace });
    return getCondition(status?.conditions, 'PodScheduled') !== undefined;
  });
}

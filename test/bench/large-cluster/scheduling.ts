import { nodes, pods } from '@wherry/api';
import { poll } from '@wherry/basics';
import { issue } from '@wherry/pki';
import { BenchClient, benchPod, each, prepareNamespace } from '../../harness/control-plane/bench-client.ts';
import { type ControlPlane, startControlPlane } from '../../harness/control-plane/control-plane.ts';
import { compareTurns, inTurns, type Table } from '../report.ts';

const nodeCount = 1_000;
const podCount = 3_000;
const clients = 64;

interface Contender {
  readonly plane: ControlPlane;
  readonly client: BenchClient;
  turn: number;
}

/** Measures the time from the first create until all pods have a node, in turns with upstream's apiserver and scheduler. */
export async function scheduling(): Promise<Table> {
  await using parts = new AsyncDisposableStack();
  const contenders = [await start(false, parts)];
  if (process.env['WHERRY_UPSTREAM'] !== undefined) contenders.push(await start(true, parts));
  const times = await inTurns(contenders, createAndSchedule);
  return {
    header: ['Scheduling', 'Wherry', 'upstream', 'ratio'],
    rows: [['Creating and scheduling 3,000 pods on 1,000 nodes', ...compareTurns('ms', times)]],
  };
}

async function start(isUpstream: boolean, parts: AsyncDisposableStack): Promise<Contender> {
  // Upstream's scheduler sends only 50 requests a second by default. Wherry's has no such limit.
  const schedulerFlags = isUpstream ? ['--kube-api-qps=5000', '--kube-api-burst=5000'] : [];
  const plane = await startControlPlane({ isUpstream, schedulerFlags }, parts);
  // The nodes have no kubelets, so the controllers would taint them.
  await plane.controllerManager.kill();
  const resources = { cpu: '32', memory: '128Gi', pods: '110' };
  const status = { capacity: resources, allocatable: resources, conditions: [{ type: 'Ready', status: 'True' }] };
  const api = plane.client.resource(nodes);
  await each(nodeCount, 16, async (n) => {
    const name = `node-${n}`;
    await api.create({ metadata: { name, labels: { 'kubernetes.io/hostname': name } }, spec: {}, status });
    await api.patch(name, { spec: { taints: null } }, { type: 'merge' });
  });
  const admin = await issue(plane.ca, { commonName: 'bench', organizations: ['system:masters'], usages: ['client'] });
  const client = parts.use(new BenchClient({ ca: plane.ca.cert, ...admin, port: plane.apiserver.port }, clients));
  return { plane, client, turn: 0 };
}

async function createAndSchedule(contender: Contender): Promise<number> {
  const { client } = contender;
  const namespace = `turn-${contender.turn}`;
  contender.turn++;
  await prepareNamespace(client, namespace);
  const path = `/api/v1/namespaces/${namespace}/pods`;
  const areScheduled = async (): Promise<boolean> => {
    const unscheduled = { namespace, fieldSelector: 'spec.nodeName=', limit: 1 };
    const { items } = await contender.plane.client.resource(pods).list(unscheduled);
    return items.length === 0;
  };
  const startedMs = performance.now();
  await each(podCount, clients, (n) => client.ask('POST', path, { body: benchPod(n) }));
  // Upstream would end a watch that falls behind on a busy machine.
  if (!(await poll(areScheduled, { timeoutMs: 300_000, intervalMs: 100 }))) throw new Error('some pods have no node');
  return performance.now() - startedMs;
}

import { setTimeout as sleep } from 'node:timers/promises';
import { deployments, type Pod, type Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { Identity } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, benchPod, each } from '../../harness/control-plane/bench-client.ts';
import { eventually } from '../../harness/wait.ts';
import { columnsOf, installContenders } from '../contenders.ts';
import { deploymentOf } from '../large-cluster/workloads.ts';
import { benchDefinition, benchWidget, widgetsOf } from '../load/bench-definition.ts';
import { compareContenders, inTurns, type Row, type Table } from '../report.ts';
import { startApiservers } from './start-apiservers.ts';

const objectCount = 2_000;
const clients = 8;
/** Upstream delays creates for this time after a kind is established. */
const newKindMs = 5_000;
const namespace = 'default';
/** This definition has CEL rules. */
const definition = benchDefinition(0);
const widgets = widgetsOf(definition);
const { spec: podSpec } = JSON.parse(benchPod(0)) as Pod;

interface Kind {
  readonly title: string;
  readonly resource: Resource;
  objectOf(name: string, replicas: number): KubeObject;
}

const kinds: readonly Kind[] = [
  {
    title: 'Custom resources',
    resource: widgets,
    objectOf: (name, replicas) => benchWidget(widgets, namespace, name, replicas),
  },
  {
    title: 'Deployments',
    resource: deployments,
    objectOf: (name, replicas) => ({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      ...deploymentOf(namespace, name, replicas, podSpec),
    }),
  },
];
const replicasByStep = { new: 1, changed: 2, unchanged: 2 };

/** Measures server-side apply as a GitOps controller sends it. Each turn has its own objects. */
export async function applies(): Promise<Table> {
  await using parts = new AsyncDisposableStack();
  const contenders = await installContenders(parts);
  const servers = await startApiservers(contenders, [], parts);
  for (const server of servers) await installDefinition(server);
  const rows: Row[] = [];
  for (const kind of kinds) {
    for (const [step, replicas] of Object.entries(replicasByStep)) {
      const rates = await inTurns(servers, (server, turn) => appliesPerSecond(server, kind, turn, replicas));
      rows.push([`${kind.title}, ${step}`, ...compareContenders('/s', rates)]);
    }
  }
  return { header: [`Server-side apply, ${clients} clients`, ...columnsOf(contenders)], rows };
}

async function installDefinition(server: Identity): Promise<void> {
  using client = new BenchClient(server);
  await client.ask('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    body: JSON.stringify(definition),
  });
  await eventually(() => client.read(pathOf(widgets)));
  await sleep(newKindMs);
}

async function appliesPerSecond(server: Identity, kind: Kind, turn: number, replicas: number): Promise<number> {
  using client = new BenchClient(server, clients);
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  const startedMs = performance.now();
  await each(objectCount, clients, (n) => {
    const name = `object-${turn}-${n}`;
    const body = JSON.stringify(kind.objectOf(name, replicas));
    return client.ask('PATCH', `${pathOf(kind.resource)}/${name}?fieldManager=gitops`, { body, headers });
  });
  return (objectCount * 1_000) / (performance.now() - startedMs);
}

function pathOf({ group, version, plural }: Resource): string {
  return `/apis/${group}/${version}/namespaces/${namespace}/${plural}`;
}

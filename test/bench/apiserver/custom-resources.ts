import { getCondition, type CustomResourceDefinition } from '@wherry/api';
import { poll } from '@wherry/basics';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, each } from '../../harness/control-plane/bench-client.ts';
import { benchDefinition } from '../load/bench-definition.ts';
import { ReadyProbe } from '../processes/ready-probe-process.ts';
import { count, duration, quantile, type Table } from '../report.ts';

const definitions = 1_000;
const atOnce = 8;
const definitionsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const discovery = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';

interface Step {
  readonly name: string;
  readonly tookMs: number;
  /** The 99th percentile of the latency of /readyz during the step. */
  readonly readyMs: number;
}

/** Measures the installation of many CustomResourceDefinitions, the documents that describe them, and a restart. */
export async function customResources(): Promise<Table> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start();
  const steps = await measureSteps(apiserver);
  await apiserver.stop();
  const restartMs = await apiserver.start();
  return {
    header: [`${count(definitions)} CRDs of 30 kB`, ...steps.map(({ name }) => name), 'restart'],
    rows: [
      ['Time', ...steps.map(({ tookMs }) => duration(tookMs)), duration(restartMs)],
      ['/readyz meanwhile, 99th percentile', ...steps.map(({ readyMs }) => duration(readyMs)), ''],
    ],
  };
}

async function measureSteps(apiserver: ApiserverProcess): Promise<Step[]> {
  await using probe = await ReadyProbe.start(apiserver);
  using client = new BenchClient(apiserver.identity, atOnce);
  const measure = async (name: string, work: () => Promise<unknown>): Promise<Step> => {
    const started = performance.now();
    const { ready } = await probe.beside(work);
    return { name, tookMs: performance.now() - started, readyMs: quantile(ready, 0.99) };
  };
  const get = (path: string, accept = 'application/json'): Promise<number> =>
    client.ask('GET', path, { headers: { accept, 'accept-encoding': 'gzip' } });
  // The first definition loads modules that later ones reuse.
  await install(client, definitions);
  return [
    await measure(`install, ${atOnce} at a time`, () => each(definitions, atOnce, (n) => install(client, n))),
    await measure('one more', () => install(client, definitions + 1)),
    await measure('discovery', () => get('/apis', discovery)),
    await measure('first OpenAPI v3 index', () => get('/openapi/v3')),
    await measure('the same after a change', () => change(client, 1).then(() => get('/openapi/v3'))),
  ];
}

/** Creates a definition as `kubectl apply` does, and waits until its kind is served. */
async function install(client: BenchClient, n: number): Promise<void> {
  const definition = benchDefinition(n);
  const applied = { 'kubectl.kubernetes.io/last-applied-configuration': `${JSON.stringify(definition)}\n` };
  definition.metadata.annotations = { ...definition.metadata.annotations, ...applied };
  const query = 'fieldManager=kubectl-client-side-apply&fieldValidation=Strict';
  await client.ask('POST', `${definitionsPath}?${query}`, { body: JSON.stringify(definition) });
  await waitUntilEstablished(client, definition.metadata.name);
  await client.ask('GET', pathOf(n));
}

export async function waitUntilEstablished(client: BenchClient, name: string): Promise<void> {
  const isEstablished = async (): Promise<boolean> => {
    const { status } = JSON.parse(await client.read(`${definitionsPath}/${name}`)) as CustomResourceDefinition;
    return getCondition(status?.conditions, 'Established')?.status === 'True';
  };
  if (!(await poll(isEstablished, { timeoutMs: 300_000 })))
    throw new Error(`the definition ${name} is not established`);
}

function pathOf(n: number): string {
  const { group, names } = benchDefinition(n).spec;
  return `/apis/${group}/v1/namespaces/default/${names.plural}`;
}

async function change(client: BenchClient, n: number): Promise<void> {
  const patch = [{ op: 'add', path: '/spec/versions/0/schema/openAPIV3Schema/description', value: 'changed' }];
  const headers = { 'content-type': 'application/json-patch+json' };
  await client.ask('PATCH', `${definitionsPath}/${benchDefinition(n).metadata.name}`, {
    body: JSON.stringify(patch),
    headers,
  });
}

import { setTimeout as sleep } from 'node:timers/promises';
import { getCondition, type CustomResourceDefinition } from '@wherry/api';
import { ApiserverProcess, type LoopProbe } from '../processes/apiserver-process.ts';
import { BenchClient, benchConfigMap, each } from '../load/bench-client.ts';
import { benchDefinition } from '../load/bench-definition.ts';
import { ReadyProbe } from '../load/ready-probe-process.ts';
import { loadAverages, mebibytes, milliseconds, quantile, table } from '../report.ts';

const definitions = 1_000;
const maxInstallMs = 20_000;
const atOnce = 8;
const pollMs = 20;
const getCount = 100;
const definitionsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const protobuf = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';

type Row = (string | number)[];

/** Installs many CustomResourceDefinitions and measures their installation, changes, reads, documents and a restart. */
export async function customResources(): Promise<string> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start(apiserver.probed());
  const rows: Row[] = [];
  const [first, last] = await beforeRestart(apiserver, rows);
  await apiserver.stop();
  const restartMs = await apiserver.start(apiserver.probed());
  rows.push(['restart, from exec to /readyz', ...figures(restartMs, [], undefined, await apiserver.probe()), '']);
  return [
    table(['beside many definitions', 'time', '/readyz p50 / p99', 'longest work', 'CPU', 'RSS', 'aim'], rows),
    '',
    `Longest work: CPU time between two turns of a timer of 5 ms, p99 / max. A definition took ${milliseconds(first)} ` +
      `beside two others, and ${milliseconds(last)} beside all. ${loadAverages()}`,
  ].join('\n');
}

/** @returns the installation time of one definition before and after all others, in ms */
async function beforeRestart(apiserver: ApiserverProcess, rows: Row[]): Promise<[number, number]> {
  await using probe = await ReadyProbe.start(apiserver);
  using client = new BenchClient(apiserver.identity, atOnce);
  const measure = async <T>(name: string, aim: string, work: () => Promise<T>): Promise<T> => {
    const before = await apiserver.probe();
    const started = performance.now();
    const { result, ready } = await probe.beside(work);
    const tookMs = performance.now() - started;
    rows.push([name, ...figures(tookMs, ready, before, await apiserver.probe()), aim]);
    return result;
  };
  // The first definition loads modules that later ones reuse.
  await measure('one definition, the first of the process', '', () => install(client, definitions + 2));
  await install(client, 0);
  const first = await measure('one definition', '', () => install(client, 1));
  const installed = await measure('', '/readyz p99 50 ms', () => installMany(client));
  rows.at(-1)![0] = `${installed} definitions of 30 kB, ${atOnce} at a time, until established`;
  const last = await measure('one more', 'as the one before', () => install(client, definitions + 3));
  await measure(`${getCount} GETs each of a custom resource and a ConfigMap`, 'p99 20 ms', () => gets(client, rows));
  for (const [name, path, accept] of documents) {
    const headers = { accept, 'accept-encoding': 'gzip' };
    await measure(name, '', () => client.ask('GET', path, { headers }));
    await measure(`${name}, after a change`, '', async () => {
      await change(client, 1, name);
      await client.ask('GET', path, { headers });
    });
  }
  return [first, last];
}

const json = 'application/json';
const documents = [
  ['discovery', '/apis', 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList'],
  ['OpenAPI v3, its index', '/openapi/v3', json],
  ['OpenAPI v2, JSON', '/openapi/v2', json],
  ['OpenAPI v2, protobuf', '/openapi/v2', protobuf],
] as const;

function figures(tookMs: number, ready: number[], before: LoopProbe | undefined, after: LoopProbe): Row {
  return [
    milliseconds(tookMs),
    ready.length === 0 ? '' : `${milliseconds(quantile(ready, 0.5))} / ${milliseconds(quantile(ready, 0.99))}`,
    `${milliseconds(after.heldP99)} / ${milliseconds(after.heldMax)}`,
    milliseconds(after.cpuMs - (before?.cpuMs ?? 0)),
    mebibytes(after.rss),
  ];
}

/** Creates a definition as `kubectl apply` does. @returns the time until it is established, in ms */
async function install(client: BenchClient, n: number): Promise<number> {
  const started = performance.now();
  const definition = benchDefinition(n);
  const applied = { 'kubectl.kubernetes.io/last-applied-configuration': `${JSON.stringify(definition)}\n` };
  definition.metadata.annotations = { ...definition.metadata.annotations, ...applied };
  const query = 'fieldManager=kubectl-client-side-apply&fieldValidation=Strict';
  await client.ask('POST', `${definitionsPath}?${query}`, { body: JSON.stringify(definition) });
  while (!(await isEstablished(client, definition.metadata.name))) await sleep(pollMs);
  await client.ask('GET', pathOf(n));
  return performance.now() - started;
}

/** @returns the number of installed definitions. A busy machine may not reach `DEFINITIONS` in time. */
async function installMany(client: BenchClient): Promise<number> {
  const until = performance.now() + maxInstallMs;
  let installed = 0;
  await each(definitions, atOnce, async (n) => {
    if (performance.now() > until) return;
    await install(client, n + 2);
    installed++;
  });
  return installed;
}

export async function isEstablished(client: BenchClient, name: string): Promise<boolean> {
  const { status } = JSON.parse(await client.read(`${definitionsPath}/${name}`)) as CustomResourceDefinition;
  return getCondition(status?.conditions, 'Established')?.status === 'True';
}

function pathOf(n: number): string {
  const { group, names } = benchDefinition(n).spec;
  return `/apis/${group}/v1/namespaces/default/${names.plural}`;
}

async function change(client: BenchClient, n: number, description: string): Promise<void> {
  const patch = [{ op: 'add', path: '/spec/versions/0/schema/openAPIV3Schema/description', value: description }];
  const headers = { 'content-type': 'application/json-patch+json' };
  await client.ask('PATCH', `${definitionsPath}/${benchDefinition(n).metadata.name}`, {
    body: JSON.stringify(patch),
    headers,
  });
}

async function gets(client: BenchClient, rows: Row[]): Promise<void> {
  const { group, names } = benchDefinition(7).spec;
  const path = pathOf(7);
  const object = { apiVersion: `${group}/v1`, kind: names.kind, metadata: { name: 'one' }, spec: { replicas: 1 } };
  await client.ask('POST', path, { body: JSON.stringify(object) });
  await client.ask('POST', '/api/v1/namespaces/default/configmaps', { body: benchConfigMap('one') });
  for (const [name, url] of [
    ['GET of a custom resource', `${path}/one`],
    ['GET of a ConfigMap', '/api/v1/namespaces/default/configmaps/one'],
  ] as const) {
    const times: number[] = [];
    for (let i = 0; i < getCount; i++) {
      const started = performance.now();
      await client.ask('GET', url);
      times.push(performance.now() - started);
    }
    rows.push([
      name,
      `p50 ${milliseconds(quantile(times, 0.5))}, p99 ${milliseconds(quantile(times, 0.99))}`,
      '',
      '',
      '',
      '',
      '',
    ]);
  }
}

import { existsSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { ApiserverProcess, type Identity } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, each } from '../../harness/control-plane/bench-client.ts';
import { writeKubeconfig } from '../../harness/control-plane/write-kubeconfig.ts';
import { benchDefinition } from '../load/bench-definition.ts';
import { peakBytes } from '../../harness/usage.ts';
import { waitUntilEstablished } from './custom-resources.ts';
import { compareCost, count, mebibytes, type Table } from '../report.ts';
import { UpstreamProcess } from '../../harness/control-plane/upstream-process.ts';

const definitions = 1_000;
const objects = 10_000;
const applyTimeoutMs = 1_800_000;
/** The custom resources are of the first kinds only, because kubectl reads the OpenAPI document of each group. */
const kindCount = 100;

interface Figures {
  readonly definitionsMs: number;
  readonly objectsMs: number;
  readonly unchangedMs: number;
  readonly peakBytes: number;
}

/**
 * `kubectl apply --server-side` of many definitions and custom resources, one after the other, as kubectl does it. If
 * $WHERRY_UPSTREAM names a folder with kube-apiserver and etcd, the same is measured there.
 */
export async function serverSideApply(): Promise<Table> {
  await using server = await ApiserverProcess.prepare();
  await server.start();
  const ours = await measure(server.identity, [server.pid!], server.folder);
  await server.stop();
  await using upstream = await UpstreamProcess.startIfNamed(server);
  const theirs = upstream && (await measure(upstream.identity, upstream.pids, server.folder));
  const crds = `${count(definitions)} CRDs`;
  const resources = `${count(objects)} custom resources`;
  return {
    header: ['kubectl apply --server-side', 'Wherry', 'upstream', 'ratio'],
    rows: [
      [`${crds} of 30 kB`, ...compareCost(ours.definitionsMs, theirs?.definitionsMs)],
      [resources, ...compareCost(ours.objectsMs, theirs?.objectsMs)],
      ['The same again, unchanged', ...compareCost(ours.unchangedMs, theirs?.unchangedMs)],
      [`Peak memory with ${crds} and ${resources}`, ...compareCost(ours.peakBytes, theirs?.peakBytes, mebibytes)],
    ],
  };
}

/** @param pids all processes that store and serve the objects */
async function measure(identity: Identity, pids: readonly number[], parentFolder: string): Promise<Figures> {
  const folder = await mkdtemp(join(parentFolder, 'kubectl-'));
  const file = join(folder, 'objects.json');
  const apply = async (length: number, objectOf: (n: number) => object): Promise<number> => {
    await writeFile(file, Array.from({ length }, (_, n) => JSON.stringify(objectOf(n))).join('\n'));
    const started = performance.now();
    await kubectl(identity, folder, ['apply', '--server-side', '-f', file]);
    return performance.now() - started;
  };
  const definitionsMs = await apply(definitions, benchDefinition);
  using client = new BenchClient(identity);
  await each(definitions, 4, (n) => waitUntilEstablished(client, benchDefinition(n).metadata.name));
  const objectsMs = await apply(objects, customResource);
  const unchangedMs = await apply(objects, customResource);
  const peaks = await Promise.all(pids.map(peakBytes));
  return { definitionsMs, objectsMs, unchangedMs, peakBytes: peaks.reduce((sum, bytes) => sum + bytes) };
}

function customResource(n: number): object {
  const { group, names } = benchDefinition(n % kindCount).spec;
  const metadata = { name: `object-${n}`, namespace: 'default', labels: { app: `app-${n % 50}` } };
  return { apiVersion: `${group}/v1`, kind: names.kind, metadata, spec: { replicas: n % 10 } };
}

async function kubectl(identity: Identity, folder: string, args: readonly string[]): Promise<void> {
  const servers = [`https://127.0.0.1:${identity.port}`];
  const kubeconfig = await writeKubeconfig(join(folder, 'kubeconfig'), { ...identity, servers });
  const global = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${join(folder, 'cache')}`];
  await runProgram(findKubectl(), [...global, ...args], { timeoutMs: applyTimeoutMs });
}

function findKubectl(): string {
  const { WHERRY_CLIENTS: clients, PATH = '' } = process.env;
  const candidates = PATH.split(delimiter).map((folder) => join(folder, 'kubectl'));
  if (clients !== undefined) candidates.unshift(join(clients, 'kubectl-1.36'));
  const found = candidates.find((file) => existsSync(file));
  if (found === undefined)
    throw new Error('no kubectl: set WHERRY_CLIENTS to a folder with kubectl-1.36, or put kubectl in PATH');
  return found;
}

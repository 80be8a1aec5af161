import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ApiserverProcess, peakBytes, writeIdentity } from '../processes/apiserver-process.ts';
import { BenchClient, benchConfigMap, each } from '../load/bench-client.ts';
import type { OverloadResult } from '../load/overload-generator.ts';
import { ReadyProbe } from '../load/ready-probe-process.ts';
import { loadAverages, mebibytes, milliseconds, quantile, table } from '../report.ts';

const run = promisify(execFile);
const generator = fileURLToPath(new URL('../load/overload-generator.ts', import.meta.url));
/** The defaults of --max-requests-inflight and --max-mutating-requests-inflight together. */
const limit = 600;
const runSeconds = 15;
const loadUser = 'load';
const mapCount = 500;
const renewMs = 100;

/** Sends ten times as many requests as the apiserver processes at a time, and measures what must go on meanwhile. */
export async function overload(): Promise<string> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start(apiserver.probed());
  using client = new BenchClient(apiserver.identity);
  await prepare(client);
  const rows: (string | number)[][] = [];
  const before = await apiserver.probe();
  await using probe = await ReadyProbe.start(apiserver);
  for (const times of [1, 10]) {
    const renewals = new AbortController();
    const renewed = renewLease(client, renewals.signal);
    const { result, ready } = await probe.beside(() => generate(apiserver, times * limit));
    renewals.abort();
    const leases = await renewed;
    const { statuses, withoutRetryAfter } = result;
    const rejected = statuses['429'] ?? 0;
    const succeeded = (statuses['200'] ?? 0) + (statuses['201'] ?? 0);
    const others = Object.entries(statuses).filter(([status]) => !['200', '201', '429'].includes(status));
    const { heldP99, heldMax } = await apiserver.probe();
    rows.push([
      `${times * limit}`,
      `${Math.round(succeeded / runSeconds)}/s`,
      `${rejected}, ${withoutRetryAfter} of them`,
      others.map(([status, count]) => `${count} x ${status}`).join(', ') || 'none',
      `${milliseconds(quantile(ready, 0.5))} / ${milliseconds(quantile(ready, 0.99))}`,
      `${leases.failed} of ${leases.timesMs.length + leases.failed}, p99 ${milliseconds(quantile(leases.timesMs, 0.99))}`,
      `${milliseconds(heldP99)} / ${milliseconds(heldMax)}`,
      mebibytes(await peakBytes(apiserver.pid!)),
    ]);
  }
  const header = [
    'requests in flight',
    'successful',
    '429, without Retry-After',
    'other errors',
    '/readyz p50 / p99',
    'failed lease renewals',
    'longest work p99 / max',
    'peak RSS',
  ];
  return [
    table(header, rows),
    '',
    `The aim is a /readyz p99 of 100 ms. RSS before the load: ${mebibytes(before.rss)}. Longest work: CPU time between ` +
      `two turns of a timer of 5 ms. ${loadAverages()}`,
  ].join('\n');
}

/** The admin's requests are exempt from flow control, so the load comes from another user. */
async function prepare(client: BenchClient): Promise<void> {
  const binding = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: loadUser },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: loadUser }],
  };
  const path = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings';
  await client.ask('POST', path, { body: JSON.stringify(binding) });
  const maps = '/api/v1/namespaces/default/configmaps';
  const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'bench' }, spec: {} };
  const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
  await client.ask('POST', leases, { body: JSON.stringify(lease) });
  await each(mapCount, 16, (n) => client.ask('POST', maps, { body: benchConfigMap(`map-${n}`) }));
}

async function generate(apiserver: ApiserverProcess, requests: number): Promise<OverloadResult> {
  const folder = await mkdtemp('/tmp/wherry-bench-');
  const file = join(folder, 'identity.json');
  await writeIdentity(apiserver.identity, file);
  const { stdout } = await run(process.execPath, [generator, file, loadUser, `${requests}`, `${runSeconds}`]);
  await rm(folder, { recursive: true });
  return JSON.parse(stdout) as OverloadResult;
}

/** Renews the Lease of a node as its kubelet does, but more often. */
async function renewLease(client: BenchClient, signal: AbortSignal): Promise<{ timesMs: number[]; failed: number }> {
  const path = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/bench';
  const user = { 'impersonate-user': 'system:node:bench', 'impersonate-group': 'system:nodes' };
  const headers = { ...user, 'content-type': 'application/merge-patch+json' };
  const timesMs: number[] = [];
  let failed = 0;
  while (!signal.aborted) {
    const renewTime = new Date().toISOString().replace('Z', '000Z');
    const started = performance.now();
    try {
      await client.ask('PATCH', path, { body: JSON.stringify({ spec: { renewTime } }), headers });
      timesMs.push(performance.now() - started);
    } catch {
      failed++;
    }
    await sleep(renewMs);
  }
  return { timesMs, failed };
}

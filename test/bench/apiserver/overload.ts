import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@wherry/basics';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, benchConfigMap, each } from '../../harness/control-plane/bench-client.ts';
import type { OverloadResult } from '../load/overload-generator.ts';
import { ReadyProbe } from '../processes/ready-probe-process.ts';
import { peakBytes } from '../../harness/usage.ts';
import { count, duration, mebibytes, perSecond, quantile, type Row, type Table } from '../report.ts';

const generator = fileURLToPath(new URL('../load/overload-generator.ts', import.meta.url));
/** The defaults of --max-requests-inflight and --max-mutating-requests-inflight together. */
const limit = 600;
const runSeconds = 15;
const loadUser = 'load';
const mapCount = 500;
const renewMs = 100;

/** Sends ten times as many requests as the apiserver processes at a time, and measures leases and health checks meanwhile. */
export async function overload(): Promise<Table> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start();
  using client = new BenchClient(apiserver.identity);
  await prepare(client);
  const rows: Row[] = [];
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
    const errors = Object.entries(statuses)
      .filter(([status]) => !['200', '201', '429'].includes(status))
      .map(([status, responses]) => `${count(responses)} with ${status === '0' ? 'no response' : `status ${status}`}`);
    if (withoutRetryAfter > 0) errors.push(`${count(withoutRetryAfter)} without Retry-After`);
    rows.push([
      `${count(times * limit)} requests at once`,
      perSecond(succeeded / runSeconds),
      count(rejected),
      errors.join(', ') || 'none',
      duration(quantile(ready, 0.99)),
      `${leases.failed} of ${leases.sent}`,
      mebibytes(await peakBytes(apiserver.pid!)),
    ]);
  }
  const columns = ['successful', 'status 429', 'other errors', '/readyz, 99th percentile', 'failed lease renewals'];
  return { header: ['Overload', ...columns, 'peak memory'], rows };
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
  const args = [generator, await apiserver.writeIdentity(), loadUser, `${requests}`, `${runSeconds}`];
  return JSON.parse(await runProgram(process.execPath, args, { timeoutMs: 300_000 })) as OverloadResult;
}

/** Renews the Lease of a node as its kubelet does, but more often. */
async function renewLease(client: BenchClient, signal: AbortSignal): Promise<{ sent: number; failed: number }> {
  const path = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/bench';
  const user = { 'impersonate-user': 'system:node:bench', 'impersonate-group': 'system:nodes' };
  const headers = { ...user, 'content-type': 'application/merge-patch+json' };
  let sent = 0;
  let failed = 0;
  for (; !signal.aborted; sent++) {
    const renewTime = new Date().toISOString().replace('Z', '000Z');
    try {
      await client.ask('PATCH', path, { body: JSON.stringify({ spec: { renewTime } }), headers });
    } catch {
      failed++;
    }
    await sleep(renewMs);
  }
  return { sent, failed };
}

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { accessControl } from './apiserver/access-control.ts';
import { apiserverLoad } from './apiserver/apiserver-load.ts';
import { applies } from './apiserver/applies.ts';
import { auditLog } from './apiserver/audit-log.ts';
import { customResources } from './apiserver/custom-resources.ts';
import { objectMemory } from './apiserver/object-memory.ts';
import { overload } from './apiserver/overload.ts';
import { podCreates } from './apiserver/pod-creates.ts';
import { readPath } from './apiserver/read-path.ts';
import { readiness } from './apiserver/readiness.ts';
import { serverSideApply } from './apiserver/server-side-apply.ts';
import { trace } from './apiserver/trace.ts';
import { tracing } from './apiserver/tracing.ts';
import { atRest } from './at-rest/at-rest.ts';
import { idleHour } from './at-rest/idle-hour.ts';
import { apiAddress } from './cluster/api-address.ts';
import { compose } from './cluster/compose.ts';
import { controlPlaneBySeed } from './cluster/control-plane-by-seed.ts';
import { dashboard } from './cluster/dashboard.ts';
import { hostsApply } from './cluster/hosts-apply.ts';
import { namedClusters } from './cluster/named-clusters.ts';
import { packageStart } from './cluster/package-start.ts';
import { operatorPlans } from './cluster/check-operator.ts';
import { playAndWhy } from './cluster/play.ts';
import { playground } from './cluster/playground.ts';
import { rehearsals } from './cluster/rehearse.ts';
import { standalone, standaloneLoad } from './cluster/standalone.ts';
import { up } from './cluster/up.ts';
import { volumeMove } from './cluster/volume-move.ts';
import { withHeadlines, withRun } from './comparisons.ts';
import { markdownOf, withMeasurement } from './document.ts';
import { clusterLimit, clusterLoad } from './large-cluster/cluster-load.ts';
import { scheduling } from './large-cluster/scheduling.ts';
import { addOnMemory } from './node/add-on-memory.ts';
import { criKubelet } from './node/cri-kubelet.ts';
import { csiPodStart } from './node/csi-pod-start.ts';
import { dns } from './node/dns.ts';
import { manyPods } from './node/many-pods.ts';
import { memory } from './node/memory.ts';
import { nodeAtRest } from './node/node-at-rest.ts';
import { podNetwork } from './node/pod-network.ts';
import { podStart } from './node/pod-start.ts';
import { proxyNftables } from './node/proxy-nftables.ts';
import { proxySync } from './node/proxy-sync.ts';
import type { Part } from './report.ts';
import { etcdComparison } from './store/etcd-comparison.ts';
import { failover } from './store/failover.ts';
import { usedCluster } from './used-cluster/used-cluster.ts';
import { usedHost } from './used-cluster/used-host.ts';

/**
 * `npm run bench -- [--write] [part...]` measures and prints Markdown. With --write, it also updates the tables that
 * docs/benchmarks.md has, and the figures of the README.
 */
const parts: Record<string, Part> = {
  readiness,
  'apiserver-load': apiserverLoad,
  applies,
  'pod-creates': podCreates,
  'access-control': accessControl,
  'audit-log': auditLog,
  trace,
  tracing,
  'read-path': readPath,
  'object-memory': objectMemory,
  overload,
  'custom-resources': customResources,
  'server-side-apply': serverSideApply,
  'pod-start': podStart,
  'many-pods': manyPods,
  'cri-kubelet': criKubelet,
  'csi-pod-start': csiPodStart,
  'pod-network': podNetwork,
  'proxy-sync': proxySync,
  'proxy-nftables': proxyNftables,
  'at-rest': atRest,
  'idle-hour': idleHour,
  'used-cluster': usedCluster,
  'used-host': usedHost,
  'node-at-rest': nodeAtRest,
  memory,
  'add-on-memory': addOnMemory,
  'etcd-comparison': etcdComparison,
  standalone,
  'standalone-load': standaloneLoad,
  'package-start': packageStart,
  'control-plane-by-seed': controlPlaneBySeed,
  play: playAndWhy,
  playground,
  'check-operator': operatorPlans,
  rehearse: rehearsals,
  scheduling,
  'cluster-load': clusterLoad,
  'cluster-limit': clusterLimit,
  dashboard,
  dns,
  compose,
  up,
  'named-clusters': namedClusters,
  'hosts-apply': hostsApply,
  'volume-move': volumeMove,
  failover,
  'api-address': apiAddress,
};
/** These parts start containers or write rules, so they run in a sandbox. */
const inSandbox = [
  'pod-start',
  'many-pods',
  'cri-kubelet',
  'csi-pod-start',
  'proxy-nftables',
  'pod-network',
  'at-rest',
  'idle-hour',
  'used-host',
  'node-at-rest',
  'memory',
  'up',
  'named-clusters',
  'compose',
  'hosts-apply',
  'volume-move',
  'failover',
  'api-address',
];

const { values, positionals } = parseArgs({
  options: { write: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const chosen = positionals.length > 0 ? positionals : Object.keys(parts);
for (const name of chosen) {
  const part = parts[name];
  if (!part) throw new Error(`unknown part ${name}; the parts are ${Object.keys(parts).join(', ')}`);
  if (inSandbox.includes(name) && process.env['WHERRY_SANDBOX'] !== '1') {
    const command = [process.execPath, import.meta.filename, name, ...(values.write ? ['--write'] : [])];
    execFileSync(fileURLToPath(new URL('../../scripts/sandbox', import.meta.url)), command, { stdio: 'inherit' });
    continue;
  }
  const table = await part();
  process.stdout.write(`\n${markdownOf(table, [`\`${name}\``])}`);
  if (!values.write) continue;
  const date = new Date().toISOString().slice(0, 10);
  update('docs/benchmarks.md', (page) => withMeasurement(page, { part: name, table, date, machine: machine() }));
  const benchmarks = update('docs/benchmarks.md', (page) => withRun(page, table));
  update('README.md', (readme) => withHeadlines(readme, benchmarks));
}

/** Changes a file of the repository, and returns its new text. */
function update(path: string, change: (text: string) => string): string {
  const file = new URL(`../../${path}`, import.meta.url);
  const text = change(readFileSync(file, 'utf8'));
  writeFileSync(file, text);
  return text;
}

function machine(): string {
  const gib = Math.round(totalmem() / 2 ** 30);
  return `${cpus().length} cores (${cpus()[0]?.model.trim()}), ${gib} GiB, Node ${process.versions.node}`;
}

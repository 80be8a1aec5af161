import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { accessControl } from './access-control.ts';
import { addOnMemory } from './add-on-memory.ts';
import { apiserverLoad } from './apiserver-load.ts';
import { auditLog } from './audit-log.ts';
import { clusterLoad } from './cluster-load.ts';
import { compose } from './compose.ts';
import { customResources } from './custom-resources.ts';
import { dns } from './dns.ts';
import { etcdComparison } from './etcd-comparison.ts';
import { failover } from './failover.ts';
import { manyPods } from './many-pods.ts';
import { memory } from './memory.ts';
import { objectMemory } from './object-memory.ts';
import { overload } from './overload.ts';
import { packageStart } from './package-start.ts';
import { podNetwork } from './pod-network.ts';
import { podStart } from './pod-start.ts';
import { proxySync } from './proxy-sync.ts';
import { readPath } from './read-path.ts';
import { readiness } from './readiness.ts';
import type { Part } from './report.ts';
import { serverSideApply } from './server-side-apply.ts';
import { standalone, standaloneLoad } from './standalone.ts';
import { trace } from './trace.ts';

/**
 * `npm run bench -- [--write] [part...]` measures and prints Markdown. With --write, it also inserts the results into
 * docs/benchmarks.md, between the markers of each part.
 */
const parts: Record<string, Part> = {
  readiness,
  'apiserver-load': apiserverLoad,
  'access-control': accessControl,
  'audit-log': auditLog,
  trace,
  'read-path': readPath,
  'object-memory': objectMemory,
  overload,
  'custom-resources': customResources,
  'server-side-apply': serverSideApply,
  'pod-start': podStart,
  'many-pods': manyPods,
  'pod-network': podNetwork,
  'proxy-sync': proxySync,
  memory,
  'add-on-memory': addOnMemory,
  'etcd-comparison': etcdComparison,
  standalone,
  'standalone-load': standaloneLoad,
  'package-start': packageStart,
  'cluster-load': clusterLoad,
  dns,
  compose,
  failover,
};
/** These parts use the cluster of scripts/up, so they run in a sandbox. */
const withCluster = ['pod-start', 'many-pods', 'memory'];
const documentPath = fileURLToPath(new URL('../../docs/benchmarks.md', import.meta.url));

const { values, positionals } = parseArgs({
  options: { write: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const chosen = positionals.length > 0 ? positionals : Object.keys(parts);
for (const name of chosen) {
  const part = parts[name];
  if (!part) throw new Error(`no part ${name}; there are ${Object.keys(parts).join(', ')}`);
  if (withCluster.includes(name) && process.env['WHERRY_SANDBOX'] !== '1') {
    const command = [process.execPath, import.meta.filename, name, ...(values.write ? ['--write'] : [])];
    execFileSync(fileURLToPath(new URL('../../scripts/sandbox', import.meta.url)), command, { stdio: 'inherit' });
    continue;
  }
  const text = `${(await part()).trim()}\n\n_Measured with \`npm run bench -- ${name}\` on ${machine()}._\n`;
  process.stdout.write(`\n## ${name}\n\n${text}`);
  if (values.write) replaceSection(name, text);
}

function replaceSection(name: string, text: string): void {
  const document = readFileSync(documentPath, 'utf8');
  const [open, close] = [`<!-- bench:${name} -->\n`, `<!-- /bench:${name} -->`];
  const [from, to] = [document.indexOf(open), document.indexOf(close)];
  if (from < 0 || to < from) {
    // The other parts are still measured, which takes long.
    process.stderr.write(`not written: ${documentPath} has no section ${open}`);
    process.exitCode = 1;
    return;
  }
  writeFileSync(documentPath, document.slice(0, from + open.length) + text + document.slice(to));
}

function machine(): string {
  const gib = Math.round(totalmem() / 2 ** 30);
  return `${cpus().length} cores (${cpus()[0]?.model.trim()}), ${gib} GiB, Node ${process.versions.node}, ${new Date().toISOString().slice(0, 10)}`;
}

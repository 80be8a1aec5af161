import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { poll, runProgram } from '@wherry/basics';
import { daemonEnvironment } from '../../../apps/wherry/src/host/processes/processes.ts';
import { kubeconfigOf } from '../../../apps/standalone/src/cluster/kubeconfig.ts';
import { BenchClient, each } from '../../harness/control-plane/bench-client.ts';
import { ApiserverProcess, stopServer } from '../../harness/control-plane/apiserver-process.ts';
import { residentBytes } from '../../harness/usage.ts';
import { compareCost, count, mebibytes, median, type Table } from '../report.ts';

const many = Number(process.env['BENCH_SERVICES'] ?? 10_000);
const few = 10;
const changes = 15;
const connections = 3_000;
const main = fileURLToPath(new URL('../../../apps/kube-proxy/src/main.ts', import.meta.url));
const slicesPath = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

const numbered = (prefix: string, n: number): string => `${prefix}.${1 + (n >> 8)}.${n & 255}`;
const clusterIP = (n: number): string => numbered('10.96', n);
const microseconds = (ms: number): string => `${Math.round(ms * 1_000)} µs`;

/**
 * Compares the nftables modes of Wherry's and upstream's kube-proxy, one after the other with the same apiserver. The
 * rules are those of the sandbox, and all endpoints are local addresses of it.
 */
export async function proxyNftables(): Promise<Table> {
  if (process.env['WHERRY_SANDBOX'] === undefined) throw new Error('proxy-nftables must run in scripts/sandbox');
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start();
  using client = new BenchClient(apiserver.identity);
  await runProgram('ip', ['route', 'replace', 'local', '10.128.0.0/9', 'dev', 'lo']);
  await using server = createServer((socket) =>
    socket.on('error', () => socket.destroy()).end(socket.localAddress ?? ''),
  );
  await once(server.listen(8080, '0.0.0.0'), 'listening');
  const commands = await prepareProxies(apiserver, client);

  await createServices(client, 0, few);
  const small: number[] = [];
  for (const command of commands) small.push(await withProxy(command, few, () => connectMs(few)));
  await createServices(client, few, many);
  const large: Figures[] = [];
  for (const [turn, command] of commands.entries()) {
    const measure = async (pid: number, startMs: number): Promise<Figures> => ({
      startMs,
      firstSyncMs: await firstSyncMs(),
      changeMs: await changeMs(client, turn),
      connectMs: await connectMs(many),
      bytes: await residentBytes(pid),
    });
    large.push(await withProxy(command, many, measure));
  }
  const row = (key: keyof Figures, format?: (value: number) => string) =>
    compareCost(large[0]![key], large[1]?.[key], format);
  return {
    header: [`nftables mode with ${count(many)} Services`, 'Wherry', 'upstream', 'ratio'],
    rows: [
      ['From the start of kube-proxy until Services work', ...row('startMs')],
      ['The first sync alone', ...row('firstSyncMs')],
      ['From a request that changes endpoints until connections reach them', ...row('changeMs')],
      ['Opening a connection', ...row('connectMs', microseconds)],
      [`The same with ${few} Services`, ...compareCost(small[0]!, small[1], microseconds)],
      ['Memory of kube-proxy', ...row('bytes', mebibytes)],
    ],
  };
}

type Figures = Record<'startMs' | 'firstSyncMs' | 'changeMs' | 'connectMs' | 'bytes', number>;

/** Creates the Node and a kubeconfig. Returns the command of Wherry's kube-proxy, and that of upstream's if it is named. */
async function prepareProxies({ folder, identity }: ApiserverProcess, client: BenchClient): Promise<string[][]> {
  const status = { addresses: [{ type: 'InternalIP', address: '10.128.0.1' }] };
  await client.ask('POST', '/api/v1/nodes', { body: JSON.stringify({ metadata: { name: 'node1' }, status }) });
  const kubeconfig = join(folder, 'kubeconfig');
  const url = `https://127.0.0.1:${identity.port}`;
  await writeFile(kubeconfig, JSON.stringify(kubeconfigOf({ ...identity, servers: [url] })), { mode: 0o600 });
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    '--hostname-override=node1',
    '--cluster-cidr=10.128.0.0/9',
    '--proxy-mode=nftables',
    // The size of the table of tracked connections belongs to the host, not to the sandbox.
    '--conntrack-max-per-core=0',
  ];
  const upstream = process.env['WHERRY_UPSTREAM'];
  const programs = [[process.execPath, main], ...(upstream === undefined ? [] : [[join(upstream, 'kube-proxy')]])];
  return programs.map((program) => [...program, ...flags]);
}

function createServices(client: BenchClient, from: number, to: number): Promise<void> {
  return each(to - from, 16, async (offset) => {
    const n = from + offset;
    const name = `service-${n}`;
    const service = { metadata: { name }, spec: { clusterIP: clusterIP(n), ports: [{ name: 'http', port: 80 }] } };
    const slice = {
      metadata: { name, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 8080 }],
      endpoints: endpointsOf(n, 200),
    };
    await client.ask('POST', '/api/v1/namespaces/default/services', { body: JSON.stringify(service) });
    await client.ask('POST', slicesPath, { body: JSON.stringify(slice) });
  });
}

function endpointsOf(n: number, secondByte: number): object[] {
  return [secondByte, secondByte + 1].map((byte) => ({ addresses: [numbered(`10.${byte}`, n)], nodeName: 'node2' }));
}

/** Starts a kube-proxy without any rules in the kernel, and calls `measure` when the last Service works. */
async function withProxy<T>(
  command: readonly string[],
  services: number,
  measure: (pid: number, startMs: number) => Promise<T>,
): Promise<T> {
  const fromMs = performance.now();
  const env = { ...process.env, ...daemonEnvironment(command) };
  const child = spawn(command[0]!, command.slice(1), { env, stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  child.stderr.on('data', (data: Buffer) => (log = (log + data.toString()).slice(-4_000)));
  const works = async (): Promise<boolean> => {
    if (child.exitCode !== null) throw new Error(`kube-proxy ended:\n${log}`);
    // Until the rules exist, the sandbox's gateway rejects the connection.
    return ask(services - 1).then(Boolean, () => false);
  };
  try {
    if (!(await poll(works, { timeoutMs: 900_000, intervalMs: 20 }))) throw new Error(`no Service works:\n${log}`);
    return await measure(child.pid!, performance.now() - fromMs);
  } finally {
    await stopServer(child);
    await runProgram('nft', ['flush', 'ruleset'], { timeoutMs: 300_000 });
  }
}

/** Reads the duration from kube-proxy's metrics. */
async function firstSyncMs(): Promise<number> {
  const pattern = /^kubeproxy_sync_full_proxy_rules_duration_seconds_sum\{ip_family="IPv4"\} (\S+)/m;
  let seconds = 0;
  const isReported = async (): Promise<boolean> => {
    seconds = Number(pattern.exec(await (await fetch('http://127.0.0.1:10249/metrics')).text())?.[1]);
    return seconds > 0;
  };
  if (!(await poll(isReported, { timeoutMs: 60_000 }))) throw new Error('kube-proxy reports no sync');
  return seconds * 1_000;
}

/** Replaces both endpoints of single Services. */
async function changeMs(client: BenchClient, turn: number): Promise<number> {
  const samples: number[] = [];
  for (let round = 0; round < changes; round++) {
    // Neither proxy delays a change that comes more than --iptables-min-sync-period after the last one.
    await sleep(1_100);
    const n = (turn * changes + round) % many;
    const body = JSON.stringify({ endpoints: endpointsOf(n, 210 + 2 * turn) });
    const headers = { 'content-type': 'application/merge-patch+json' };
    const before = await ask(n);
    const hasChanged = async (): Promise<boolean> => Number((await ask(n)).split('.')[1]) >= 210 + 2 * turn;
    const fromMs = performance.now();
    await client.ask('PATCH', `${slicesPath}/service-${n}`, { body, headers });
    if (!(await poll(hasChanged, { timeoutMs: 300_000, intervalMs: 2 }))) throw new Error(`${before} still answers`);
    samples.push(performance.now() - fromMs);
  }
  return median(samples);
}

/** Measures TCP's handshake, whose first packet passes the rules, with Services from all over the range. */
async function connectMs(services: number): Promise<number> {
  const samples: number[] = [];
  for (let round = 0; round < connections; round++) {
    const fromMs = performance.now();
    await ask((round * 7_919) % services, () => samples.push(performance.now() - fromMs));
  }
  // The first connections also compile the client.
  return median(samples.slice(connections / 2));
}

/** Connects to a Service, and returns the address of the endpoint that answers. */
async function ask(n: number, onConnect?: () => void): Promise<string> {
  const socket = connect({ host: clusterIP(n), port: 80, timeout: 10_000 }, onConnect);
  socket.on('timeout', () => socket.destroy(new Error(`service-${n} does not answer`)));
  return Buffer.concat(await socket.toArray()).toString();
}

// Runs the commands that need no Linux host against a cluster whose data is in a folder.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { checkOperator, startCluster } from 'wherry';
import { RestClient } from 'wherry/client';

const command = 'node_modules/wherry/dist/bin/wherry.cjs';
const wherry = async (...args) => (await promisify(execFile)(process.execPath, [command, ...args])).stdout;

await using cluster = await startCluster({ store: { path: 'data' } });
process.env.KUBECONFIG = await cluster.writeKubeconfig();
await wherry('apply', '-f', 'web.yaml');
await wherry('rollout', 'status', 'deployment/web');
assert.match(await wherry('get', 'deployments'), /^web +2\/2 /m);
assert.match(await wherry('rehearse', 'apply', '-f', 'web.yaml'), /No workload or Service is affected/);
await testDashboard();
await testEnvtest();
if (process.platform !== 'win32') await testCheckOperator();
// This option reads a manifest from the package.
await (await startCluster({ realistic: true, verticalAutoscaler: true })).stop();

async function testDashboard() {
  await using dashboard = start(process.execPath, [command, 'dashboard', '--no-browser']);
  const [line] = await once(createInterface({ input: dashboard.child.stdout }), 'line');
  const page = await fetch(new URL('/', /http:\S+/.exec(line)[0]));
  assert.match(await page.text(), /<html/);
}

async function testCheckOperator() {
  const operator = [process.execPath, 'operator.mjs'];
  const [text, report] = await Promise.all([
    wherry('check-operator', 'web.yaml', '--plan=kill', '--settle=300ms', '--', ...operator),
    checkOperator({ scenario: 'web.yaml', plans: ['kill'], settle: '300ms', command: operator }),
  ]);
  for (const one of [text, report.text]) assert.match(one, /Plans: 1 passed, 0 with a finding, 0 undecided/);
}

async function testEnvtest() {
  const folder = (await wherry('envtest', '--bin-dir', 'assets')).trim();
  const launch = (name, ...args) =>
    process.platform === 'win32'
      ? start('cmd.exe', ['/d', '/c', join('assets', `${name}.cmd`), ...args])
      : start(join(folder, name), args);
  const [etcdUrl, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
  await using etcd = launch('etcd', `--listen-client-urls=${etcdUrl}`, '--data-dir=etcd');
  await waitUntilServing(etcd.child, () => fetch(`${etcdUrl}/health`));
  const flags = ['--cert-dir=certs', '--bind-address=127.0.0.1', `--secure-port=${port}`, `--etcd-servers=${etcdUrl}`];
  await using apiserver = launch('kube-apiserver', ...flags);
  await waitUntilServing(apiserver.child, async () => {
    const ca = await readFile('certs/apiserver.crt', 'utf8');
    await using client = new RestClient({ servers: [`https://127.0.0.1:${port}`], ca });
    await client.raw({ method: 'GET', path: '/healthz' });
  });
}

function start(program, args) {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  return { child, [Symbol.asyncDispose]: () => (child.kill(), closed) };
}

async function waitUntilServing(child, request) {
  for (const deadline = Date.now() + 60_000; ; await sleep(50)) {
    try {
      return await request();
    } catch (error) {
      if (child.exitCode !== null || Date.now() > deadline) throw error;
    }
  }
}

async function freePort() {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  return server.address().port;
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { programPath } from '@wherry/bundle/program-path';
import { expect, onTestFinished, test } from 'vitest';
import { eventually } from '../../harness/wait.ts';
import { deployment, object, webhook, withSecret } from './parts.ts';
import { loss, startSource } from './source-cluster.ts';

test('no value of a Secret is kept or needed', async () => {
  const { wherry, file, read, play, cluster } = await startSource([deployment('web', withSecret('web', 'key'))]);
  // This puts the value into an annotation too.
  await wherry('apply', '-f', file(object('v1', 'Secret', { stringData: { key: 'opensesame' } })));
  await cluster.clock.advance('10s');
  const values = new RegExp(`opensesame|${btoa('opensesame')}`);
  expect((await wherry('get', 'secret', 'web', '-o', 'yaml')).out).toMatch(values);
  expect(JSON.stringify(await read())).not.toMatch(values);
  expect((await play(loss)).of['deployment/web']?.verdict).toBe('away');
});

test('a kept copy has the state after the change and a dashboard, and connects to nothing', async () => {
  let connections = 0;
  await using trap = createServer((socket) => void (connections++, socket.destroy())).listen(0, '127.0.0.1');
  await once(trap, 'listening');
  const { port } = trap.address() as AddressInfo;
  const { wherry, file, cluster, kubeconfig, folder } = await startSource([]);
  const marker = join(folder, 'has-run');
  const hook = webhook({ clientConfig: { url: `https://127.0.0.1:${port}/` } });
  const container = {
    command: ['sh', '-c', `touch ${marker}; sleep 9999`],
    readinessProbe: { tcpSocket: { host: '127.0.0.1', port } },
  };
  await cluster.apply(deployment('web', { container, spec: { replicas: 2 } }));
  await cluster.clock.advance('10s');
  await cluster.apply(hook);

  const child = spawn(process.execPath, [
    programPath('wherry'),
    'rehearse',
    'lose',
    'node-0',
    '--keep',
    '--no-browser',
    `--kubeconfig=${kubeconfig}`,
  ]);
  onTestFinished(() => void child.kill());
  let text = '';
  child.stderr.on('data', (chunk) => (text += chunk));
  await eventually(() => expect(text).toContain('Press Ctrl+C'));
  const ofCopy = /KUBECONFIG=(\S+)/.exec(text)![1]!;
  const inCopy = (...args: string[]) => wherry(...args, `--kubeconfig=${ofCopy}`);
  expect((await fetch(/http:\S+/.exec(text)![0])).status).toBe(200);
  expect((await inCopy('get', 'nodes')).out).toMatch(/node-0 +NotReady.*\nnode-1 +Ready/);

  const service = { namespace: 'default', name: 'web', port };
  const api = {
    group: 'example.com',
    version: 'v1',
    groupPriorityMinimum: 1,
    versionPriority: 1,
    service,
    insecureSkipTLSVerify: true,
  };
  const outside = [
    hook,
    object('v1', 'Service', { spec: { type: 'ExternalName', externalName: '127.0.0.1' } }),
    object('apiregistration.k8s.io/v1', 'APIService', { spec: api }, 'v1.example.com'),
  ];
  expect((await inCopy('apply', '-f', file(...outside))).code).toBe(0);
  await eventually(async () =>
    expect((await inCopy('get', 'apiservice', 'v1.example.com', '-o', 'json')).out).toContain('is simulated'),
  );
  await inCopy('scale', 'deployment/web', '--replicas=3');
  await eventually(async () => expect((await inCopy('get', 'deployment/web')).out).toContain('3/3'));
  expect((await inCopy('get', 'componentstatus', 'scheduler')).out).toContain('has no port');
  expect([connections, existsSync(marker)]).toEqual([0, false]);

  expect((await wherry('get', 'deployment/web')).out).toContain('2/2');
  await wherry('run', 'control', '--image=app');
  expect(connections, 'the real cluster calls its webhook').toBeGreaterThan(0);
  child.kill('SIGKILL');
  await eventually('the copy has ended with the command', () => !existsSync(ofCopy));
});

test('neither a malformed Secret nor a verbose log shows a value', async () => {
  const { wherry, folder } = await startSource([]);
  const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: a}\n';
  const bodies = [
    'stringData: {a: *sesame}',
    'stringData: {a:sesame}',
    'data: {a: sesame!}',
    'stringdata: {a: sesame}',
  ];
  for (const text of ['PASSWORD=sesame', ...bodies.map((body) => secret + body)]) {
    writeFileSync(join(folder, 'secret.yaml'), text);
    expect
      .soft(await wherry('rehearse', 'apply', '-f', 'secret.yaml'), text)
      .toEqual({ code: 1, out: '', err: expect.not.stringContaining('sesame') });
  }
  expect((await wherry('rehearse', '-v=8')).err).toMatch(/^error: -v must be below 8/);
});

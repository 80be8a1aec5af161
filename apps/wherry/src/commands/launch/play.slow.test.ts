import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { mainFileOf } from '@wherry/harness/programs';
import { run as runProcess } from '@wherry/harness/run';
import { afterAll, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';

const folder = temporaryFolder(afterAll);
const timeout = 180_000;

async function play(...args: string[]) {
  const child = spawn(process.execPath, [mainFileOf('wherry'), 'play', '--json', ...args], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  if (!args.includes('--exit-on-stdin-close')) child.stdin.end();
  const ended = once(child, 'close');
  const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
  const ready = JSON.parse(line) as { kubeconfig: string; server: string; dashboard: string };
  const run = async (...argv: string[]) =>
    (await runCommand(argv, { folder, env: { KUBECONFIG: ready.kubeconfig } })).out;
  const stop = (signal: NodeJS.Signals = 'SIGTERM') => (child.kill(signal), ended);
  return { ...ready, input: child.stdin, ended, run, stop, [Symbol.asyncDispose]: async () => void (await stop()) };
}

async function refusal(...args: string[]): Promise<string> {
  const command = [mainFileOf('wherry'), 'play', '--json', ...args];
  const { code, stdout, stderr } = await runProcess(process.execPath, command, { cwd: folder });
  expect([code, stdout, stderr.split('\n').length]).toEqual([1, '', 2]);
  return stderr;
}

test('a data folder keeps the objects, serves one cluster at a time, and is refused when damaged', {
  timeout,
}, async () => {
  writeFileSync(join(folder, 'map.yaml'), '{apiVersion: v1, kind: ConfigMap, metadata: {name: kept}}');
  await using first = await play('--data-dir=data', '--nodes=2', '-f', 'map.yaml');
  expect((await fetch(first.dashboard)).status).toBe(200);
  expect(await first.run('get', 'nodes', '-o', 'name')).toBe('node/node-0\nnode/node-1\n');
  expect(await refusal('--data-dir=data')).toContain('another cluster is using the data folder');
  await first.stop();
  // The command waits only a second for its cluster.
  await eventually(async () => expect(await first.run('version', '-o', 'json')).not.toContain('serverVersion'));
  const key = join(folder, 'data/pki/sa.key');
  renameSync(key, `${key}.saved`);
  expect(await refusal('--data-dir=data')).toContain(`${key} is missing`);
  renameSync(`${key}.saved`, key);
  for (const file of ['kubeconfig', 'pki/apiserver.crt', 'pki/sa.pub']) writeFileSync(join(folder, 'data', file), '');
  await using second = await play('--data-dir=data', '--nodes=1');
  expect(await second.run('get', 'configmap/kept', 'node/node-0', '-o', 'name')).toBe('configmap/kept\nnode/node-0\n');
  expect(await second.run('top', 'nodes', '--no-headers')).toMatch(/^node-0 .*\n$/);
  await second.stop();
  const store = join(folder, 'data/store');
  for (const name of readdirSync(store, { recursive: true, encoding: 'utf8' }))
    if (/MANIFEST/.test(name)) writeFileSync(join(store, name), 'damaged');
  await eventually(async () =>
    expect(await refusal('--data-dir=data')).toContain('cannot be opened, and may be damaged'),
  );
});

test('pods run programs without --json, except in a data folder that was used without them', { timeout }, async () => {
  const firstLine = async (...args: string[]): Promise<string> => {
    const child = spawn(process.execPath, [mainFileOf('wherry'), 'play', '--no-browser', ...args], { cwd: folder });
    const [line] = (await once(createInterface({ input: child.stdout }), 'line')) as [string];
    child.kill();
    // The cluster's process shares the error stream, so this also waits for it.
    await once(child, 'close');
    return line;
  };
  expect(await firstLine()).toContain('Its pods run shell scripts');
  await firstLine('--json', '--data-dir=old');
  expect(await firstLine('--data-dir=old')).toContain('No programs run in its pods. With --programs');
  await firstLine('--data-dir=old', '--programs');
  expect(await firstLine('--data-dir=old')).toContain('Its pods run shell scripts');
});

test('--images adds simulated images', { timeout }, async () => {
  writeFileSync(join(folder, 'shop.yaml'), '{names: [shop], ports: [80], page: open}');
  await using cluster = await play('--images=shop.yaml');
  await cluster.run('run', 'shop', '--image=shop');
  await eventually(async () => expect(await cluster.run('exec', 'shop', '--', 'curl', '-s', 'localhost')).toBe('open'));
  writeFileSync(join(folder, 'shop.yaml'), 'names: [shop');
  expect(await refusal('--images=shop.yaml')).toMatch(/simulated images in .*shop.yaml: .* line 1/);
});

test('the cluster ends and removes its kubeconfig when the command is killed', { timeout }, async () => {
  await using cluster = await play();
  expect(existsSync(cluster.kubeconfig)).toBe(true);
  await cluster.stop('SIGKILL');
  await eventually(() => expect(existsSync(cluster.kubeconfig)).toBe(false));
});

test('--exit-on-stdin-close stops the cluster at the end of the input', { timeout }, async () => {
  await using cluster = await play('--exit-on-stdin-close', '--nodes=1');
  cluster.input.write('ignored\n');
  expect(await cluster.run('get', 'nodes', '-o', 'name')).toBe('node/node-0\n');
  cluster.input.end();
  expect(await cluster.ended).toEqual([0, null]);
  expect(existsSync(cluster.kubeconfig)).toBe(false);
});

test('bad input is refused with one line', { timeout }, async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await refusal(`--port=${port}`)).toBe(`error: the port ${port} is in use. Choose another one with --port\n`);
  expect(await refusal(`--dashboard-port=${port}`)).toContain('Choose another one with --dashboard-port');
  expect(await refusal('--nodes=-1')).toContain('--nodes must be from 0 to 5000');
  expect(await refusal('-f', 'absent.yaml')).toContain('absent.yaml');
  mkdirSync(join(folder, 'photos/2020'), { recursive: true });
  expect(await refusal('--data-dir=photos')).toContain('contains other files');
});

// Runs `wherry play`, `wherry lesson`, and those commands of kubectl that use files, ports or other programs of the operating system.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { delimiter, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

const command = 'node_modules/wherry/dist/bin/wherry.cjs';
const timeout = 300_000;

await withPlay(async ({ dashboard }) => {
  assert.match(await download(new URL('/', dashboard)), /<html/);
  await wherry('rollout', 'status', 'deployment/web');
  await testStreams();
  await testPorts();
  await testFiles();
  await testDiffAndEdit();
  await testKubeconfigs();
});
// The second start opens the folder of the first. On Windows, the first one has ended without a shutdown.
await withPlay(async () => assert.match(await wherry('delete', 'configmap', 'page'), /deleted/));
await testLesson();

async function withPlay(test) {
  await using play = start('play', '--json', '--programs', '--data-dir', 'données de play', '-f', 'web.yaml');
  const ready = JSON.parse(await play.waitFor(/^{.*/));
  process.env.KUBECONFIG = ready.kubeconfig;
  await test(ready);
}

async function testStreams() {
  assert.equal(await withInput('a\r\nb\n', 'exec', '-i', 'deployment/web', '--', 'cat'), 'a\r\nb\n');
  await assert.rejects(wherry('exec', 'deployment/web', '--', 'sh', '-c', 'exit 7'), { code: 7 });
  await wherry('run', 'hello', '--image=busybox', '--', 'sh', '-c', 'hostname | grep ^h; sleep 3600');
  await wherry('wait', '--for=condition=Ready', 'pod/hello', '--timeout=120s');
  await using logs = start('logs', '--follow', 'hello');
  await logs.waitFor(/^hello$/);
}

async function testPorts() {
  const address = /127\.0\.0\.1:\d+/;
  await using forward = start('port-forward', 'deployment/web', ':80');
  assert.match(await download(`http://${await forward.waitFor(address)}`), /nginx/);
  await using proxy = start('proxy', '--port=0');
  assert.match(await download(`http://${await proxy.waitFor(address)}/version`), /gitVersion/);
}

async function testFiles() {
  await mkdir('manifests/inner', { recursive: true });
  const source = `--from-file=${resolve('web.yaml')}`;
  const manifest = await wherry('create', 'configmap', 'page', source, '--dry-run=client', '-o', 'yaml');
  // Windows PowerShell writes redirected output in this form.
  await writeFile('manifests/inner/page.yaml', `\uFEFF${manifest.replaceAll('\n', '\r\n')}`, 'utf16le');
  await wherry('apply', '--recursive', '-f', resolve('manifests'));
  const { data } = JSON.parse(await wherry('get', 'configmap', 'page', '-o', 'json'));
  assert.deepEqual(data, { 'web.yaml': await readFile('web.yaml', 'utf8') });
}

/** Both commands name a file after the object, and Windows allows no colon there. */
async function testDiffAndEdit() {
  const role = await wherry('create', 'role', 'team:reader', '--verb=get', '--resource=pods', '-o', 'yaml');
  await assert.rejects(withInput(role.replace('- get', '- list'), 'diff', '-f', '-'), {
    code: 1,
    stdout: /\+ +- list/,
  });
  process.env.KUBE_EDITOR = `"${process.execPath}" editor.mjs`;
  await wherry('edit', 'role', 'team:reader');
  assert.match(await wherry('describe', 'role', 'team:reader'), /\[watch\]/);
}

async function testKubeconfigs() {
  const context = JSON.parse(await wherry('config', 'view', '--minify', '-o', 'json')).contexts[0].context;
  await writeFile('own-kubeconfig', '');
  process.env.KUBECONFIG = [resolve('own-kubeconfig'), process.env.KUBECONFIG].join(delimiter);
  await wherry('config', 'set-context', 'own', `--cluster=${context.cluster}`, `--user=${context.user}`);
  assert.match(await readFile('own-kubeconfig', 'utf8'), /name: own/);
  assert.match(await wherry('get', 'deployments', '--context=own'), /^web +2\/2 /m);
}

async function testLesson() {
  const solution = '### Solution\n```sh\nkubectl run web --image=nginx\n```';
  const check = '### Check\n```cel\nisReady(get("pod/web"))\n```';
  await writeFile('lesson.md', `# A pod\n## Run it\n${solution}\n${check}\n`);
  assert.match(await wherry('lesson', 'verify', 'lesson.md'), /ok +Run it/);
  await using playground = start('lesson', 'open', 'lesson.md', '--port=0', '--no-browser');
  assert.match(await download(await playground.waitFor(/http:\S+/)), /Wherry playground/);
}

function wherry(...args) {
  return withInput(undefined, ...args);
}

async function withInput(input, ...args) {
  const result = promisify(execFile)(process.execPath, [command, ...args], { timeout });
  result.child.stdin.end(input);
  return (await result).stdout;
}

/** Starts a command that keeps running. Its children share its standard error, so `close` also waits for them. */
function start(...args) {
  const child = spawn(process.execPath, [command, ...args], { stdio: ['ignore', 'pipe', 'pipe'], timeout });
  child.stderr.pipe(process.stderr);
  const closed = once(child, 'close');
  return {
    async waitFor(pattern) {
      for await (const line of createInterface({ input: child.stdout })) {
        const match = pattern.exec(line);
        if (match) return match[0];
      }
      throw new Error(`wherry ${args.join(' ')} has ended without printing ${pattern}`);
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await closed;
    },
  };
}

async function download(url) {
  return (await fetch(url, { signal: AbortSignal.timeout(timeout) })).text();
}

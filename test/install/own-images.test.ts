import { cpSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Daemon } from '../harness/daemon.ts';
import { down, up } from '../harness/hosts/one-host.ts';
import { type Mirror, startMirror } from '../harness/node/mirror.ts';
import { checkoutRoot, kubectl, programPath, wherry } from '../harness/programs.ts';
import { ok, run } from '../harness/run.ts';
import { eventually } from '../harness/wait.ts';

const folder = mkdtempSync('/var/tmp/own-images-');
const engine = new Daemon(join(folder, 'dockerd.log'), ['dockerd']);
const cwd = join(folder, 'project');
let mirror: Mirror;

beforeAll(async () => {
  // These names are enough for the steps of the Dockerfile. The containers of Compose do not start.
  for (const name of ['sh', 'dockerd']) cpSync(programPath('busybox'), join(folder, 'bin', name));
  await ok('tar', ['-cf', 'image.tar', 'bin'], { cwd: folder });
  mkdirSync(join(cwd, '.bundle/lib'), { recursive: true });
  for (const path of ['docker-compose.yml', 'deploy/docker'])
    cpSync(checkoutRoot + path, join(cwd, path), { recursive: true });
  mirror = await startMirror(join(folder, 'image.tar'));
  engine.start(`--registry-mirror=${mirror.url}`);
  await eventually('Docker answers', () => ok('docker', ['version']));
});
afterAll(async () => {
  await engine.kill('SIGTERM');
  await mirror[Symbol.asyncDispose]();
});

const ownRequests = (): string[] => mirror.requested().filter((name) => name.includes('wherry'));

test.each([
  ['1.29', 'docker-compose'],
  ['2', programPath('compose-2')],
])('`up` of Compose %s builds the images, and pulls only their base', async (_, compose) => {
  const images = ['wherry/daemons:compose', 'wherry/node:compose'];
  onTestFinished(async () => {
    await ok(compose, ['down', '-v'], { cwd });
    await ok('docker', ['rmi', ...images]);
  });
  const { stderr } = await run(compose, ['up', '-d'], { cwd, env: { PROGRAMS: 'given' } });
  expect(ownRequests()).toEqual([]);
  expect(mirror.requested(), stderr).toContain('library/node');
  expect(await ok('docker', ['inspect', '--format={{.Config.WorkingDir}}', ...images])).toMatch(
    /^(\/opt\/wherry\/lib\s*){2}$/,
  );
});

test("a build with the manual's local bases fails if they are missing", async () => {
  const [variables] = /^export BASE=.*/m.exec(readFileSync(`${checkoutRoot}docs/compose.md`, 'utf8'))!;
  const { code } = await run('sh', ['-c', `${variables}; "$0" build`, programPath('compose-2')], { cwd });
  expect(code).not.toBe(0);
  expect(ownRequests()).toEqual([]);
});

test('scripts/up and pods pull no image of Wherry, and the printed remedy builds a missing one', async () => {
  onTestFinished(down);
  await up('--no-demo');
  const images = { short: 'wherry/demo:1', long: 'registry-1.docker.io/wherry/demo:1', other: 'other/app:1' };
  for (const [name, image] of Object.entries(images))
    await ok(kubectl, ['run', name, `--image=${image}`, '--image-pull-policy=Always']);
  const remedy = ['maintain', '--demo-image'];
  await eventually(async () =>
    expect((await run(wherry, ['why', 'pod/short'])).stdout).toContain(`wherry ${remedy.join(' ')}\n`),
  );
  await ok(wherry, remedy);
  await ok(kubectl, ['wait', '--for=condition=Ready', 'pod/short', 'pod/long', '--timeout=110s']);
  expect(await up()).toContain('Hello from Wherry');
  expect(mirror.requested()).toContain('other/app');
  expect(ownRequests()).toEqual([]);
}, 600_000);

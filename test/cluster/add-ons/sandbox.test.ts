import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { get } from '../../harness/hosts/one-host.ts';
import { kubectl, checkoutRoot } from '../../harness/programs.ts';
import { ok, run, start } from '../../harness/run.ts';
import type { Pod } from '../../harness/hosts/scene.ts';
import { eventually } from '../../harness/wait.ts';

// In this file, the sandbox of the suite stands for the machine of a user who has a cluster and runs the tests.
const outside = { WHERRY_SANDBOX: '' };
const suiteTimeoutMs = 600_000;
const namespace = 'of-the-user';
const database = `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: database }
spec:
  terminationGracePeriodSeconds: 0
  containers: [{ name: c, image: 'wherry/demo:1', volumeMounts: [{ name: data, mountPath: /data }] }]
  volumes: [{ name: data, persistentVolumeClaim: { claimName: data } }]
`;

afterAll(() => ok(kubectl, ['delete', 'namespace', namespace, '--ignore-not-found']));

const inDatabase = (script: string) => ok(kubectl, ['-n', namespace, 'exec', 'database', '--', 'sh', '-c', script]);

async function containers(): Promise<string[]> {
  const lists = await Promise.all(['default', namespace].map((name) => get<{ items: Pod[] }>('pods', '-n', name)));
  const statuses = lists.flatMap(({ items }) => items).flatMap(({ status }) => status.containerStatuses ?? []);
  return statuses.map(({ containerID, restartCount }) => `${containerID} ${restartCount}`);
}

test('tests that remove a cluster with its volumes leave the cluster of the user alone', {
  timeout: suiteTimeoutMs,
}, async () => {
  await ok(kubectl, ['create', 'namespace', namespace]);
  await eventually('the pod is accepted', () =>
    ok(kubectl, ['-n', namespace, 'apply', '-f', '-'], { input: database }),
  );
  await ok(kubectl, ['-n', namespace, 'wait', 'pod/database', '--for=condition=Ready', '--timeout=100s']);
  await inDatabase('echo precious > /data/file');
  const state = async () => [await containers(), readFileSync(join(homedir(), '.kube/config'), 'utf8')];
  const before = await state();

  const tests = start(
    `${checkoutRoot}scripts/sandbox`,
    ['vitest', 'run', '--project=restarts', 'host-as-before', '-t', 'without a running cluster'],
    outside,
  );
  await eventually(
    'the tests end',
    async () => {
      const response = await fetch('http://127.0.0.1:30080', { method: 'HEAD' }).catch((error: unknown) => error);
      expect.soft(response).toMatchObject({ status: 200 });
      return tests.child.exitCode !== null;
    },
    suiteTimeoutMs,
  );
  expect(await tests.exited, tests.output()).toBe(0);
  expect(tests.output()).toContain('1 passed');
  expect(await inDatabase('cat /data/file')).toBe('precious\n');
  expect(await state()).toEqual(before);
});

test('a suite that changes its host refuses to run outside a sandbox', async () => {
  const { code, stderr } = await run('vitest', ['list', '--project', 'up', '--filesOnly'], { env: outside });
  expect(code).toBe(1);
  expect(stderr).toContain('scripts/test up');
});

test.each(['SIGTERM', 'SIGKILL'] as const)('after %s, no process of a sandbox is left', async (signal) => {
  const script = 'setsid sleep 987654 & cat /proc/1/cmdline; wait';
  const sandbox = start(`${checkoutRoot}scripts/sandbox`, ['sh', '-c', script], outside);
  const isRunning = async () => (await run('pgrep', ['-fx', 'sleep 987654'])).code === 0;
  const folder = await eventually(
    'the sandbox runs',
    async () => /\/var\/tmp\/[\w.-]+/.exec(sandbox.output())?.[0] ?? false,
  );
  await eventually('its process runs', isRunning);
  sandbox.child.kill(signal);
  await sandbox.exited;
  await eventually('its process has ended', async () => !(await isRunning()));
  if (signal === 'SIGKILL') {
    // The next sandbox removes the files, unless they are so new that their owner may not have locked them yet.
    await ok('touch', ['--no-create', '--date=yesterday', folder]);
    await ok(`${checkoutRoot}scripts/sandbox`, ['true'], { env: outside });
  }
  expect(existsSync(folder)).toBe(false);
});

test("on Ubuntu, stock clients are fetched from Debian's mirror", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ubuntu-'));
  mkdirSync(join(folder, 'sources.list.d'));
  writeFileSync(join(folder, 'sources.list'), 'deb http://archive.ubuntu.com/ubuntu noble main\n');
  // The sandbox reaches no mirror, so this apt-get prints its sources instead.
  const aptGet = 'for a; do case $a in Dir::Etc::sourcelist=*) cat "${a#*=}";; esac; done; exit 1';
  writeFileSync(join(folder, 'apt-get'), `#!/bin/sh\n${aptGet}\n`, { mode: 0o755 });
  const script = 'mount --bind "$1" /etc/apt && PATH=$1:$PATH WHERRY_CLIENTS=$1/clients scripts/programs kubectl-1.36';
  const { stdout } = await run('unshare', ['--mount', 'sh', '-c', script, 'sh', folder]);
  expect(stdout).toContain('] http://deb.debian.org/debian sid main\n');
});

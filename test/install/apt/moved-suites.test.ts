import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { run } from '../../harness/run.ts';
import { PrivateApt } from './private-apt.ts';

let apt: PrivateApt;
beforeEach(() => {
  apt = new PrivateApt();
});

const provide = (...names: string[]) => run('scripts/programs', names, { env: apt.env });

async function providedKubectl(): Promise<string> {
  const { code, stderr } = await provide('kubectl-1.36');
  expect(code, stderr).toBe(0);
  return apt.read('clients/kubectl-1.36');
}

test('a version is found in the next release, although other suites have left the mirror', async () => {
  await apt.publish('mirror', 'forky', 'kubectl', '1.36.9');
  await apt.publish('mirror', 'sid', 'kubectl', '1.39.0');
  expect(await providedKubectl()).toBe('1.36.9');
});

test.each(['1.39.0', '1.36.9'])(
  'the snapshot has a version that the mirror lacks, whose index names %s',
  async (listed) => {
    await apt.publish('mirror', 'sid', 'kubectl', listed);
    rmSync(join(apt.root, 'mirror/sid.deb'));
    await apt.publish('snapshot', 'sid', 'kubectl', '1.36.4');
    expect(await providedKubectl()).toBe('1.36.4');
  },
);

test('without the snapshot, the next newer version stands in, with a warning at each use', async () => {
  for (const [suite, version] of Object.entries({ trixie: '1.32.3', forky: '1.37.1', sid: '1.39.0' }))
    await apt.publish('mirror', suite, 'kubectl', version);
  expect(await providedKubectl()).toBe('1.37.1');
  expect((await provide('kubectl-1.36')).stderr).toContain('warning: kubectl-1.36 is really version 1.37.1');
});

test('a package that Debian has dropped is named, and the other programs are still provided', async () => {
  await apt.publish('mirror', 'sid', 'kubectl', '1.36.4');
  expect(await provide('etcd-3.4', 'kubectl-1.36')).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('needs etcd-server 3.4'),
  });
  expect(apt.read('clients/kubectl-1.36')).toBe('1.36.4');
});

test('without any mirror, scripts/test fails with a sentence and no stack trace', async () => {
  const { code, stderr } = await run('scripts/test', ['kubectl'], { env: apt.env });
  expect(code).toBe(1);
  expect(stderr).toMatch(/\nerror: kubectl 1.36 could not be downloaded.*\nNo test has run.*\n$/);
});

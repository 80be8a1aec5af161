import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from '../testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
});
afterAll(() => cluster.close());

let folders = 0;
/** Returns the options for a command whose PATH has only these shell scripts. */
function withPrograms(scripts: Record<string, string>): { env: Record<string, string> } {
  const folder = join(cluster.directory, `bin-${folders++}`);
  mkdirSync(folder);
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { env: { PATH: folder } };
}

const printConfigMap = 'echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: built}, data: {args: $*}}"';

test('the commands that read files also read a kustomization', async () => {
  const options = withPrograms({ kustomize: printConfigMap, kubectl: 'exit 1' });
  const run = async (line: string): Promise<string> => {
    const { out, err } = await cluster.wherry(line, options);
    return err + out;
  };
  expect(await run('apply -k app')).toBe('configmap/built created\n');
  expect(await run('get -k app -o jsonpath={.data.args}')).toBe('build app');
  expect(await run('label -k app a=b')).toBe('configmap/built labeled\n');
  expect(await run('describe -k app')).toContain('a=b');
  expect(await run('apply view-last-applied -k app')).toContain('args: build app');
  expect(await run('replace -k app')).toBe('configmap/built replaced\n');
  expect(await run('delete -k app')).toContain('configmap "built" deleted');
  expect(await run('create -k app')).toBe('configmap/built created\n');
});

test('kubectl builds the kustomization if there is no kustomize', async () => {
  const options = withPrograms({ kubectl: 'echo "$*"' });
  expect((await cluster.wherry('kustomize', options)).out).toBe('kustomize .\n');
  expect((await cluster.wherry('kustomize -- --help', options)).out).toBe('kustomize ./--help\n');
});

test.each([
  ['apply -k app', {}, 'neither is on PATH'],
  ['apply -k app', { kustomize: `${printConfigMap}; echo 'Error: no base' >&2; exit 1` }, 'build app: no base'],
  ['apply -k app', { kustomize: 'true' }, 'no objects passed to apply'],
  ['apply -k app -f x.yaml', { kustomize: printConfigMap }, 'only one of -f or -k can be specified'],
  ['delete -k app -R', { kustomize: printConfigMap }, "the -k flag can't be used with -f or -R"],
])('%s with the programs %j fails', async (line, scripts, message) => {
  const result = await cluster.wherry(line, withPrograms(scripts));
  expect(result).toEqual({ code: 1, out: '', err: expect.stringContaining(message) });
});

test('a kubectl that is a link to this program does not run itself again', async () => {
  const { env } = withPrograms({ kubectl: 'echo "$WHERRY_RUNS_KUSTOMIZE"' });
  const { out } = await cluster.wherry('kustomize', { env });
  const nested = await cluster.wherry('kustomize', { env: { ...env, WHERRY_RUNS_KUSTOMIZE: out.trim() } });
  expect([out, nested.err]).toEqual(['1\n', expect.stringContaining('neither is on PATH')]);
});

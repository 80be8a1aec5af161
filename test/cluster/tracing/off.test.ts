import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BenchClient, createConfigMaps } from '../../harness/control-plane/bench-client.ts';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { ok } from '../../harness/run.ts';

/** Returns the files of a process that belong to tracing or its exporter. V8's report of coverage lists all files. */
async function tracingFilesOf(run: (environment: NodeJS.ProcessEnv) => Promise<unknown>): Promise<string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-coverage-'));
  await run({ NODE_V8_COVERAGE: folder });
  const reports = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'));
  rmSync(folder, { recursive: true });
  const urls = reports.flatMap((text) =>
    (JSON.parse(text) as { result: { url: string }[] }).result.map(({ url }) => url),
  );
  expect(urls).toContainEqual(expect.stringContaining('/run-daemon.ts'));
  return urls.filter((url) => /\/tracing\/|packages\/grpc\/|@grpc\//.test(url));
}

test('an apiserver that serves writes loads no code for tracing', async () => {
  await using server = await ApiserverProcess.prepare();
  const files = await tracingFilesOf(async (environment) => {
    await server.start(environment);
    {
      using client = new BenchClient(server.identity);
      await createConfigMaps(client);
    }
    await server.stop();
  });
  expect(files).toEqual([]);
});

test.each(['controller-manager', 'scheduler', 'kubelet', 'kube-proxy'])('the %s imports none', async (daemon) => {
  const args = [`apps/${daemon}/src/main.ts`, '--check-flags'];
  expect(await tracingFilesOf((env) => ok(process.execPath, args, { env }))).toEqual([]);
});

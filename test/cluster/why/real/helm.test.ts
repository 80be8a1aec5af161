import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startCluster } from '@wherry/standalone';
import { expect, onTestFinished, test } from 'vitest';
import { condaProgram } from '../../../harness/programs.ts';
import { ok, run } from '../../../harness/run.ts';
import { object, shell, template } from '../objects.ts';

test('helm test reports the results and logs of pods on simulated nodes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await using cluster = await startCluster({ realistic: true });
  const helm = condaProgram('helm');
  const options = { env: { KUBECONFIG: await cluster.writeKubeconfig() } };
  const chart = join(folder, 'shop');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  const containers = { fetches: { command: ['wget', 'shop:80'] }, fails: shell('echo no answer; exit 1') };
  for (const [name, container] of Object.entries(containers)) {
    const { spec } = template(name, { container, pod: { restartPolicy: 'Never' } });
    const hook = object('v1', 'Pod', name, { spec }, { annotations: { 'helm.sh/hook': 'test' } });
    writeFileSync(join(chart, `templates/${name}.yaml`), JSON.stringify(hook));
  }
  await ok(helm, ['install', 'shop', chart], options);
  const runTest = (name: string) => run(helm, ['test', 'shop', '--logs', `--filter=name=${name}`], options);

  expect(await runTest('fetches')).toMatchObject({ code: 0, stdout: expect.stringMatching(/Phase: +Succeeded/) });
  expect(await runTest('fails')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/Phase: +Failed[^]*POD LOGS: fails\nno answer/),
  });
});

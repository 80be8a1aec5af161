import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFailed, test } from 'vitest';
import type { Block } from '../../harness/pages/markdown.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { checkoutRoot, condaProgram, kubectl, wherry } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { writeArgoImages } from './images.ts';
import { argoManifest } from './manifest.ts';

const page = join(checkoutRoot, 'docs/gitops.md');
/** After an error, such as a timeout on a busy machine, Argo CD tries an ApplicationSet again in three minutes. */
const waitMs = 240_000;

test('the commands in docs/gitops.md have the documented results', async () => {
  onTestFailed(printState);
  const folder = mkdtempSync(join(tmpdir(), 'wherry-gitops-'));
  const here = readerHere(join(folder, 'bin'));
  symlinkSync(condaProgram('argocd'), join(folder, 'bin/argocd'));
  await ok('git', ['config', '--global', 'user.name', 'Reader']);
  await ok('git', ['config', '--global', 'user.email', 'reader@example.com']);
  const startsClusters = ({ section }: Block): boolean => section === 'Start two clusters';

  await runPage(page, { reader: () => here, includes: startsClusters });
  // These two steps replace the downloads.
  await ok(wherry, ['image', 'load', '--context=wherry-east', '--file', await writeArgoImages(folder)]);
  writeFileSync('/tmp/core-install.yaml', argoManifest());
  await runPage(page, { reader: () => here, includes: (block) => !startsClusters(block), waitMs });
});

async function printState(): Promise<void> {
  const workloads = [
    'deployment/argocd-repo-server',
    'deployment/argocd-applicationset-controller',
    'statefulset/argocd-application-controller',
  ];
  const commands = [
    ['get', 'pods,applications'],
    ['describe', 'applicationsets'],
    ...workloads.map((workload) => ['logs', '--tail=30', workload]),
  ];
  for (const command of commands) {
    const { stdout, stderr } = await run(kubectl, ['--context=wherry-east', '--namespace=argocd', ...command]);
    console.log(`$ kubectl ${command.join(' ')}\n${stdout}${stderr}`);
  }
}

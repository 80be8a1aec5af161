import { join } from 'node:path';
import { startCluster } from '@wherry/standalone';
import { afterAll, test } from 'vitest';
import { temporaryFolder } from '../../../apps/wherry/src/testing/temporary-folder.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { checkoutRoot } from '../../harness/programs.ts';

const bin = temporaryFolder(afterAll);

test('the commands of the manual have the documented results', async () => {
  await using cluster = await startCluster({
    lifelike: true,
    nodes: { count: 3, capacity: { cpu: '4', memory: '8Gi' } },
  });
  await cluster.apply(join(checkoutRoot, 'docs/rehearse/shop.yaml'));
  await cluster.clock.advance('10s');
  const reader = readerHere(bin);
  const environment = { ...reader.environment, KUBECONFIG: await cluster.writeKubeconfig() };
  await runPage(join(checkoutRoot, 'docs/rehearse.md'), { reader: () => ({ ...reader, environment }) });
});

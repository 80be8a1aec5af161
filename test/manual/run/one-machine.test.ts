import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { checkoutRoot } from '../../harness/programs.ts';
import { run } from '../../harness/run.ts';
import { loadTraefikImage } from '../../harness/hosts/traefik.ts';
import { gatewayDefinitionsManifest } from '../../harness/control-plane/gateway-definitions.ts';
import { loadPrometheusImage } from '../../harness/hosts/prometheus.ts';
import { runPage, type PageOptions } from '../../harness/pages/run-page.ts';
import { readerHere } from '../../harness/pages/readers.ts';

/** Pages that run on this host, one after another. A page may continue with the cluster of the one before. */
const pages: [page: string, includes?: PageOptions['includes']][] = [
  ['README.md'],
  ['docs/getting-started.md', ({ section }) => section !== 'Stop'],
  ['docs/how-a-pod-is-born.md'],
  ['docs/tracing.md', ({ section }) => ['Trace an object', 'Read the trace of the apiserver'].includes(section)],
  ['docs/why.md'],
  ['docs/time-travel.md'],
  ['docs/writing-a-controller.md'],
  ['docs/load-balancers.md'],
  ['docs/troubleshooting.md'],
  ['docs/settings.md'],
  ['docs/networking.md'],
  ['docs/encryption-at-rest.md'],
  ['docs/audit-log.md'],
  ['docs/cis.md'],
  ['docs/dashboard.md'],
  ['docs/operations.md'],
  ['docs/backup-and-restore.md'],
  ['docs/certificates-and-addresses.md'],
  ['docs/users.md'],
  ['docs/vertical-autoscaling.md'],
  ['docs/monitoring.md'],
  ['docs/add-ons.md'],
  ['docs/gateway.md'],
  ['docs/getting-started.md', ({ section }) => section === 'Stop'],
  ['docs/high-availability.md'],
];

const folder = mkdtempSync(join(tmpdir(), 'wherry-docs-reader-'));
const here = readerHere(join(folder, 'bin'));
const down = () => run(join(checkoutRoot, 'scripts/down'), []);
beforeAll(down);
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  await down();
});

test.for(pages)('the commands in %s have the documented results', async ([page, includes]) => {
  if (page === 'docs/add-ons.md') await loadTraefikImage();
  if (page === 'docs/gateway.md') writeFileSync('/tmp/standard-install.yaml', gatewayDefinitionsManifest());
  if (page === 'docs/monitoring.md') await loadPrometheusImage();
  // The autoscaler reads the metrics once a minute.
  const patience = page === 'docs/vertical-autoscaling.md' && { waitMs: 300_000 };
  await runPage(join(checkoutRoot, page), { reader: () => here, ...(includes && { includes }), ...patience });
});

// These tests depend on their order: most pages use the cluster that docs/getting-started.md starts.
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

/** Pages that run on this host, one after another. */
const pages: { page: string; includes?: PageOptions['includes'] }[] = [
  { page: 'README.md' },
  { page: 'docs/getting-started.md', includes: ({ section }) => section !== 'Stop' },
  { page: 'docs/how-a-pod-is-born.md' },
  {
    page: 'docs/tracing.md',
    includes: ({ section }) => ['Trace an object', 'Read the trace of the apiserver'].includes(section),
  },
  { page: 'docs/why.md' },
  { page: 'docs/time-travel.md' },
  { page: 'docs/writing-a-controller.md' },
  { page: 'docs/pod-certificates.md' },
  { page: 'docs/load-balancers.md' },
  { page: 'docs/troubleshooting.md' },
  { page: 'docs/settings.md' },
  { page: 'docs/networking.md' },
  { page: 'docs/encryption-at-rest.md' },
  { page: 'docs/storage-migration.md' },
  { page: 'docs/audit-log.md' },
  { page: 'docs/admission.md' },
  { page: 'docs/cis.md' },
  { page: 'docs/dashboard.md' },
  { page: 'docs/operations.md' },
  { page: 'docs/backup-and-restore.md' },
  { page: 'docs/certificates-and-addresses.md' },
  { page: 'docs/users.md' },
  { page: 'docs/vertical-autoscaling.md' },
  { page: 'docs/monitoring.md' },
  { page: 'docs/add-ons.md' },
  { page: 'docs/ingress.md' },
  { page: 'docs/gateway.md' },
  { page: 'docs/getting-started.md', includes: ({ section }) => section === 'Stop' },
  { page: 'docs/high-availability.md' },
];

const folder = mkdtempSync(join(tmpdir(), 'wherry-docs-reader-'));
const here = readerHere(join(folder, 'bin'));
const down = () => run(join(checkoutRoot, 'scripts/down'), []);
beforeAll(down);
afterAll(async () => {
  rmSync(folder, { recursive: true, force: true });
  await down();
});

test.for(pages)('the commands in $page have the documented results', async ({ page, includes }) => {
  if (page === 'docs/ingress.md') await loadTraefikImage();
  if (page === 'docs/gateway.md') writeFileSync('/tmp/standard-install.yaml', gatewayDefinitionsManifest());
  if (page === 'docs/monitoring.md') await loadPrometheusImage();
  // The autoscaler reads the metrics once a minute.
  const patience = page === 'docs/vertical-autoscaling.md' && { waitMs: 300_000 };
  await runPage(join(checkoutRoot, page), { reader: () => here, ...(includes && { includes }), ...patience });
});

import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';

/** The files of the end-to-end suite run in the order of their names. */
class ByName extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return Promise.resolve(files.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId)));
  }
}

const integration =
  '{apps/*/src,packages/*/src,test/api,test/manual,test/api/cost,test/cluster/why}/**/*.integration.test.ts';
const setupFiles = ['test/harness/seed.ts'];

/**
 * `fast` has the tests without servers, processes and files; `integration` has those with them, beside the sources too.
 * `sim` is the simulation of raft and the store on virtual time.
 */
const everywhere: TestProjectInlineConfiguration[] = [
  {
    test: {
      name: 'fast',
      setupFiles,
      include: ['{apps,packages}/*/src/**/*.test.ts', 'apps/dashboard/page/**/*.test.ts', 'test/manual/*.test.ts'],
      exclude: [integration],
      isolate: false,
      testTimeout: 60_000,
    },
  },
  {
    test: {
      name: 'integration',
      setupFiles,
      include: [integration, 'docs/**/*.test.ts'],
      isolate: false,
      testTimeout: 60_000,
      hookTimeout: 60_000,
    },
  },
  {
    test: {
      name: 'sim',
      setupFiles,
      include: ['test/sim/**/*.test.ts'],
      testTimeout: 300_000,
    },
  },
];

/**
 * These need root and change the host, so they run only in scripts/sandbox.
 * `netns` has real rules and packets, in network namespaces of its own.
 * `runtimes` has containerd and CNI plugins beside Docker.
 * `plugins` has CSI drivers and device plugins, on Wherry's daemons and on upstream's.
 * `wire` drives an apiserver and a controller-manager with other people's clients, which scripts/wire fetches.
 * `ha` kills, cuts off and pauses apiservers that are members of one store, each in a network namespace.
 * `cluster` makes hosts of network namespaces, each with a Docker engine of its own, and joins them.
 * `compose` brings docker-compose.yml up in a network namespace, with an engine of its own.
 * `e2e` tests the cluster of scripts/up, file after file.
 * `monitoring` monitors that cluster with Prometheus and rsyslog.
 * `autoscaler` tests vertical autoscaling on that cluster and on simulated nodes.
 * `tracing` follows distributed traces through that cluster.
 * `docs` runs the commands of the documents, on that cluster too.
 * `gitops` runs docs/gitops.md, with Argo CD and two named clusters.
 * `dashboard` opens the dashboard in Chromium, which scripts/dashboard-test installs, and also uses that cluster.
 * `why` breaks things on that cluster and on upstream's control plane, and compares simulated nodes with real ones.
 * `upgrade` makes a cluster with the released version and goes on with this one.
 */
const onThisHost: TestProjectInlineConfiguration[] = [
  {
    test: {
      name: 'netns',
      include: ['test/network/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 60_000,
      hookTimeout: 60_000,
    },
  },
  {
    test: {
      name: 'runtimes',
      include: ['test/node/runtimes/*.test.ts'],
      fileParallelism: false,
      testTimeout: 300_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'plugins',
      include: ['test/node/plugins/*.test.ts'],
      fileParallelism: false,
      testTimeout: 600_000,
      hookTimeout: 600_000,
    },
  },
  {
    test: {
      name: 'wire',
      setupFiles,
      include: ['test/api/wire/**/*.test.ts'],
      testTimeout: 180_000,
      hookTimeout: 180_000,
    },
  },
  {
    test: {
      name: 'ha',
      include: ['test/store/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 1_800_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'cluster',
      include: ['test/hosts/**/*.test.ts'],
      globalSetup: 'test/hosts/five-hosts/setup.ts',
      fileParallelism: false,
      testTimeout: 300_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'named',
      include: ['test/hosts/named/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 900_000,
      hookTimeout: 900_000,
    },
  },
  {
    test: {
      name: 'compose',
      include: ['test/hosts/compose/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 120_000,
      hookTimeout: 600_000,
    },
  },
  {
    test: {
      name: 'e2e',
      include: ['test/cluster/e2e/**/*.test.ts'],
      globalSetup: 'test/cluster/e2e/setup.ts',
      fileParallelism: false,
      testTimeout: 180_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'monitoring',
      include: ['test/cluster/monitoring/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 300_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'autoscaler',
      include: ['test/cluster/autoscaler/*.test.ts'],
      fileParallelism: false,
      testTimeout: 1_200_000,
      hookTimeout: 900_000,
    },
  },
  {
    test: {
      name: 'tracing',
      include: ['test/cluster/tracing/*.test.ts'],
      fileParallelism: false,
      testTimeout: 300_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'docs',
      include: ['test/manual/run/*.test.ts'],
      fileParallelism: false,
      testTimeout: 900_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'gitops',
      include: ['test/manual/gitops/*.test.ts'],
      testTimeout: 900_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'dashboard',
      include: ['test/cluster/dashboard/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 180_000,
      hookTimeout: 180_000,
    },
  },
  {
    test: {
      name: 'why',
      include: ['test/cluster/why/real/*.test.ts'],
      fileParallelism: false,
      testTimeout: 300_000,
      hookTimeout: 300_000,
    },
  },
  {
    test: {
      name: 'upgrade',
      include: ['test/hosts/upgrade/**/*.test.ts'],
      fileParallelism: false,
      testTimeout: 300_000,
      hookTimeout: 1_800_000,
    },
  },
];
const isInSandbox = process.env['WHERRY_SANDBOX'] === '1';
const named = onThisHost
  .map(({ test }) => test?.name as string)
  .find((name) => process.argv.join('=').includes(`--project=${name}`));
if (named !== undefined && !isInSandbox)
  throw new Error(`these tests would change this host. Run them in a sandbox: scripts/suite ${named}`);

export default defineConfig({
  test: {
    // Otherwise one core is left free, of two.
    maxWorkers: '100%',
    // Node runs the sources itself, as it does in production. Files of one worker share the modules that they import.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    sequence: { sequencer: ByName },
    // Later failures are often caused by the first one.
    bail: process.env['CI'] === undefined ? 0 : 1,
    projects: named !== undefined ? [...everywhere, ...onThisHost] : everywhere,
  },
});

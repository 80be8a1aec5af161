// These tests depend on their order: the pages of a version share one cluster.
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { kubernetesVersion } from '@wherry/basics/kubernetes-version';
import { startCluster, type Cluster } from '@wherry/standalone';
import { afterAll, beforeAll, test } from 'vitest';
import { kubectl, wherry } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import type { Block } from '../../harness/pages/markdown.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { describeReleased, ReleasedFiles } from './released-files.ts';

const timeoutMs = 300_000;
/**
 * Programs, files, addresses and subcommands that do not exist in a cluster in this process, which has no daemons,
 * Docker engine or containers.
 */
const host =
  /docker|curl|iptables|etcdctl|scripts\/|\b(exec|logs|kill|nsenter)\b|wherry (etcd|certs|status)|\/(etc|run|log)\/wherry|:6443|10\.244/;
/** This block shows the restart of a container that the block before it has killed. */
const afterDockerKill = 'kubectl get pod "$pod"';

interface Chosen {
  page: string;
  /** Titles of the sections that are run; by default, all. */
  sections?: readonly string[];
  /** Arguments of kubectl, for objects that other sections create. */
  before?: readonly string[];
}
const pages: readonly Chosen[] = [
  {
    page: 'docs/getting-started.md',
    sections: ['Look around', 'Change something'],
    before: ['apply', '-f', 'deploy/demo', '-f', 'deploy/cluster-dns.yaml', '-f', 'deploy/local-path.yaml'],
  },
  {
    page: 'docs/how-a-pod-is-born.md',
    sections: [
      '3. The object is completed, checked and stored',
      '4. The change reaches whoever watches',
      '5. Controllers make a ReplicaSet and a Pod',
      // The titles after the first version.
      '3. The apiserver stores the object',
      '4. Watchers receive the change',
      '5. Controllers create a ReplicaSet and a Pod',
    ],
    before: ['create', 'deployment', 'born', '--image=wherry/demo:1'],
  },
  { page: 'docs/writing-a-controller.md' },
  {
    page: 'docs/troubleshooting.md',
    sections: [
      'Forbidden',
      'A pod stays Pending',
      'A Deployment has no pods',
      'A namespace stays Terminating',
      'Everything is slow, or 429',
      'Clean up',
    ],
  },
  { page: 'docs/operations.md', sections: ['Take a node out of service'] },
];

describeReleased('commands from the documents of a released version, on a standalone cluster', (commit) => {
  let files: ReleasedFiles;
  let cluster: Cluster;
  let reader: Reader;
  beforeAll(async () => {
    files = ReleasedFiles.ofUser(commit);
    cluster = await startCluster({ nodes: 0 });
    // The name of the node in the pages.
    await cluster.nodes.add([hostname()]);
    // The test has its own home folder, so that commands cannot find another cluster.
    await cluster.writeKubeconfig(files.write('home/.kube/config', ''));
    reader = readerOf(files);
    await run(['config', 'rename-context', 'standalone', 'wherry']);
  }, timeoutMs);
  afterAll(async () => {
    await cluster?.stop();
    files?.[Symbol.dispose]();
  });
  const run = (args: readonly string[]): Promise<string> =>
    ok(files.path('bin/kubectl'), [...args], {
      cwd: files.folder,
      env: { ...reader.environment, KUBECONFIG: files.path('home/.kube/config') },
    });

  test.each(pages)('$page does what it says', { timeout: timeoutMs }, async ({ page, sections, before }) => {
    if (before !== undefined) await run(before);
    const includes = ({ section, text, output }: Block): boolean =>
      sections?.includes(section) !== false &&
      !host.test(text + (output?.pattern ?? '')) &&
      text.trim() !== afterDockerKill;
    // Nodes report the version of Kubernetes, which rises with the releases.
    files.write(page, readFileSync(files.path(page), 'utf8').replaceAll('v1.36', `v${kubernetesVersion.short}`));
    await runPage(files.path(page), { reader: () => reader, includes });
  });
});

/**
 * Returns a user in the folder of the released documents. If no stock kubectl is installed, `wherry` is used instead.
 */
function readerOf(files: ReleasedFiles): Reader {
  const bin = files.path('bin');
  const reader = readerHere(bin);
  if (!kubectl.includes('/')) symlinkSync(wherry, files.path('bin/kubectl'));
  const temporary = files.path('tmp');
  mkdirSync(temporary);
  return {
    ...reader,
    cwd: files.folder,
    environment: { ...reader.environment, HOME: files.path('home') },
    type: (text) => text.replaceAll('/tmp/', `${temporary}/`),
  };
}

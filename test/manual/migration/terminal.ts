import { join } from 'node:path';
import type { Host } from '../../harness/hosts/host.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';

const page = 'docs/migration.md';
const home = '/var/lib/root';
const timeoutMs = 400_000;
const kubeconfigs = { k3s: '/etc/rancher/k3s/k3s.yaml', wherry: '/etc/wherry/admin.kubeconfig' };

/** A shell of root in its home folder on a host, with the kubeconfig of one of the host's clusters. */
export class Terminal {
  /** The titles of the sections that have run in this terminal. */
  readonly followed: string[] = [];
  readonly host: Host;
  readonly #enter: string[];

  constructor(host: Host, cluster: keyof typeof kubeconfigs) {
    this.host = host;
    const variables = [`HOME=${home}`, 'PATH=/usr/local/bin:/usr/sbin:/usr/bin', `KUBECONFIG=${kubeconfigs[cluster]}`];
    // The story has more revisions than Helm keeps by default.
    variables.push('HELM_MAX_HISTORY=0');
    this.#enter = [...host.enter, 'env', '--ignore-environment', `--chdir=${home}`, ...variables];
  }

  /** Runs a script that must succeed, and returns its output. */
  async ok(script: string, input = ''): Promise<string> {
    const [program, ...args] = [...this.#enter, 'bash', '--norc', '-eo', 'pipefail', '-c', script];
    return (await ok(program, args, { input, timeoutMs })).trim();
  }

  /** Runs a section of the page. @param replacements the texts to type in place of those on the page */
  follow(title: string, replacements: Readonly<Record<string, string>> = {}): Promise<void> {
    const type = (block: string): string =>
      Object.entries(replacements).reduce((text, [shown, typed]) => text.replaceAll(shown, typed), block);
    this.followed.push(title);
    return runPage(join(checkoutRoot, page), {
      reader: () => ({ cwd: '/', enter: this.#enter, environment: process.env, type }),
      includes: ({ section }) => section === title,
    });
  }
}

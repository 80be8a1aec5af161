// The dashboard creates the set-ups and runs the checks. A stock kubectl runs the commands on three real nodes.
import { homedir } from 'node:os';
import { join } from 'node:path';
import { stoppedAnnotation } from '@wherry/api/stopped-parts';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, test } from 'vitest';
import { commandLineOf } from '../../../../apps/wherry/src/host/processes/proc.ts';
import { readCluster } from '../../../../apps/wherry/src/life-cycle/named-clusters/cluster-record.ts';
import type { LocalNode } from '../../../../apps/wherry/src/life-cycle/named-clusters/local-node.ts';
import { NamedCluster } from '../../../../apps/wherry/src/life-cycle/named-clusters/named-cluster.ts';
import { loadBusyboxImage } from '../../../harness/hosts/busybox.ts';
import { loadTraefikImage } from '../../../harness/hosts/traefik.ts';
import { type DashboardProcess, openPage, runDashboard, startBrowser } from '../../../harness/open-page.ts';
import { kubectl, mainFileOf, wherry } from '../../../harness/programs.ts';
import { ok } from '../../../harness/run.ts';
import { type Learner, lessonTitles, takeLesson } from './course.ts';

/** With this name, the nodes are called as in the lessons: node-1, node-2 and node-3. */
const clusterName = 'node';
const daemons: Record<string, string> = { scheduler: 'scheduler', controllers: 'controller-manager' };
const ingressAddress = `"$(kubectl get ingress shop -o jsonpath='{.status.loadBalancer.ingress[0].ip}')"`;
const stoppedParts = new Set<string>();
const resources = new AsyncDisposableStack();
let nodes: LocalNode[];
let dashboard: DashboardProcess;
let browser: Browser;

const runWherry = (...args: string[]): Promise<string> => ok(wherry, args, { timeoutMs: 800_000 });
const shell = (script: string): Promise<string> =>
  ok('bash', ['-ec', `exec 2>&1; kubectl() { '${kubectl}' "$@"; }\n${script}`]);

beforeAll(async () => {
  resources.defer(async () => void (await runWherry('down', `--name=${clusterName}`, '--delete-volumes')));
  await runWherry('up', `--name=${clusterName}`, '--nodes=3');
  const cluster = new NamedCluster(readCluster(clusterName)!);
  nodes = cluster.record.nodes.map((record) => cluster.node(record));
  for (const { name } of nodes) {
    const host = { ok: (command: readonly string[]) => runWherry('node', 'exec', name, '--', ...command) };
    await Promise.all([loadBusyboxImage(host), loadTraefikImage(host)]);
  }
  await runWherry('addon', 'enable', 'ingress');
  // The dashboard offers the lessons that need `wherry simulate` only if this annotation exists.
  await shell(`kubectl annotate namespace kube-system ${stoppedAnnotation}=`);
  dashboard = resources.use(await runDashboard(join(homedir(), '.kube/config')));
  browser = await startBrowser();
  resources.defer(() => browser.close());
});
afterAll(() => resources.disposeAsync());
afterEach(async () => {
  for (const part of stoppedParts) await startPart(part);
  await shell('kubectl delete namespaces --selector=dashboard.wherry.io/lesson --wait=false');
});

const learner: Learner = {
  press: (button) => button.click(),
  async run(command) {
    const output = await runTranslated(command);
    console.log(`$ ${command}\n${output}`);
    return output;
  },
};

test.for(lessonTitles)('the lesson "%s" has the same outcomes on real nodes', async (title) => {
  const { page } = await openPage(browser, dashboard, '/lessons', { reducedMotion: 'reduce' });
  await page.getByRole('button', { name: title }).click();
  await takeLesson(page, title, learner);
});

/** Runs a command of a lesson. Only `wherry simulate` and the address of the ingress controller are replaced. */
async function runTranslated(command: string): Promise<string> {
  const [, verb, part] = /^wherry simulate (stop|start) (\S+)$/.exec(command) ?? [];
  if (part === undefined) return shell(command.replace(/(?<=^curl .*)localhost/, () => ingressAddress));
  await (verb === 'stop' ? stopPart(part) : startPart(part));
  return '';
}

async function stopPart(part: string): Promise<void> {
  stoppedParts.add(part);
  if (part in daemons) return signalDaemon(part, 'SIGSTOP');
  // `wherry node stop` would also add a taint, and so spare the cluster from noticing the failure.
  await nodes.find(({ name }) => name === part)!.host.powerOff();
}

async function startPart(part: string): Promise<void> {
  stoppedParts.delete(part);
  if (part in daemons) return signalDaemon(part, 'SIGCONT');
  await runWherry('node', 'start', part);
}

/** A daemon is frozen instead of ended, because its supervisor would start it again at once. */
function signalDaemon(part: string, signal: NodeJS.Signals): void {
  const file = mainFileOf(daemons[part]!);
  const pid = nodes[0]!.host.cgroup.processes().find((one) => commandLineOf(one)?.includes(file));
  if (pid === undefined) throw new Error(`no process of the control plane runs ${file}`);
  process.kill(pid, signal);
}

import { isNodeReady, type Node, nodes } from '@wherry/api';
import { poll, retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { caCertHashes } from '../../certs/bootstrap/ca-cert-hash.ts';
import { readPair } from '../../certs/issue-again.ts';
import { reportOf } from '../../certs/rotation/host-progress.ts';
import { createKeys, ensureExchangeKey, findNewKeys, sealKeys } from '../../certs/rotation/new-keys.ts';
import { isSignedBy, type KeyFiles, type Plan, signWith, writePlan } from '../../certs/rotation/plan.ts';
import { stages } from '../../certs/rotation/stages.ts';
import { type Host, knownStoreEndpoints } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { checkStore } from '../../store/check-store.ts';
import { namesOf } from '../../store/majority.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { askCluster, followPlan } from './follow-plan.ts';

export interface WaitOptions {
  /** Limit of each wait for hosts or pods. */
  readonly timeoutMs: number;
  readonly force: boolean;
}

const titles: Readonly<Record<number, string>> = {
  [stages.trust]: 'trust the old and the new keys',
  [stages.sign]: 'sign with the new keys',
  [stages.nodes]: 'new certificates of the node, and tokens of its pods',
  [stages.serve]: 'new certificate of the API',
  [stages.drop]: 'drop the old keys',
};

/** Leads the hosts through the stages of a plan: the control planes one at a time, and the workers together. */
export class Rotation {
  plan: Plan;
  readonly #paths: ClusterPaths;
  readonly #host: Host;
  readonly #keys: KeyFiles;
  readonly #progress = new Progress();

  private constructor(paths: ClusterPaths, host: Host, plan: Plan, keys: KeyFiles) {
    this.plan = plan;
    this.#paths = paths;
    this.#host = host;
    this.#keys = keys;
  }

  /** Goes on with a plan. If it is finished, or only another host has its keys, begins a new one. */
  static async open(paths: ClusterPaths, host: Host, found: Plan | undefined): Promise<Rotation> {
    const keys = found && findNewKeys(paths, host.nodeName, found);
    if (found !== undefined && found.state !== 'finished' && keys !== undefined)
      return new Rotation(paths, host, found, keys);
    const later = await listPlanes(paths, host);
    const { publicFiles, privateFiles } = await createKeys(new Date());
    const old = readPair(paths, 'ca');
    const plan: Plan = {
      version: 1,
      publicFiles,
      handover: signWith(old.key, JSON.stringify(publicFiles)),
      former: [...new Set([...(found?.former ?? []), ...caCertHashes(old.cert)])],
      sealed: { [host.nodeName]: sealKeys(privateFiles, ensureExchangeKey(paths)) },
      stage: stages.trust,
      later,
      state: 'running',
    };
    await askCluster(paths, (client) => writePlan(client, plan, privateFiles['ca.key']!, found));
    return new Rotation(paths, host, plan, privateFiles);
  }

  async update(change: Partial<Plan>): Promise<void> {
    const next = { ...this.plan, ...change };
    await askCluster(this.#paths, (client) => writePlan(client, next, this.#keys['ca.key']!, this.plan));
    this.plan = next;
  }

  async runStage(stage: number, options: WaitOptions): Promise<void> {
    const planes = await listPlanes(this.#paths, this.#host);
    const sealed = stage === stages.sign ? await this.#sealFor(planes) : this.plan.sealed;
    for (const [index, name] of planes.entries()) {
      await this.update({ stage, sealed, later: planes.slice(index + 1), state: 'running' });
      await this.#progress.step(`${name}: ${titles[stage]}`, async () => {
        if (name === this.#host.nodeName) await followPlan(this.#paths, this.plan);
        else await this.#waitFor(() => [name], { ...options, force: false });
      });
    }
    if (stage === stages.sign || stage === stages.serve) return;
    // Hosts that are off, or were cut off, are not waited for.
    const takesPart = (node: Node): boolean =>
      !planes.includes(node.metadata.name) &&
      isNodeReady(node) &&
      (stage < stages.drop || reportOf(node, this.plan).stage >= stages.nodes);
    if (!(await this.listNodes()).some(takesPart)) return;
    await this.#progress.step(`workers: ${titles[stage]}`, () =>
      this.#waitFor((all) => all.filter(takesPart).map(({ metadata }) => metadata.name), options),
    );
  }

  async listNodes(): Promise<Node[]> {
    return (await askCluster(this.#paths, (client) => client.resource(nodes).list())).items;
  }

  async #sealFor(planes: readonly string[]): Promise<Plan['sealed']> {
    const sealed = { ...this.plan.sealed };
    for (const node of (await this.listNodes()).filter(({ metadata }) => planes.includes(metadata.name))) {
      const { exchange } = reportOf(node, this.plan);
      if (exchange !== undefined && isSignedBy(readCaCertificate(this.#paths), exchange.key, exchange.signature))
        sealed[node.metadata.name] = sealKeys(this.#keys, exchange.key);
    }
    return sealed;
  }

  async #waitFor(choose: (all: Node[]) => string[], { timeoutMs, force }: WaitOptions): Promise<string | undefined> {
    const shown = new Map<string, string>();
    let late: string[] = [];
    const areDone = async (): Promise<boolean> => {
      const all = await this.listNodes();
      const nodeNamed = (name: string) => all.find(({ metadata }) => metadata.name === name);
      const report = (name: string) => reportOf(nodeNamed(name), this.plan);
      late = choose(all).filter((name) => report(name).stage < this.plan.stage);
      for (const name of late) {
        const { problem } = report(name);
        if (problem === undefined || shown.get(name) === problem) continue;
        this.#progress.warn(`${name} will try again after the error ${JSON.stringify(problem)}`);
        shown.set(name, problem);
      }
      return late.length === 0;
    };
    if (await poll(areDone, { timeoutMs, intervalMs: 1_000 })) return undefined;
    if (force) return `without ${late.join(', ')}`;
    throw new CliError(
      `${late.join(', ')} did not finish this step in time. Each host must run this version of Wherry, and "wherry maintain" shows its problem. The cluster works meanwhile; run this command again to go on`,
    );
  }
}

/** Returns the names of the control planes, with this one first. @throws {CliError} if one does not work */
async function listPlanes({ pki }: ClusterPaths, host: Host): Promise<string[]> {
  if (!setupOf(host).hasOtherHosts) return [host.nodeName];
  const list = async (): Promise<string[]> => {
    const members = await checkStore(pki, knownStoreEndpoints(host));
    const broken = members.filter(({ problem }) => problem !== undefined);
    if (broken.length === 0) return [...new Set([host.nodeName, ...members.map(({ name }) => name).sort()])];
    throw new CliError(
      `all control planes must take part, but these do not work: ${namesOf(broken)}. Start or remove them, and run this command again`,
    );
  };
  // An interrupted run may have left one restarting.
  return await retry(list, { timeoutMs: 60_000, intervalMs: 1_000 });
}

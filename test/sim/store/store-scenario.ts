import type { Store } from '@wherry/store';
import { type InitialState, openMember } from '@wherry/store/member';
import type { RaftOracle } from '../raft/raft-oracle.ts';
import { checkRegister, faultOptions, observeMessages } from '../scenario-steps.ts';
import type { Run } from '../scenario.ts';
import { Cluster, type MemberParts } from '../world/cluster.ts';
import { Nemesis } from '../world/nemesis.ts';
import { audit } from './audit.ts';
import { Client } from './client.ts';
import { HistoryCheck } from './history.ts';
import { Leases } from './leases.ts';
import { Membership } from './membership.ts';
import { MvccModel } from './mvcc-model.ts';
import { WatchClient, type WatchClientParts } from './watch-client.ts';
import { Workload } from './workload.ts';

const silent = { info: () => {}, warn: () => {}, error: () => {} };
const clusterId = 77;

/** A run, with its cluster, its clients and the model of the written data. */
interface StoreRun extends Run {
  readonly cluster: Cluster<Store>;
  readonly model: MvccModel;
  readonly client: Client;
  readonly leases: Leases;
  readonly workload: Workload;
  readonly membership: Membership;
}

/**
 * Tests the whole store: all results of its clients, during all kinds of faults, are compared with the written data.
 */
export function storeScenario(given: Run): void {
  const { world, plan, until } = given;
  const oracle = observeMessages(world, describeMessage);
  const run = startStore(given);
  const nemesis = createNemesis(run, oracle);
  const watches = createWatches(run);
  const stopWatches = tendWatches(run, watches);

  let atWork = plan.clients;
  for (let i = 0; i < plan.clients; i++) void run.workload.run().then(() => atWork--);
  let struck = false;
  void nemesis.run().then(() => {
    struck = true;
  });
  until(() => struck && atWork === 0, plan.faultsMs + 90_000, 'the clients to end');

  nemesis.heal();
  awaitWrite(run);
  awaitRest(run, watches);
  readFromAllVoters(run);
  stopWatches();
  checkResults(run, watches, nemesis.jumpedMs);
}

function startStore(run: Run): StoreRun {
  const { world, plan } = run;
  const model = new MvccModel(world.finding);
  const mayLack = (revision: number): boolean => revision <= client.compactionAsked;
  const founders = Array.from({ length: plan.members }, (_, i) => i + 1);
  const founding: InitialState = {
    type: 'new',
    clusterId,
    members: founders.map((id) => ({ id, name: `m${id}`, peerUrls: [`host-${id}`], clientUrls: [], isLearner: false })),
  };
  const open = async (parts: MemberParts): Promise<Store> => {
    const { id, dataDirectory, clock, transport, onFailure } = parts;
    const store = await openMember({
      id,
      name: `m${id}`,
      clientUrls: [],
      initialState: membership.beginning(id) ?? founding,
      dataDirectory,
      clock,
      transport,
      random: parts.random,
      tickMs: plan.tickMs,
      electionTicks: plan.electionTicks,
      heartbeatTicks: Math.min(plan.heartbeatTicks, Math.floor(plan.electionTicks / 3)),
      compaction: plan.compaction,
      limits: {
        watchQueueEvents: plan.watchQueueEvents,
        cacheBytes: plan.cacheBytes,
        flushAfterMs: plan.flushAfterMs,
        proposalTimeoutMs: 3000,
      },
      log: silent,
      onFailure,
    });
    if (parts.life.alive) audit(world, model, id, store, mayLack);
    return store;
  };
  const cluster = new Cluster<Store>(world, {
    open,
    close: (store) => store[Symbol.asyncDispose](),
    onFailed: (id, error) => membership.left(id, error),
    onRefused: (id, error) => membership.left(id, error),
    verified: ['log', 'state'],
    syncMs: plan.syncMs,
    slowHosts: plan.slowHosts,
    clockDrift: plan.clockDrift,
  });
  const client = new Client(world, cluster);
  const leases = new Leases(world, client);
  const workload = new Workload(world, client, leases, plan);
  const membership = new Membership(world, cluster, client, clusterId);
  for (const id of founders) cluster.addHost(id);
  for (const host of cluster.hosts.values()) cluster.start(host);
  return { ...run, cluster, model, client, leases, workload, membership };
}

function createNemesis({ world, plan, cluster, membership }: StoreRun, oracle: RaftOracle) {
  const { scheduler, random } = world;
  const nemesis = new Nemesis(world, cluster, {
    ...faultOptions(plan, oracle),
    transfer: () => void membership.transfer(),
    changeMembers: () => membership.change(),
  });
  oracle.onLeader = (leader) => nemesis.leads(leader);
  oracle.onChange = () => {
    nemesis.membersChange();
    if (scheduler.nowMs < plan.faultsMs && random.chance(plan.transferAtChange)) void membership.transfer();
  };
  return nemesis;
}

function createWatches({ world, plan, client }: StoreRun): WatchClient[] {
  const { random } = world;
  return ['', 't/', 'r/', 't/c/', 'l/'].slice(0, plan.watches).map((prefix, i) => {
    const slowMs = random.chance(0.3) ? random.pick([1, 50, 400]) : 0;
    const pick: WatchClientParts['pick'] = () => {
      const host = client.pick();
      const running = host?.running;
      if (!host || !running?.member) return undefined;
      return { store: running.member, life: running.life, isAlive: () => host.running === running };
    };
    return new WatchClient(
      { name: `watch ${i} of '${prefix}'`, world, prefix, slowMs, pick, compactionAsked: () => client.compactionAsked },
      2,
    );
  });
}

/** Keeps the watches connected, and moves some to other members during the faults. Returns a function that ends this. */
function tendWatches({ world, plan }: Run, watches: readonly WatchClient[]): () => void {
  const { scheduler, random } = world;
  let ended = false;
  const tend = async (): Promise<void> => {
    while (!ended) {
      await scheduler.sleep(random.between(5, 60));
      for (const watch of watches) {
        if (scheduler.nowMs < plan.faultsMs && random.chance(0.02)) watch.leave();
        watch.tend();
      }
    }
  };
  void tend();
  return () => {
    ended = true;
  };
}

function awaitWrite({ world, until, client, workload, membership }: StoreRun): void {
  const { scheduler, random } = world;
  let recovered = false;
  const recover = async (): Promise<void> => {
    while (!recovered) {
      await scheduler.sleep(100);
      membership.startMissing();
      const voters = membership.voters();
      const host = voters.length > 0 ? random.pick(voters) : undefined;
      if (!host) continue;
      const done = await client.transact(host, {
        compares: [],
        success: [{ type: 'put', key: 't/end', value: workload.value() }],
      });
      recovered = done !== undefined;
    }
  };
  void recover();
  until(() => recovered, 40_000, 'a write after the end of all faults');
}

/** Waits until nothing changes any more. Leases that end cause writes, so the members must catch up twice. */
function awaitRest({ until, model, membership }: StoreRun, watches: readonly WatchClient[]): void {
  const upToDate = (): boolean =>
    membership.voters().length > 0 &&
    membership.voters().every(({ running }) => running?.member?.status().revision === model.revision);
  until(() => membership.complete() && upToDate(), 30_000, 'all members to be up to date');
  membership.retireRemoved();
  until(() => model.list('', model.revision).every(({ lease }) => lease === 0), 30_000, 'all leases to end');
  until(() => watches.every(({ next }) => next > model.revision), 30_000, 'all watches to be up to date');
  until(upToDate, 20_000, 'all members to be up to date again');
}

function readFromAllVoters({ until, model, client, membership }: StoreRun): void {
  let read = 0;
  const last = membership.voters();
  for (const host of last) {
    void client.read(host, { type: 'list', key: '', revision: 0, linearizable: true }).then(() => read++);
    void client.read(host, { type: 'list', key: '', revision: model.revision, linearizable: false }).then(() => read++);
  }
  until(() => read === 2 * last.length, 20_000, 'the last reads');
}

function checkResults(run: StoreRun, watches: readonly WatchClient[], jumpedMs: number): void {
  const { world, plan, cluster, model, client, leases, workload } = run;
  const { finding } = world;
  const check = new HistoryCheck(model, finding);
  for (const call of client.transactions) check.transaction(call);
  for (const call of client.reads) check.read(call);
  const unsettled = client.transactions
    .filter(({ outcome }) => outcome.type === 'unknown')
    .map(({ request }) => request);
  check.everyRevision(client.transactions, unsettled, (revision) =>
    leases.explains(model, revision, model.seenMsAt(revision), { jumpedMs, drift: plan.clockDrift }),
  );
  for (const watch of watches) watch.check(model);
  for (const { host, member } of cluster.members()) {
    const { proposalsPending } = member.stats();
    if (proposalsPending > 5) finding(`${proposalsPending} proposals of member ${host.id} are still pending`);
  }
  for (let i = 0; i < plan.keys; i++) checkRegister(world, workload.registers, `r/${i}`, 100_000);
}

function describeMessage(message: object): string {
  return JSON.stringify(message, (key, value: unknown) => (key === 'data' ? '...' : value));
}

import { checkRegister, faultOptions, observeMessages } from '../scenario-steps.ts';
import type { Run } from '../scenario.ts';
import { Nemesis } from '../world/nemesis.ts';
import { findLeader, type RaftCluster, startRaftCluster } from './raft-cluster.ts';
import { RaftMembership } from './raft-membership.ts';
import type { RaftOracle } from './raft-oracle.ts';
import { answerWithinMs, RegisterClients } from './register-clients.ts';

/** Tests raft alone, with a minimal state machine: elections, the log, membership changes, snapshots and ReadIndex. */
export function raftScenario(run: Run): void {
  const { world, plan, until } = run;
  const oracle = observeMessages(world, (message) => JSON.stringify(message));
  const cluster = startRaftCluster(world, plan, oracle);
  const clients = new RegisterClients(world);
  const nemesis = createNemesis(run, cluster, oracle);

  let clientsDone = 0;
  for (let i = 0; i < plan.clients; i++) void clients.run(i, cluster, plan).then(() => clientsDone++);
  let struck = false;
  void nemesis.run().then(() => {
    struck = true;
  });
  until(() => struck && clientsDone === plan.clients, plan.faultsMs + 2 * answerWithinMs, 'the clients to end');

  // All faults end. The cluster must then work again soon.
  nemesis.heal();
  awaitRecovery(run, cluster, clients, oracle);
  readAllKeys(run, cluster, clients);
  for (let i = 0; i < plan.keys; i++) checkRegister(world, clients.history, `k${i}`, 200_000);
}

/** Creates the source of faults, and aims some of them at elections and changes of members. */
function createNemesis({ world, plan }: Run, cluster: RaftCluster, oracle: RaftOracle) {
  const { scheduler, random } = world;
  const membership = new RaftMembership(world, cluster);
  const transfer = (): void => membership.transfer();
  const nemesis = new Nemesis(world, cluster, {
    ...faultOptions(plan, oracle),
    transfer,
    changeMembers: () => membership.change(),
  });
  oracle.onLeader = (leader) => {
    nemesis.leads(leader);
    if (scheduler.nowMs > plan.faultsMs || !random.chance(plan.changeAtLead)) return;
    const delayMs = random.pick([0, 0, random.between(0, 2 * plan.network.latencyMs)]);
    scheduler.after(delayMs, undefined, () => membership.changeAtOnce(leader));
  };
  oracle.onChange = () => {
    nemesis.membersChange();
    if (scheduler.nowMs > plan.faultsMs || !random.chance(plan.transferAtChange)) return;
    scheduler.after(random.between(0, plan.network.latencyMs), undefined, transfer);
  };
  return nemesis;
}

/** Writes until a write succeeds and no voter is behind. */
function awaitRecovery(
  { world, plan, until }: Run,
  cluster: RaftCluster,
  clients: RegisterClients,
  oracle: RaftOracle,
): void {
  const { scheduler, random } = world;
  let recovered = false;
  const recover = async (): Promise<void> => {
    for (let n = 0; !recovered; n++) {
      await scheduler.sleep(50);
      const members = cluster
        .members()
        .filter(({ host, member }) => member.runner.status().configuration.voters.includes(host.id));
      const leader = findLeader(cluster);
      if (!leader || members.length === 0) continue;
      const voters = new Set(leader.runner.status().configuration.voters);
      const input = { type: 'write', value: `end.${n}` } as const;
      const isWritten = await clients.perform(random.pick(members).member, `k${n % plan.keys}`, input, 1500);
      if (!isWritten) continue;
      const behind = cluster
        .members()
        .filter(({ host, member }) => voters.has(host.id) && member.machine.appliedIndex < oracle.highestApplied);
      recovered = behind.length === 0 && n > plan.keys;
    }
  };
  void recover();
  until(() => recovered, 40_000, 'a write after the end of all faults');
}

function readAllKeys({ world, plan, until }: Run, cluster: RaftCluster, clients: RegisterClients): void {
  const reads = Array.from({ length: plan.keys }, (_, i) =>
    clients.perform(world.random.pick(cluster.members()).member, `k${i}`, { type: 'read' }, 9000),
  );
  let read = false;
  void Promise.all(reads).then(() => {
    read = true;
  });
  until(() => read, 10_000, 'the last reads');
}

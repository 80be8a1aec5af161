import { RaftRunner } from '@wherry/raft';
import type { Plan } from '../scenario.ts';
import { Cluster, type MemberParts, type World } from '../world/cluster.ts';
import type { Life } from '../world/scheduler.ts';
import type { RaftOracle } from './raft-oracle.ts';
import { RegisterMachine } from './register-machine.ts';

export interface RaftMember {
  runner: RaftRunner;
  machine: RegisterMachine;
  life: Life;
}

export type RaftCluster = Cluster<RaftMember>;

const silent = { info: () => {}, warn: () => {}, error: () => {} };

/** Starts the founding members, each with a machine of registers. */
export function startRaftCluster(world: World, plan: Plan, oracle: RaftOracle): RaftCluster {
  const { finding } = world;
  const founders = Array.from({ length: plan.members }, (_, i) => i + 1);
  const open = async (parts: MemberParts): Promise<RaftMember> => {
    const { id, dataDirectory, clock, transport, onFailure } = parts;
    const machine = new RegisterMachine(dataDirectory, founders, (committed) => oracle.applied(id, committed));
    transport.setPeers(addressesOf(cluster), []);
    const runner = await RaftRunner.open({
      id,
      dataDirectory,
      clock,
      transport,
      machine,
      log: silent,
      random: parts.random,
      tickMs: plan.tickMs,
      electionTicks: plan.electionTicks,
      compaction: plan.compaction,
      limits: plan.raftLimits,
      onFailure: (error) => onFailure(error as Error),
    });
    return { runner, machine, life: parts.life };
  };
  const cluster = new Cluster<RaftMember>(world, {
    open,
    close: ({ runner }) => runner.close(),
    onFailed: (id, error) => finding(`member ${id} failed, although its disk is intact: ${error.stack}`),
    onRefused: (id, error) => finding(`member ${id} did not start: ${error.stack}`),
    verified: ['log'],
    syncMs: plan.syncMs,
    slowHosts: plan.slowHosts,
    clockDrift: plan.clockDrift,
  });
  for (const id of founders) cluster.addHost(id);
  for (const host of cluster.hosts.values()) cluster.start(host);
  return cluster;
}

export function addressesOf(cluster: RaftCluster): Map<number, string[]> {
  return new Map([...cluster.hosts.keys()].map((id) => [id, [`host-${id}`]]));
}

/** Returns a running member in the role of leader. During a partition, it may be an outdated one. */
export function findLeader(cluster: RaftCluster): RaftMember | undefined {
  return cluster.members().find(({ member }) => member.runner.status().role === 'leader')?.member;
}

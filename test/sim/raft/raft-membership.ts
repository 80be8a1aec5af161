import type { ConfigurationChange } from '@wherry/raft';
import type { World } from '../world/cluster.ts';
import { addressesOf, findLeader, type RaftCluster } from './raft-cluster.ts';

/** Requests random changes of the members and of the leader. Raft may refuse or lose any of them. */
export class RaftMembership {
  readonly #world: World;
  readonly #cluster: RaftCluster;
  #nextId: number;

  constructor(world: World, cluster: RaftCluster) {
    this.#world = world;
    this.#cluster = cluster;
    this.#nextId = cluster.hosts.size + 1;
  }

  async change(): Promise<void> {
    const { scheduler, random, network } = this.#world;
    const leader = findLeader(this.#cluster);
    if (!leader) return;
    const { voters, learners } = leader.runner.status().configuration;
    const kind = random.pick(['promote', 'add', 'add', 'remove', 'several']);
    if (kind === 'promote' && learners.length > 0) {
      for (const id of learners) this.#request('promote', id);
    } else if (kind === 'remove' && voters.length + learners.length > 1) {
      this.#request('remove', random.pick([...voters, ...learners]));
    } else if (kind === 'several') {
      // Several changes one after another, as fast as they are accepted.
      for (let i = 0; i < 8; i++) {
        const id = random.pick([...voters, ...learners]);
        if (learners.includes(id)) this.#request('promote', id);
        else this.#request(voters.length > 3 ? 'remove' : 'update', id);
        await scheduler.sleep(random.between(0, 5));
      }
    } else if (voters.length + learners.length < 6) {
      const host = this.#cluster.addHost(this.#nextId);
      this.#nextId++;
      for (const { host: other } of this.#cluster.members()) network.setPeers(other.id, addressesOf(this.#cluster));
      this.#request(random.chance(0.3) ? 'addVoter' : 'addLearner', host.id);
      this.#cluster.start(host);
    }
    await scheduler.sleep(random.between(0, 500));
  }

  /** Asks a member that was just elected for a change, which may come before its first commit. */
  changeAtOnce(leader: number): void {
    const { random } = this.#world;
    const member = this.#cluster.hosts.get(leader)?.running?.member;
    const { voters, learners } = member?.runner.status().configuration ?? { voters: [], learners: [] };
    const id = random.pick([...voters, ...learners, 0]);
    const type = learners.includes(id) ? 'promote' : 'remove';
    if (id !== 0 && (type === 'promote' || voters.length > 2)) {
      this.#cluster.note(id, `${type} at once`);
      member?.runner.changeConfiguration({ type, id, context: new Uint8Array(0) });
    }
  }

  transfer(): void {
    const leader = findLeader(this.#cluster);
    if (leader) leader.runner.transferLeadership(this.#world.random.pick([...this.#cluster.hosts.keys()]));
  }

  #request(type: ConfigurationChange['type'], id: number): void {
    const { random } = this.#world;
    this.#cluster.note(id, type);
    const members = this.#cluster.members();
    if (members.length === 0) return;
    const leader = findLeader(this.#cluster);
    const member = leader && random.chance(0.7) ? leader : random.pick(members).member;
    member.runner.changeConfiguration({ type, id, context: new Uint8Array(0) });
  }
}

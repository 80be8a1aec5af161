import { eventually } from '../wait.ts';
import type { Disks } from './disks.ts';
import type { Host, StoreCluster } from './store-cluster.ts';

/** Some disk writes of the store may wait for a while, so a full disk is not noticed at once. */
const endsMs = 120_000;

/** A fault of a member, and how to end it. */
export interface Fault {
  strike(cluster: StoreCluster, host: Host): Promise<void>;
  mend(cluster: StoreCluster, host: Host): Promise<void>;
}

export const faults: Readonly<Record<string, Fault>> = {
  'kill -9 of the leader': {
    strike: (_, host) => host.process.kill(),
    mend: async (_, host) => void host.process.start(),
  },
  'a leader that is cut off': {
    strike: (cluster, host) => cluster.fabric.disconnect(host.index + 1),
    mend: (cluster, host) => cluster.fabric.connect(host.index + 1),
  },
  'a leader whose messages to other members are lost': {
    strike: (cluster, host) => cluster.setMuted(host, true),
    mend: (cluster, host) => cluster.setMuted(host, false),
  },
  'a paused leader': {
    strike: async (_, host) => host.process.signal('SIGSTOP'),
    mend: async (_, host) => host.process.signal('SIGCONT'),
  },
};

/** Fills the disk of a member. The member must then log the reason and end. Resolves when its process has ended. */
export function fullDisk(disks: Disks): Fault {
  return {
    async strike(cluster, { index, process }) {
      const before = process.log().length;
      disks.fill(index);
      await eventually('its process ends', async () => !process.isRunning, endsMs);
      if (process.exitCode === 0) throw new Error('it ended with exit code 0');
      const said = process.log().slice(before);
      if (!/ENOSPC|no space left/i.test(said)) throw new Error(`it ended without the expected message:\n${said}`);
    },
    async mend(_, { index, process }) {
      disks.makeRoom(index);
      process.start();
    },
  };
}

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
    mend: async (_, host) => host.process.start(),
  },
  'a leader that is cut off': {
    strike: (cluster, host) => cluster.fabric.cut(host.index),
    mend: (cluster, host) => cluster.fabric.join(host.index),
  },
  'a leader whose messages to other members are lost': {
    strike: (cluster, host) => cluster.fabric.mute(host.index),
    mend: (cluster, host) => cluster.fabric.unmute(host.index),
  },
  'a paused leader': {
    strike: async (_, host) => host.process.pause(),
    mend: async (_, host) => host.process.resume(),
  },
};

/** Fills the disk of a member. The member must then log the reason and end. Resolves when its process has ended. */
export function fullDisk(disks: Disks): Fault {
  return {
    async strike(cluster, { index, process }) {
      const before = process.logSize;
      disks.fill(index);
      await eventually('its process ends', async () => !process.running, endsMs);
      if (process.exitCode === 0) throw new Error('it ended with exit code 0');
      const said = process.logSince(before);
      if (!/ENOSPC|no space left/i.test(said)) throw new Error(`it ended without the expected message:\n${said}`);
    },
    async mend(_, { index, process }) {
      disks.makeRoom(index);
      process.start();
    },
  };
}

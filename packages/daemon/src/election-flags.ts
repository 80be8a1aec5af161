import { durationFlag, stringFlag, type FlagSpec } from './flags.ts';

/** The flags for the times of a leader election. They have no defaults, because a daemon adapts the times if none is set. */
export const electionFlags: {
  leaderElectLeaseDuration: FlagSpec<number | undefined>;
  leaderElectRenewDeadline: FlagSpec<number | undefined>;
  leaderElectRetryPeriod: FlagSpec<number | undefined>;
  localApiserver: FlagSpec<string | undefined>;
} = {
  leaderElectLeaseDuration: timeFlag(
    'Time that other candidates wait after the last renewal before they take over the leadership',
    '15s',
  ),
  leaderElectRenewDeadline: timeFlag(
    'Time that the leader keeps trying to renew its leadership before it gives up',
    '10s',
  ),
  leaderElectRetryPeriod: timeFlag('Time between attempts to acquire or renew the leadership', '2s'),
  localApiserver: stringFlag(
    'URL of the apiserver on this host, which must differ on each host; while it is the only one, a leader without a rival writes a Lease of 60s',
  ),
};

function timeFlag(description: string, fallback: string): FlagSpec<number | undefined> {
  const text = `${description}; if not set, automatic, or ${fallback} if another time of the election is set`;
  return { ...durationFlag(text, 0), default: undefined };
}

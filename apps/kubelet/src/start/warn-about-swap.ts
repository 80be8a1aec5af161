import type { EventRecorder } from '@wherry/client';
import { nodeReference } from '../events.ts';
import type { Logger } from '../logger.ts';
import { canPreventSwapping } from '../volumes/disk/mounts.ts';

interface NodeWithSwap {
  readonly nodeName: string;
  readonly rootDir: string;
  readonly recorder: Pick<EventRecorder, 'event'>;
  readonly log: Pick<Logger, 'warn'>;
}

/** Warns if the files of Secrets can reach the swap space of the node. */
export async function warnAboutSwap({ nodeName, rootDir, recorder, log }: NodeWithSwap): Promise<void> {
  try {
    if (await canPreventSwapping(rootDir)) return;
  } catch (error) {
    return log.warn({ err: error }, 'tmpfs option noswap not tested');
  }
  log.warn({ node: nodeName }, 'secrets can be swapped to disk because tmpfs lacks the option noswap');
  const message =
    'The tmpfs option noswap is not supported, so Secrets, tokens and other volumes in memory can be written to the swap space.';
  recorder.event(nodeReference(nodeName), 'Warning', 'PossibleMemoryBackedVolumesOnDisk', message);
}

import { leases } from '@wherry/api';
import { type RestClient, type SlotMove, withMovedSlot } from '@wherry/client';
import type { Progress } from '../../host/progress.ts';

/**
 * Makes the next daemons of this host the successors of the leaders at an earlier address, so that they do not wait for
 * long Leases. A failure only delays them.
 */
export async function inheritLeases(
  admin: RestClient,
  move: SlotMove,
  progress: Pick<Progress, 'warn'>,
): Promise<void> {
  const resource = admin.resource(leases);
  try {
    const { items } = await resource.list({ namespace: 'kube-system' });
    for (const lease of items) {
      const moved = withMovedSlot(lease, move);
      if (moved !== undefined) await resource.update(moved);
    }
  } catch (error) {
    progress.warn(`the controllers and the scheduler may wait a minute for their Leases: ${(error as Error).message}`);
  }
}

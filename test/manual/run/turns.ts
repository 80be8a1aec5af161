import { sliceOf } from '../../rotation.ts';

const costly = ['docs/several-hosts.md', 'docs/compose.md'];
const chosen = sliceOf('pages that need a cluster of their own', costly, costly.length);

/**
 * Returns whether this run includes the page. One of these pages in each run is enough, because test/hosts and
 * test/hosts/compose always test the same clusters.
 */
export function isInTurn(page: string): boolean {
  return chosen.includes(page);
}

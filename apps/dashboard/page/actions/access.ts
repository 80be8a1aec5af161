import { reviewAccess } from '../client/access.ts';
import { describeDenial, type Permission } from './permissions.ts';

/**
 * Returns the reason why the user may not perform an action. Returns undefined if the user has all of these
 * permissions.
 */
export async function findDenial(permissions: readonly Permission[]): Promise<string | undefined> {
  const decisions = await Promise.all(permissions.map(reviewAccess));
  const index = decisions.findIndex(({ allowed }) => !allowed);
  return index === -1 ? undefined : describeDenial(permissions[index]!, decisions[index]!.reason);
}

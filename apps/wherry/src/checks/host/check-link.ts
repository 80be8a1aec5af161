import { parseIp, readAddressState } from '@wherry/basics';
import type { Finding } from '../../host/finding.ts';
import { linkRemedy } from '../../host/network/node-addresses.ts';

/**
 * Reports an address that only seems to be gone, because its interface does not work.
 * @param address any other text if the host has no known address
 */
export async function checkLateLink(address: string): Promise<Finding | undefined> {
  const { isAssigned, isUsable, delay } = await readAddressState(parseIp(address) === undefined ? 4 : address);
  return isAssigned && !isUsable
    ? { check: 'address', ok: false, fatal: true, problem: delay, remedy: linkRemedy }
    : undefined;
}

import type { ProgramError } from '@wherry/basics';
import { explainNetlinkError } from '@wherry/host';

/**
 * - missing: the program is not installed
 * - unsupported: the kernel has no nftables
 * - denied: the process has no permission, usually because it is not root
 * - timeout: the program was killed, and its changes may or may not have been applied
 * - refused: nft or the kernel rejected the commands, and nothing was changed
 */
export type NftablesErrorCode = 'missing' | 'unsupported' | 'denied' | 'timeout' | 'refused';

export class NftablesError extends Error {
  override readonly name = 'NftablesError';
  readonly code: NftablesErrorCode;

  constructor(code: NftablesErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

const maxLineLength = 300;

/** Translates a failure of nft. Only the first of its errors is kept, because the others usually follow from it. */
export function toNftablesError({ reason, detail, errorOutput }: ProgramError): NftablesError {
  // A prefix such as `ip netns exec` reports a missing program in its own output.
  if (reason === 'missing' || /^(exec of|env:|nsenter:) .*nft.*: No such file/.test(errorOutput))
    return new NftablesError('missing', 'the program nft was not found: install the package nftables');
  if (reason === 'killed') return new NftablesError('timeout', `nft ${detail}`);
  if (reason === 'not-started') return new NftablesError('denied', `nft: ${detail}`);
  const [first = '', command = ''] = detail.split('\n', 2).map((line) => line.trim().slice(0, maxLineLength));
  const message = `nft: ${first.replace(/^.*?Error: /, '')}${command === '' ? '' : ` [${command}]`}`;
  if (/Operation not permitted|you must be root/.test(first))
    return new NftablesError('denied', `${message}: run this program as root`);
  if (/Unable to initialize Netlink socket|cache initialization failed: (Invalid argument|.*not supported)/.test(first))
    return new NftablesError('unsupported', `this kernel has no nftables (${message}): run "modprobe nf_tables"`);
  return new NftablesError('refused', explainNetlinkError(message));
}

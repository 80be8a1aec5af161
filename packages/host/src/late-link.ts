import { familyOf, poll, ProgramError, runProgram } from '@wherry/basics';

/** Network interfaces of containers and clusters, which do not identify the host. */
export const virtualInterfaces: RegExp =
  /^(lo$|lo:|docker|br-|veth|wherry|wh|flannel|cni|cali|tunl|vxlan\.calico|kube-)/;
/** These bridges have no carrier as long as they have no guest. */
const guestBridges = /^(virbr|lxcbr|lxdbr|incusbr|podman|vboxnet)/;

/** An address in canonical form, or an IP family for any address of it. */
export type WantedAddress = string | 4 | 6;

/** The fields of `ip -json address`. Unlike os.networkInterfaces(), it also lists interfaces without a carrier. */
export interface LinkFacts {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly addr_info?: readonly { local: string; scope: string; tentative?: boolean }[];
}

export interface AddressState {
  /** Whether an interface has the address, even if that interface does not work. */
  readonly isAssigned: boolean;
  readonly isUsable: boolean;
  /** A reason to wait, such as "eth0 has no carrier". For a usable family, it names the interface of the default route. */
  readonly delay: string | undefined;
}

export interface LinkWait {
  onWait(delay: string): void;
  /** The default is 30 seconds, which a port of a switch needs with the spanning tree protocol. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/**
 * Waits for an address whose interface is still coming up, as after a power cut. Returns at once if there is no such
 * interface.
 */
export async function waitForLink(
  wanted: WantedAddress,
  { onWait, timeoutMs = 30_000, signal }: LinkWait,
): Promise<AddressState> {
  let state = await readAddressState(wanted);
  if (state.delay === undefined) return state;
  onWait(state.delay);
  const isReady = async (): Promise<boolean> => {
    state = await readAddressState(wanted);
    return state.isUsable && state.delay === undefined;
  };
  await poll(isReady, { timeoutMs, intervalMs: 250, signal });
  return state;
}

export async function readAddressState(wanted: WantedAddress): Promise<AddressState> {
  const [links, routes] = await Promise.all([
    show<LinkFacts>('address'),
    typeof wanted === 'string' ? [] : show<{ dev?: string }>(`-${wanted}`, 'route', 'show', 'default'),
  ]);
  return addressState(wanted, links, routes[0]?.dev);
}

export function addressState(wanted: WantedAddress, links: readonly LinkFacts[], defaultDevice?: string): AddressState {
  const own = links.filter(({ ifname }) => !virtualInterfaces.test(ifname) && !guestBridges.test(ifname));
  const candidates = typeof wanted === 'string' ? links : own;
  const holders = candidates.flatMap((link) => {
    const found = (link.addr_info ?? []).filter(
      ({ local, scope }) => local === wanted || (scope === 'global' && familyOf(local) === wanted),
    );
    if (found.length === 0) return [];
    const unchecked = found.every(({ tentative }) => tentative)
      ? `the address of ${link.ifname} is tentative`
      : undefined;
    return [{ name: link.ifname, delay: linkProblem(link) ?? unchecked }];
  });
  const ready = holders.find(({ delay }) => delay === undefined);
  const best = holders.find(({ name }) => name === defaultDevice) ?? ready ?? holders[0];
  if (best !== undefined) return { isAssigned: true, isUsable: ready !== undefined, delay: best.delay };
  return { isAssigned: false, isUsable: false, delay: reasonToExpectAddress(own) };
}

/** Returns a sign that an interface may still get an address. With DHCP, the address comes only after the carrier. */
function reasonToExpectAddress(links: readonly LinkFacts[]): string | undefined {
  const enabled = links.filter(({ flags }) => flags.includes('UP'));
  const empty = enabled.filter((link) => !link.addr_info?.some(({ scope }) => scope === 'global'));
  const problem = empty.map(linkProblem).find((text) => text !== undefined);
  if (problem !== undefined) return problem;
  const [first] = empty;
  // The address of a VPN does not show that DHCP has answered.
  const hasNetwork = enabled.some((link) => !empty.includes(link) && !link.flags.includes('POINTOPOINT'));
  if (first === undefined || hasNetwork) return undefined;
  return `${first.ifname} has no address`;
}

function linkProblem({ ifname, flags }: LinkFacts): string | undefined {
  if (!flags.includes('UP')) return `${ifname} is down`;
  return flags.includes('NO-CARRIER') ? `${ifname} has no carrier` : undefined;
}

async function show<T>(...args: string[]): Promise<T[]> {
  if (process.platform !== 'linux') return [];
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  try {
    return JSON.parse((await runProgram('ip', ['-json', ...args], { env })) || '[]') as T[];
  } catch (error) {
    // Without iproute2, no link is known to be late. The caller still reports a missing address.
    if (error instanceof ProgramError && error.reason !== 'killed') return [];
    throw error;
  }
}

import { connect } from 'node:net';
import { cidrContains, familyOf, mustParseIp, parseCidr, poll, runProgram } from '@wherry/basics';
import { announcedAddress, apiPort, type ClusterConfiguration } from '../../config/cluster-configuration.ts';
import { finding, type Finding } from '../../host/finding.ts';
import { hasAddress } from '../../host/network/host-address.ts';
import { gatherRoutes } from './check-ranges.ts';

/** The kernel asks for a neighbour three times, a second apart. */
const answerMs = 3_000;
/** An announced address stays on its interface for this time after a reset. */
const expiryMs = 6_000;

/** Checks that a control plane can announce the address of the API. */
export async function checkApiSegment(cluster: ClusterConfiguration): Promise<Finding[]> {
  const address = announcedAddress(cluster);
  if (address === undefined) return [];
  const device = await findSegment(address);
  return [
    finding('API segment', device !== undefined, {
      found: `${address} on ${device}`,
      fatal: true,
      problem: `this host cannot announce ${address}, which is not an address for a host in one of its network segments`,
      remedy: 'all control planes and --control-plane-endpoint must be in one segment',
    }),
  ];
}

/** Checks that no machine has the address that a new or restored cluster would announce. */
export async function checkApiAddressIsFree(cluster: ClusterConfiguration): Promise<Finding[]> {
  const address = announcedAddress(cluster);
  const device = address && (await findSegment(address));
  if (address === undefined || device === undefined) return [];
  const isOwn = !(await poll(() => !hasAddress(address), { timeoutMs: expiryMs, intervalMs: 200 }));
  const user = isOwn ? 'this host' : await findNeighbour(address, device);
  return [
    finding('API address', user === undefined, {
      found: 'free',
      fatal: true,
      problem: `${address} is in use by ${user}`,
      remedy: 'free it, or choose a --control-plane-endpoint that no machine has and no DHCP server gives out',
    }),
  ];
}

/** Returns the interface that reaches an address without a router. The ends of a range are not for hosts. */
async function findSegment(address: string): Promise<string | undefined> {
  const ip = mustParseIp(address);
  return (await gatherRoutes([familyOf(address)])).find(({ dst, gateway, type }) => {
    const range = gateway === undefined && type === undefined ? parseCidr(dst) : undefined;
    return range && [-1n, 1n].every((step) => cidrContains(range, { ...ip, value: ip.value + step }));
  })?.dev;
}

/** A machine reports its hardware address even if its firewall drops all packets. */
async function findNeighbour(address: string, device: string): Promise<string | undefined> {
  const neighbour = (verb: string): Promise<string> =>
    runProgram('ip', ['neighbour', verb, 'to', address, 'dev', device]);
  await neighbour('flush');
  // The attempt only makes the kernel ask for the neighbour, so its outcome does not matter.
  const socket = connect(apiPort, address).on('error', () => undefined);
  const read = async () => /lladdr (\S+)/.exec(await neighbour('show'))?.[1];
  const found = await poll(read, { timeoutMs: answerMs, intervalMs: 250 }).finally(() => socket.destroy());
  return found && `the machine with the hardware address ${found}`;
}

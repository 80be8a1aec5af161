import type { Node } from '@wherry/api';
import type { Host } from '../../config/host.ts';
import type { Finding } from '../../host/finding.ts';
import { isNodeReady } from '../node-state.ts';
import { internalIpOf } from './check-network.ts';

const check = 'identity';

/** Finds hosts that share a node name, an address or a machine ID, as copies of a virtual machine do. */
export function checkIdentity({ nodeName }: Pick<Host, 'nodeName'>, nodes: readonly Node[]): Finding[] {
  const ready = nodes.filter(isNodeReady);
  const sharedNames = ready.flatMap(({ metadata, status }): Finding[] => {
    const message = status?.conditions?.find(({ type }) => type === 'DuplicateNode')?.message;
    if (message === undefined) return [];
    const [problem, remedy] = message.split(': ');
    return [{ check, ok: false, fatal: true, problem: `node ${metadata.name}: ${problem}`, remedy }];
  });
  const own = nodes.find(({ metadata }) => metadata.name === nodeName);
  const others = ready.filter((node) => node !== own);
  const problems = [...sharedNames, ...(own === undefined ? [] : others.flatMap((other) => compare(own, other)))];
  return problems.length > 0 ? problems : [{ check, ok: true, fatal: true, found: 'no other host has it' }];
}

function compare(own: Node, other: Node): Finding[] {
  const { name } = other.metadata;
  const address = internalIpOf(own);
  if (address !== undefined && address === internalIpOf(other)) {
    const remedy = 'give one of the hosts another address, and run "wherry move" there';
    return [{ check, ok: false, fatal: true, problem: `node ${name} also has the address ${address}`, remedy }];
  }
  const [a, b] = [own.status?.nodeInfo, other.status?.nodeInfo];
  // Nodes in containers share their machine and its kernel.
  if (!a?.machineID || a.machineID !== b?.machineID || a.bootID === b.bootID) return [];
  const problem = `node ${name} has the same /etc/machine-id, so both hosts may get the same addresses`;
  const remedy = 'on one of them, run "rm /etc/machine-id && systemd-machine-id-setup", and reboot';
  return [{ check, ok: false, fatal: false, problem, remedy }];
}

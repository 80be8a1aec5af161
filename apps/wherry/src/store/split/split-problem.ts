import type { StoreIdentity } from '@wherry/apimachinery';
import { joinHostPort, shellWord } from '@wherry/basics';
import { apiPort } from '../../config/cluster-configuration.ts';
import type { RunningPlane } from './survey.ts';

export const stopControlPlane = 'wherry stop apiserver controller-manager scheduler';

export type KnownStore = Pick<StoreIdentity, 'id' | 'members'>;

/** One of the stores of a split cluster. */
interface Side {
  members: StoreIdentity['members'];
  /** The members whose hosts do not run another store, with those that answer first. */
  hosts: StoreIdentity['members'];
  hasLeader: boolean;
}

/**
 * Returns a message with the ways out if a cluster has several stores.
 * @param silent a store that counts even if none of its members answers
 * @param apiAddress the announced address of the API
 */
export function splitProblem(
  running: readonly RunningPlane[],
  silent?: KnownStore,
  apiAddress?: string,
): string | undefined {
  const sides = findSides(running, silent);
  if (sides.length < 2) return undefined;
  const isShared = apiAddress !== undefined && sides.filter(({ hasLeader }) => hasLeader).length > 1;
  return [
    `the cluster is split: after a restore or a recovery, it has ${sides.length} stores with different data.`,
    ...(isShared ? [`Each of them announces ${apiAddress}, so kubectl may reach either.`] : []),
    'Each node stays with its store, and keeps its pods. Choose one store; pods that it lacks are then removed.',
    ...sides.flatMap((side) => stepsToKeep(side, sides)),
  ].join('\n');
}

function findSides(running: readonly RunningPlane[], silent: KnownStore | undefined): Side[] {
  const identified = running.filter(({ id }) => id !== undefined);
  const idAt = new Map(identified.map(({ address, id }) => [address, id]));
  const stores = new Map([...(silent ? [silent] : []), ...identified].map(({ id, members }) => [id, members]));
  const sides = [...stores].map(([id, members]) => {
    const sorted = members.toSorted((a, b) => a.address.localeCompare(b.address));
    const answering = sorted.filter(({ address }) => idAt.get(address) === id);
    const hosts = [...answering, ...sorted.filter(({ address }) => !idAt.has(address))];
    return { members, hosts, hasLeader: identified.some((plane) => plane.id === id && plane.hasLeader) };
  });
  return sides.filter(({ hosts }) => hosts.length > 0).sort((a, b) => b.hosts.length - a.hosts.length);
}

function stepsToKeep(kept: Side, sides: readonly Side[]): string[] {
  const others = sides.filter((side) => side !== kept).flatMap(({ hosts }) => hosts);
  // `findSides` returns no side without hosts.
  const sourceAddress = kept.hosts[0]!.address;
  const source = shellWord(sourceAddress);
  const steps = [`on ${addressesOf(others)}:  ${stopControlPlane}`];
  if (!kept.hasLeader) {
    const hasMajority = kept.hosts.length > kept.members.length / 2;
    steps.push(hasMajority ? `on ${addressesOf(kept.hosts)}:  wherry restart` : `on ${source}:  wherry recover`);
  }
  for (const { name, address } of others) {
    // A restore on a new host takes the node name of the old one.
    const isNameTaken = kept.members.some((member) => member.name === name && member.address !== address);
    steps.push(`on ${address}:  wherry ${isNameTaken ? 'reset' : `recover --from=${source}`}`);
  }
  steps.push(
    `on a worker that is not Ready in a minute:  wherry join ${shellWord(joinHostPort(sourceAddress, apiPort))}`,
  );
  const state = kept.hasLeader ? '' : ', which does not work now';
  return [`To keep the store of ${addressesOf(kept.hosts)}${state}:`, ...steps.map((step) => `  ${step}`)];
}

export function addressesOf(hosts: readonly { address: string }[]): string {
  return hosts.map(({ address }) => address).join(', ');
}

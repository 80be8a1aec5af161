import type { Configuration, ConfigurationChange } from '@wherry/raft';
import { describe, expect, test } from 'vitest';
import type { Member } from '../interface/etcd-store.ts';
import { applyConfiguration, encodeMember } from './cluster.ts';
import { applyCommand } from './apply.ts';
import { createState, type State } from './state.ts';

const member = (id: number, isLearner = false): Member => ({
  id,
  name: '',
  peerUrls: [`https://${id}:2380`],
  clientUrls: [],
  isLearner,
});

describe('the member list', () => {
  test('follows the configuration through additions, promotions, updates and removals', () => {
    const state = createState();
    change(state, 'addVoter', 3, member(3), { voters: [3], learners: [] });
    change(state, 'addLearner', 1, member(1, true), { voters: [3], learners: [1] });
    expect(state.members).toEqual([member(1, true), member(3)]);
    expect(state.configuration).toEqual({ voters: [3], learners: [1] });
    introduce(state, 1);
    change(state, 'promote', 1, member(1), { voters: [3, 1], learners: [] });
    const known = { name: 'm1', clientUrls: ['https://1:2379'] };
    expect(state.members[0]).toEqual({ ...member(1), ...known });
    // An update changes only the peer URLs. The member itself announces its name and client URLs.
    change(state, 'update', 1, { ...member(1), peerUrls: ['https://new'] }, { voters: [3, 1], learners: [] });
    expect(state.members[0]).toEqual({ ...member(1), ...known, peerUrls: ['https://new'] });
    change(state, 'remove', 3, undefined, { voters: [1], learners: [] });
    change(state, 'remove', 3, undefined, { voters: [1], learners: [] });
    expect(state.members.map(({ id }) => id)).toEqual([1]);
    expect(state.removed).toEqual([3]);
  });

  test('ignores attributes of an unknown member', () => {
    const state = createState();
    expect(introduce(state, 7)).toEqual({ type: 'error', code: 'member-not-found', message: 'member not found' });
    expect(state.members).toEqual([]);
  });

  test('keeps the data of a member if a configuration change contains none', () => {
    const state = createState();
    change(state, 'addVoter', 3, member(3), { voters: [3], learners: [] });
    change(state, 'promote', 3, undefined, { voters: [3], learners: [] });
    expect(state.members).toEqual([member(3)]);
  });
});

function change(
  state: State,
  type: ConfigurationChange['type'],
  id: number,
  changed: Member | undefined,
  configuration: Configuration,
): void {
  const context = changed === undefined ? new Uint8Array(0) : encodeMember(changed);
  applyConfiguration(state, { type, id, context }, configuration);
}

function introduce(state: State, id: number) {
  const command = { type: 'memberAttributes' as const, id, name: `m${id}`, clientUrls: [`https://${id}:2379`] };
  return applyCommand(state, command, { timeMs: 0, readValue: () => new Uint8Array(0) }).response;
}

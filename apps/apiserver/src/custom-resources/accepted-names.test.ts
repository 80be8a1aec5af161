import type { CustomResourceDefinition, CustomResourceDefinitionNames } from '@wherry/api';
import { expect, test } from 'vitest';
import { AcceptedNames } from './accepted-names.ts';

function definition(name: string, group: string, accepted?: Partial<CustomResourceDefinitionNames>) {
  const acceptedNames = { plural: name, kind: name.toUpperCase(), ...accepted };
  return {
    metadata: { name: `${name}.${group}` },
    spec: { group },
    status: { acceptedNames },
  } as CustomResourceDefinition;
}

test('a name is unavailable only to other definitions in its group', () => {
  const names = new AcceptedNames();
  const mine = definition('a', 'x.example.com', { shortNames: ['s'], listKind: 'AList' });
  names.set(mine);
  const taken = names.takenFrom(definition('b', 'x.example.com'));
  expect([taken.resource('a'), taken.resource('s'), taken.kind('A'), taken.kind('AList')]).toEqual(Array(4).fill(true));
  expect([taken.resource('A'), taken.kind('a')]).toEqual([false, false]);
  expect(names.takenFrom(definition('b', 'y.example.com')).resource('a')).toBe(false);
  expect(names.takenFrom(mine).resource('a')).toBe(false);
});

test('definitions that wait for a name are notified once when it is free', () => {
  const names = new AcceptedNames();
  names.set(definition('a', 'x.example.com', { shortNames: ['s', 't'] }));
  names.takenFrom(definition('b', 'x.example.com')).resource('s');
  names.takenFrom(definition('c', 'x.example.com')).resource('t');
  expect(names.set(definition('a', 'x.example.com', { shortNames: ['t'] }))).toEqual(['b.x.example.com']);
  expect(names.delete('a.x.example.com')).toEqual(['c.x.example.com']);
  expect(names.delete('a.x.example.com')).toEqual([]);
});

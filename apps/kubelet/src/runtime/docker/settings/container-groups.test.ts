import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { determineContainerGroups, needsImageAccounts } from './container-groups.ts';

const accounts = {
  passwd: 'root:x:0:0:root:/root:/bin/sh\napp:x:1000:1001::/:/bin/sh\n',
  group: 'root:x:0:\napp:x:1001:\nextra:x:2000:app,other\nmore:x:2001:other\n',
};

function podWith(supplementalGroupsPolicy: string | undefined): Pod {
  return { metadata: { name: 'p' }, spec: { containers: [], securityContext: { supplementalGroupsPolicy } } };
}

/** Docker adds the groups of the image only if the user is given without a group. */
test.each([
  [undefined, '1000', false],
  [undefined, '', false],
  ['Merge', '1000:3000', true],
  ['Merge', 'app:extra', true],
  ['Strict', '1000:3000', false],
  ['Strict', 'app', true],
  ['Strict', '', true],
])('under the policy %s, a container that runs as %j needs the accounts of its image: %s', (policy, user, needed) => {
  expect(needsImageAccounts(podWith(policy), user)).toBe(needed);
});

test.each([
  ['Merge', '1000:3000', '', { user: '1000:3000', groups: ['2000'] }],
  ['Merge', undefined, 'app:more', { user: undefined, groups: ['2000'] }],
  ['Merge', '7:7', '', { user: '7:7', groups: [] }],
  ['Strict', '1000', '', { user: '1000:1001', groups: [] }],
  ['Strict', undefined, 'app', { user: 'app:1001', groups: [] }],
  ['Strict', undefined, '', { user: '0:0', groups: [] }],
  ['Strict', '7', '', { user: '7:0', groups: [] }],
])('%s: a container that runs as %s of an image with USER %j', (policy, user, imageUser, expected) => {
  expect(determineContainerGroups(podWith(policy), user, imageUser, accounts)).toEqual(expected);
});

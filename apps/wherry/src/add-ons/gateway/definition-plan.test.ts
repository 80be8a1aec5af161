import type { KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { smallGatewayDefinitions } from '@wherry/harness/control-plane/gateway-definitions';
import { planDefinitions } from './definition-plan.ts';

const policy = { kind: 'ValidatingAdmissionPolicy', metadata: { name: 'safe-upgrades.gateway.networking.k8s.io' } };

function plan(release: string, lives: readonly KubeObject[]) {
  const objects = [...smallGatewayDefinitions(release), policy];
  return planDefinitions(objects.map((wanted, index) => ({ wanted, live: lives[index] })));
}

test.for([
  ['v1.4.1', 'v1.5.1'],
  ['v1.9.0', 'v1.10.0'],
  ['v1.6.0-rc.2', 'v1.6.0'],
  ['v1.6.0-rc.2', 'v1.6.0-rc.10'],
] as const)('%s is upgraded to %s, which is not downgraded', ([older, newer]) => {
  const upgrade = plan(newer, smallGatewayDefinitions(older));
  expect([upgrade.changes.length, upgrade.kept]).toEqual([8, []]);
  const downgrade = plan(older, smallGatewayDefinitions(newer));
  expect([downgrade.changes, downgrade.missing]).toEqual([[], []]);
  expect(downgrade.kept[0]).toContain(`is kept, because its release ${newer} is newer than ${older}`);
});

test('an installation that was interrupted is completed', () => {
  const { changes, kept } = plan('v1.5.1', smallGatewayDefinitions('v1.5.1').slice(0, 6));
  expect([changes.map(({ wanted }) => wanted.metadata.name.split('.')[0]), kept]).toEqual([
    ['tlsroutes', 'safe-upgrades'],
    [],
  ]);
});

test('definitions of the experimental channel or of an unknown release are kept', () => {
  expect(plan('v1.6.0', smallGatewayDefinitions('v1.5.0', 'experimental')).changes).toEqual([]);
  expect(plan('v1.6.0', smallGatewayDefinitions('main')).changes).toEqual([]);
});

test('a kept definition without the needed version is reported', () => {
  const lives = smallGatewayDefinitions('v1.4.0', 'experimental');
  const old = { ...lives.pop()!, spec: { versions: [{ name: 'v1alpha2', served: true }] } };
  expect(plan('v1.5.1', [...lives, old]).missing).toEqual(['tlsroutes.gateway.networking.k8s.io/v1']);
});

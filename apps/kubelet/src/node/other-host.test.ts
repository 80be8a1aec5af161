import { expect, test } from 'vitest';
import { OtherHostDetector } from './other-host.ts';

test.each([
  ['a restored status of an earlier boot', ['own', 'other', 'other', 'own'], false],
  ['two restores, minutes apart', ['own', 'other', 'own', 'own', 'own', 'other'], false],
  ['a status that comes back after it was overwritten', ['own', 'other', 'own', 'other'], true],
])('%s (%j) shows a second host: %s', (_, boots, isReported) => {
  const detector = new OtherHostDetector();
  const address = '192.0.2.1';
  for (const [index, bootID] of boots.entries()) {
    const stored = { addresses: [{ type: 'InternalIP', address }], nodeInfo: { bootID } };
    detector.observe(stored as never, { address, bootId: 'own' }, index * 50_000);
  }
  expect(detector.conditionChanges({}, address)).toHaveLength(isReported ? 1 : 0);
});

import type { Reason } from '@wherry/diagnosis';
import { expect, test } from 'vitest';
import { readPage } from '../../../harness/pages/markdown.ts';
import { podFaults } from './pod-faults.ts';
import { faults } from './tables.ts';

type FirstWord<Name extends string> = Name extends `${infer Word} ${string}` ? Word : Name;

/** The test that runs the repair of each reason. The type check fails if a reason has no row in any table. */
const repairTests: Record<Reason, string> = {
  ...testedIn('../every-workload.test.ts', podFaults),
  ...testedIn('faults.test.ts', faults),
  InvalidCertificate: '../ingresses.slow.test.ts',
  CertificateExpiresSoon: '../ingresses.slow.test.ts',
  CertificateFailed: '../ingresses.slow.test.ts',
  CertificatesNotOrdered: '../ingresses.slow.test.ts',
  HttpsNotSetUp: '../ingresses.slow.test.ts',
  HostNotResolved: '../ingresses.slow.test.ts',
  HostResolvesElsewhere: '../ingresses.slow.test.ts',
  ImageDamaged: '../../../hosts/page-cache/images.test.ts',
  NoMetricsServer: '../real/add-ons.test.ts',
  ReleaseStuck: '../helm/releases.test.ts',
  ReleaseFailed: '../helm/releases.test.ts',
  VolumeOverRequest: '../real/volume-usage.test.ts',
  VolumeAlmostFull: '../real/volume-usage.test.ts',
  VolumeOnLostNode: '../../../hosts/moves/03-moves.test.ts',
  VolumeImportUnfinished: '../../../hosts/moves/imports.test.ts',
  VolumeMoveUnfinished: '../../../hosts/moves/03-moves.test.ts',
  VolumeDataElsewhere: '../../../hosts/moves/pairs.test.ts',
  VolumeDataDiverged: '../../../hosts/moves/pairs.test.ts',
  VolumeDataMissing: '../../../hosts/moves/pairs.test.ts',
  EarlierFailure: 'has no repair',
  NotReadyYet: 'has no repair',
};

test('the manual explains each reason once, and no others', () => {
  const { rows } = readPage('docs/why-reasons.md');
  const explained = rows.flatMap(([reason = '']) => /^`(\w+)`$/.exec(reason)?.[1] ?? []);
  expect(explained.toSorted()).toEqual(Object.keys(repairTests).toSorted());
});

function testedIn<Name extends string>(file: string, faults: Record<Name, unknown>): Record<FirstWord<Name>, string> {
  return Object.fromEntries(Object.keys(faults).map((name) => [name.split(' ')[0], file]));
}

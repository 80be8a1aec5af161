import { join } from 'node:path';
import type { MigrationReport } from '@wherry/rehearsal/migration/report';

export const labManifest = join(import.meta.dirname, 'k3s-lab.yaml');

/** Every apiserver with that manifest gives these problems. */
export const labProblems = [
  'UnsupportedField san',
  'HelmChart photos',
  'StorageClass fast',
  'CustomDns coredns-custom',
  'HostPath photos',
  'RuntimeClass photos',
  'NodeLabel photos',
];

export function problemsOf({ findings }: MigrationReport): string[] {
  return findings.filter(({ level }) => level === 'problem').map(({ reason, object }) => `${reason} ${object?.name}`);
}

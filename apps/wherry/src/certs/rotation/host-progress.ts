import { join } from 'node:path';
import type { Node } from '@wherry/api';
import { readJsonFile, writeRecordText } from '../../host/files/record-file.ts';
import type { Finding } from '../../host/finding.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import { rotateRemedy } from '../check-certificates.ts';
import { idOf, newAuthorityOf, type Plan } from './plan.ts';
import { isRotating, progressPath, stages } from './stages.ts';

/** The progress of a host in a rotation. It is stored in rotation.json, and in an annotation of the host's Node. */
export interface HostProgress {
  readonly version: 1;
  readonly id: string;
  /** The last stage for which the host has changed its files and restarted its daemons. */
  readonly stage: number;
  /** Containers that have started since this time, by the clock of the host, know the new keys. */
  readonly readySince?: string | undefined;
}

export interface HostReport extends HostProgress {
  /** The signature by an authority proves that the key is that of a control plane. */
  readonly exchange?: { readonly key: string; readonly signature: string } | undefined;
  readonly problem?: string | undefined;
}

export const reportAnnotation = 'wherry.io/key-rotation';

export function readProgress(paths: ClusterPaths, plan: Plan): HostProgress {
  const id = idOf(plan);
  const { value } = readJsonFile<HostProgress>(progressPath(paths));
  if (value?.id === id) return value;
  // Stages can be repeated, so a lost file does no harm. A host that has joined after them has nothing to do.
  const isNew = readFileIfExists(join(paths.pki, 'ca.crt')) === newAuthorityOf(plan);
  return { version: 1, id, stage: isNew ? stages.drop : 0 };
}

export function writeProgress(paths: ClusterPaths, progress: HostProgress): void {
  writeRecordText(progressPath(paths), `${JSON.stringify(progress)}\n`, 0o644);
}

export function reportOf(node: Node | undefined, plan: Plan): Partial<HostReport> & { stage: number } {
  try {
    const report = JSON.parse(node?.metadata.annotations?.[reportAnnotation] ?? '{}') as HostReport;
    return report.id === idOf(plan) ? report : { stage: 0 };
  } catch {
    // The host replaces an annotation that somebody has changed.
    return { stage: 0 };
  }
}

export function checkRotation(paths: ClusterPaths): Finding[] {
  if (!isRotating(paths)) return [];
  const problem = 'the keys of the cluster are being replaced, and the old ones still count';
  return [{ check: 'authorities', ok: false, fatal: false, problem, remedy: rotateRemedy }];
}

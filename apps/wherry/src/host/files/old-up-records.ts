import { join } from 'node:path';
import { CliError } from '@wherry/command-line/errors';
import { upSettingsFile } from '../../config/stored-host.ts';
import { type ClusterPaths, commandFor, defaultDockerEndpoint } from '../paths.ts';
import { readRecord, type RecordFile, recordFile, writeRecord } from './record-file.ts';

/** Returns the files that `wherry up` had in place of host.json, up to version 0.3.0. The oldest clusters have neither. */
export function oldUpRecords(paths: ClusterPaths): { settings: RecordFile; runtime: RecordFile } {
  return {
    settings: recordFile(paths, join(paths.config, upSettingsFile)),
    runtime: recordFile(paths, join(paths.state, 'runtime.json')),
  };
}

/** A cluster without this record is older than the choice of a runtime, and has Docker. */
export function readOldRuntime(paths: ClusterPaths): string {
  const { value, problem, isMissing } = readRecord<{ endpoint: string }>(oldUpRecords(paths).runtime);
  if (value !== undefined) return value.endpoint;
  if (isMissing) return defaultDockerEndpoint;
  throw new CliError(
    `${problem}; run "${commandFor(paths, 'up')} --container-runtime=NAME" with the runtime of this cluster`,
  );
}

/** Replaces the record of the runtime if it is damaged and has no copy. */
export function repairOldRuntime(paths: ClusterPaths, endpoint: string): void {
  const { runtime } = oldUpRecords(paths);
  if (readRecord(runtime).isMissing === false) writeRecord(runtime, { version: 1, endpoint }, 0o644);
}

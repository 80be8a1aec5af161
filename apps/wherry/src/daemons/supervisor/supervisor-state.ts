import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { unlessFailing } from '../../host/expected-errors.ts';
import { readJsonFile } from '../../host/files/record-file.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { startTimeOf } from '../../host/processes/proc.ts';
import type { ServiceHistories } from './supervise-plan.ts';

/** State of the supervisor, stored in `<run>/supervisor.json` for other commands and for the next supervisor. */
export interface SupervisorState {
  /** Process ID of the supervisor. The start time distinguishes it from a later process with the same ID. */
  pid: number;
  startedAt: number;
  exitWhenEmpty: boolean;
  services: ServiceHistories;
  /** Last exit status of each daemon that has ended. */
  lastEnds: Record<string, string>;
}

/** Reads the state of the supervisor, which only its user can see. A file that was damaged by a crash is ignored. */
export function readSupervisorState(paths: ClusterPaths): SupervisorState | undefined {
  return unlessFailing(['EACCES'], () => readJsonFile<SupervisorState>(stateFile(paths)).value);
}

/** Returns the state of the running supervisor of this cluster. */
export function runningSupervisor(paths: ClusterPaths): SupervisorState | undefined {
  const state = readSupervisorState(paths);
  return state !== undefined && startTimeOf(state.pid) === state.startedAt ? state : undefined;
}

export function writeSupervisorState(paths: ClusterPaths, state: SupervisorState): void {
  writeFileAtomicallySync(stateFile(paths), `${JSON.stringify(state, null, 2)}\n`);
}

export function removeSupervisorState(paths: ClusterPaths): void {
  rmSync(stateFile(paths), { force: true });
}

function stateFile(paths: ClusterPaths): string {
  return join(paths.run, 'supervisor.json');
}

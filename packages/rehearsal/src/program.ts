import { fork } from 'node:child_process';
import { programPath } from '@wherry/bundle/program-path';
import type { ClientConfig } from '@wherry/client';
import type { MigrationRequest } from './migration/inventory.ts';
import type { MigrationCheck } from './migration/report.ts';
import type { RehearsalReport } from './report.ts';
import type { RehearsalRequest } from './request.ts';

export interface ProgramResult<Report = RehearsalReport> {
  readonly report: Report;
  /** The copy, if the request has `keep`. It runs until the signal aborts. */
  readonly kept?: { readonly config: ClientConfig; readonly kubeconfig: string } | undefined;
}

export type ProgramMessage<Report = RehearsalReport | MigrationCheck> =
  | ProgramResult<Report>
  | { readonly progress: string }
  | { readonly error: string };

type ReportOf<Request> = Request extends MigrationRequest ? MigrationCheck : RehearsalReport;

export interface ProgramOptions {
  readonly signal: AbortSignal;
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** The program keeps to the timeout itself, but cannot interrupt every step. */
const overtimeMs = 30_000;

/**
 * Plays a request in a process of its own (apps/rehearse), which gets no connection to the real cluster.
 * @throws {Error} with a message for the user
 */
export async function runRehearsal<Request extends RehearsalRequest | MigrationRequest>(
  request: Request,
  { signal, onProgress }: ProgramOptions,
): Promise<ProgramResult<ReportOf<Request>> & { readonly ended: Promise<void> }> {
  signal.throwIfAborted();
  const child = fork(programPath('rehearse'), {
    execArgv: [],
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const { promise, resolve, reject } = Promise.withResolvers<ProgramResult<ReportOf<Request>>>();
  const ended = new Promise<void>((end) => child.once('exit', () => end()));
  child.on('error', reject);
  signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  child.once('close', (code, by) =>
    reject(new Error(`the copy has ended unexpectedly (${by ?? `exit code ${code}`})`)),
  );
  child.on('message', (message: ProgramMessage<ReportOf<Request>>) => {
    if ('progress' in message) onProgress?.(message.progress);
    else if ('error' in message) reject(new Error(message.error));
    else resolve(message);
  });
  child.send(request);
  const timer = setTimeout(
    () => reject(new Error('the copy did not finish within its timeout')),
    request.timeoutMs + overtimeMs,
  );
  try {
    const result = await promise;
    if (result.kept === undefined) child.kill();
    // On Windows, a signal would leave the kubeconfig of the copy behind.
    else signal.addEventListener('abort', () => child.connected && child.disconnect(), { once: true });
    return { ...result, ended };
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

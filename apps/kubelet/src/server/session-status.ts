import type { SessionStatus, RemoteSession } from './remote-session.ts';

const successStatus: SessionStatus = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success' };

/**
 * Runs the work of a session, and sends its outcome to the client.
 * @param run can return the exit code of a command
 */
export async function serveSession(session: RemoteSession, run: () => Promise<number | void>): Promise<void> {
  try {
    await session.finish(exitStatus((await run()) ?? 0));
  } catch (error) {
    const { message } = error as Error;
    await session.finish({ ...successStatus, status: 'Failure', message, reason: 'InternalError', code: 500 });
  } finally {
    session.stdin?.destroy();
  }
}

/** Returns the status for the exit code of a command, as in upstream. kubectl reads the exit code from `causes`. */
function exitStatus(exitCode: number): SessionStatus {
  if (exitCode === 0) return successStatus;
  return {
    ...successStatus,
    status: 'Failure',
    message: `command terminated with non-zero exit code: exit status ${exitCode}`,
    reason: 'NonZeroExitCode',
    details: { causes: [{ reason: 'ExitCode', message: String(exitCode) }] },
  };
}

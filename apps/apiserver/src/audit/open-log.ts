import { format, parse } from 'node:path';
import type { Logger } from '@wherry/daemon';
import type { AuditMetrics } from './audit-metrics.ts';
import { AuditEventQueue, type AuditBackend, type AuditEventQueueOptions, type AuditMode } from './event-queue.ts';
import type { AuditFlags } from './flags.ts';
import { LogFile, type LogFileOptions } from './log-file.ts';
import { LogShares } from './log-shares.ts';

const megabyte = 1024 * 1024;

type Output = Pick<AuditEventQueueOptions, 'store' | 'close'>;

/**
 * Opens the backend that writes to a file or to standard output. If rotation deletes old files, clients without rights
 * only have a share of each file, and their further events go to a second log, NAME-overflow.
 */
export async function openAuditLog(
  flags: AuditFlags,
  path: string,
  log: Logger,
  counts: AuditMetrics,
): Promise<AuditBackend> {
  counts.addPlugin('log');
  const queueFor = (output: Output): AuditEventQueue =>
    new AuditEventQueue({
      mode: flags.auditLogMode as AuditMode,
      bufferSize: flags.auditLogBatchBufferSize,
      maxBatchSize: flags.auditLogBatchMaxSize,
      maxWaitMs: flags.auditLogBatchMaxWait,
      attempts: 1,
      initialBackoffMs: 0,
      dropped: (count, error) => counts.countLost('log', count, error),
      ...output,
    });
  if (path === '-') return queueFor({ store: writeToOutput });
  const options: LogFileOptions = {
    path,
    maxBytes: flags.auditLogMaxsize * megabyte,
    maxBackups: flags.auditLogMaxbackup,
    maxAgeDays: flags.auditLogMaxage,
    compress: flags.auditLogCompress,
    onError: (error) => log.error({ err: error }, 'old audit logs could not be removed or compressed'),
  };
  const shares = new LogShares(options.maxBytes);
  const main = queueFor(await openFile({ ...options, onRotated: () => shares.reset() }));
  if (options.maxBytes === 0 || options.maxBackups === 0) return main;
  const { dir, name, ext } = parse(path);
  const overflow = queueFor(
    openFileLater({ ...options, path: format({ dir, name: `${name}-overflow`, ext }), maxBackups: 1 }),
  );
  return {
    mode: main.mode,
    add: (line, outsider) =>
      outsider === undefined || shares.take(outsider, Buffer.byteLength(line))
        ? main.add(line, outsider)
        : overflow.add(line),
    close: async () => void (await Promise.all([main.close(), overflow.close()])),
  };
}

async function openFile(options: LogFileOptions): Promise<Output> {
  try {
    const file = await LogFile.open(options);
    return { store: (lines) => file.write(lines), close: () => file.close() };
  } catch (error) {
    throw new Error(`ensureLogFile: ${(error as Error).message}`, { cause: error });
  }
}

/** Opens a file when its first events are stored. A queue stores one batch at a time. */
function openFileLater(options: LogFileOptions): Output {
  let file: LogFile | undefined;
  return {
    store: async (lines) => (file ??= await LogFile.open(options)).write(lines),
    close: async () => file?.close(),
  };
}

function writeToOutput(lines: Buffer): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(lines, (error) => (error ? reject(error) : resolve()));
  });
}

import { checkFlag, checkWritableFile, type Logger } from '@wherry/daemon';
import type { Registry } from '@wherry/daemon/metrics';
import { AuditMetrics } from './audit-metrics.ts';
import { Auditor } from './auditor.ts';
import { AuditEventQueue, type AuditBackend, type AuditMode } from './event-queue.ts';
import type { AuditFlags } from './flags.ts';
import { openAuditLog } from './open-log.ts';
import { readAuditPolicy } from './read-policy.ts';
import { openAuditWebhook } from './webhook.ts';

/** Number of attempts to send a batch to the webhook before it is dropped, as in upstream. */
const webhookAttempts = 5;
const webhookTimeoutMs = 30_000;
/**
 * Timeout of the webhook in the blocking modes. It is shorter than webhookTimeoutMs, because requests wait for the
 * webhook.
 */
const blockingTimeoutMs = 5_000;

/**
 * Opens the audit backends that the flags configure.
 * @returns undefined without an audit policy or without a backend, as in upstream
 * @throws {Error} with upstream's message for an invalid policy, log file or kubeconfig
 */
export async function openAuditor(flags: AuditFlags, log: Logger, metrics: Registry): Promise<Auditor | undefined> {
  // An empty value counts as a missing flag, so that users can disable a default with it.
  const auditPolicyFile = flags.auditPolicyFile || undefined;
  const auditLogPath = flags.auditLogPath || undefined;
  const auditWebhookConfigFile = flags.auditWebhookConfigFile || undefined;
  if (auditPolicyFile === undefined) {
    if (auditLogPath !== undefined || auditWebhookConfigFile !== undefined)
      log.warn('no audit policy file provided, no audit events will be recorded');
    return undefined;
  }
  const policy = await readAuditPolicy(auditPolicyFile, (text) => log.warn(text));
  if (auditLogPath === undefined && auditWebhookConfigFile === undefined) return undefined;
  const counts = new AuditMetrics(metrics, log);
  const queues: AuditBackend[] = [];
  if (auditWebhookConfigFile !== undefined) queues.push(await openWebhookQueue(flags, auditWebhookConfigFile, counts));
  if (auditLogPath !== undefined) queues.push(await openAuditLog(flags, auditLogPath, log, counts));
  return new Auditor(policy, queues, counts);
}

/** @throws {Error} if `openAuditor` would fail. The log file is not opened. */
export async function checkAuditFlags(flags: AuditFlags, log: Logger): Promise<void> {
  if (!flags.auditPolicyFile) return;
  await readAuditPolicy(flags.auditPolicyFile, (text) => log.warn(text));
  await checkFlag('--audit-webhook-config-file', flags.auditWebhookConfigFile, openAuditWebhook);
  if (flags.auditLogPath !== '-') await checkFlag('--audit-log-path', flags.auditLogPath, checkWritableFile);
}

async function openWebhookQueue(flags: AuditFlags, path: string, counts: AuditMetrics): Promise<AuditEventQueue> {
  counts.addPlugin('webhook');
  const mode = flags.auditWebhookMode as AuditMode;
  const send = await openAuditWebhook(path);
  return new AuditEventQueue({
    mode,
    bufferSize: flags.auditWebhookBatchBufferSize,
    maxBatchSize: flags.auditWebhookBatchMaxSize,
    maxWaitMs: flags.auditWebhookBatchMaxWait,
    attempts: webhookAttempts,
    initialBackoffMs: flags.auditWebhookInitialBackoff,
    store: (lines) => send(lines, mode === 'batch' ? webhookTimeoutMs : blockingTimeoutMs),
    dropped: (count, error) => counts.countLost('webhook', count, error),
  });
}

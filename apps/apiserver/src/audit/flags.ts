import { booleanFlag, durationFlag, integerFlag, stringFlag, type FlagValues } from '@wherry/daemon';
import { auditModes } from './event-queue.ts';

const mode =
  '"batch" stores events in the background; "blocking" makes requests wait until their events are stored; "blocking-strict" also rejects requests whose events cannot be stored';
const buffer = 'Maximum number of events that wait to be stored; further events are dropped';
const wait = 'Maximum time to wait before a batch that is not full is stored; only used in batch mode';
const size = 'Maximum number of events in a batch; only used in batch mode';

/** The audit flags of the kube-apiserver. */
export const auditFlags = {
  auditPolicyFile: stringFlag(
    'File with the audit policy (kind Policy of audit.k8s.io/v1); without it, no events are recorded',
  ),
  auditLogPath: stringFlag('File to write audit events to; "-" means standard output'),
  auditLogFormat: stringFlag('Format of the audit log', 'json', { choices: ['json'] }),
  auditLogMaxsize: integerFlag('Size in MB at which the audit log is rotated; 0 disables rotation', 100),
  auditLogMaxbackup: integerFlag('Maximum number of old audit logs to keep; 0 for no limit', 100),
  auditLogMaxage: integerFlag('Maximum age of old audit logs in days; 0 for no limit', 366),
  auditLogCompress: booleanFlag('Compress old audit logs with gzip', false),
  auditLogMode: stringFlag(`Strategy for writing to the audit log: ${mode}`, 'blocking', { choices: auditModes }),
  auditLogBatchBufferSize: integerFlag(buffer, 10_000, { min: 1 }),
  auditLogBatchMaxSize: integerFlag(size, 400, { min: 1 }),
  auditLogBatchMaxWait: durationFlag(wait, 200),
  auditWebhookConfigFile: stringFlag('Kubeconfig file that defines the audit webhook'),
  auditWebhookMode: stringFlag(`Strategy for sending events to the webhook: ${mode}`, 'batch', { choices: auditModes }),
  auditWebhookBatchBufferSize: integerFlag(buffer, 10_000, { min: 1 }),
  auditWebhookBatchMaxSize: integerFlag(size, 400, { min: 1 }),
  auditWebhookBatchMaxWait: durationFlag(wait, 30_000),
  auditWebhookInitialBackoff: durationFlag(
    'Time to wait before retrying the first failed request to the webhook',
    10_000,
  ),
};

export type AuditFlags = FlagValues<typeof auditFlags>;

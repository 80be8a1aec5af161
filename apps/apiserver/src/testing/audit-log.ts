import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JsonMap } from '@wherry/apimachinery';
import { createLogger, type Logger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import type { Auditor } from '../audit/auditor.ts';
import { auditFlags, type AuditFlags } from '../audit/flags.ts';
import { openAuditor } from '../audit/open-auditor.ts';
import type { AuditPolicy } from '../audit/policy.ts';

/** An audit event, as far as tests look at it. */
export interface AuditEvent extends JsonMap {
  auditID: string;
  stage: string;
  verb: string;
}

/** An audit log in a folder of its own, with upstream's default flags unless others are given. */
export class AuditLog implements AsyncDisposable {
  readonly folder: string;
  /** Absent if the flags switch it off. */
  readonly auditor: Auditor | undefined;
  readonly metrics: Registry;

  private constructor(folder: string, auditor: Auditor | undefined, metrics: Registry) {
    this.folder = folder;
    this.auditor = auditor;
    this.metrics = metrics;
  }

  static async open(policy: AuditPolicy, flags: Partial<AuditFlags> = {}, log: Logger = silent()): Promise<AuditLog> {
    const folder = await mkdtemp(join(tmpdir(), 'wherry-audit-'));
    const auditPolicyFile = join(folder, 'policy.json');
    await writeFile(auditPolicyFile, JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', ...policy }));
    const metrics = new Registry();
    const paths = { auditPolicyFile, auditLogPath: join(folder, 'audit.log') };
    try {
      const auditor = await openAuditor({ ...defaultFlags, ...paths, ...flags }, log, metrics);
      return new AuditLog(folder, auditor, metrics);
    } catch (error) {
      await rm(folder, { recursive: true });
      throw error;
    }
  }

  /** All events so far. */
  async events(): Promise<AuditEvent[]> {
    const text = await readFile(join(this.folder, 'audit.log'), 'utf8');
    return text
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as AuditEvent);
  }

  /** The value of a counter, with its labels in braces. */
  async count(counter: string): Promise<number | undefined> {
    const line = (await this.metrics.metrics()).split('\n').find((each) => each.startsWith(`${counter} `));
    return line === undefined ? undefined : Number(line.slice(counter.length));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.auditor?.[Symbol.asyncDispose]();
    await rm(this.folder, { recursive: true });
  }
}

const defaultFlags = Object.fromEntries(
  Object.entries(auditFlags).map(([name, flag]) => [name, flag.default]),
) as unknown as AuditFlags;

function silent(): Logger {
  const log = createLogger('test-audit');
  log.level = 'silent';
  return log;
}

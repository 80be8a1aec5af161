import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { configMaps } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { AuditLog, type AuditEvent } from '../testing/audit-log.ts';
import { refusal } from '../testing/objects.ts';
import { rotatedFileName } from './log-backups.ts';
import { LogFile, type LogFileOptions } from './log-file.ts';
import type { AuditPolicy } from './policy.ts';

const policy: AuditPolicy = { rules: [{ level: 'Metadata' }], omitStages: ['RequestReceived'] };
const strict: AuditPolicy = { rules: [{ level: 'Metadata' }] };
const mib = 1024 * 1024;
/** This device rejects every write, like a full disk. */
const full = '/dev/full';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'wherry-audit-'));
});
afterEach(() => rm(folder, { recursive: true }));

const openFile = (more: Partial<LogFileOptions> = {}): Promise<LogFile> =>
  LogFile.open({
    path: join(folder, 'logs/audit.log'),
    maxBytes: mib,
    maxBackups: 2,
    maxAgeDays: 0,
    compress: false,
    onError: (error) => expect.unreachable(error.message),
    ...more,
  });
const filesIn = async (path: string): Promise<string[]> => (await readdir(path)).sort();

test('a log is rotated between lines before it exceeds its size, and only the newest files are kept', async () => {
  const file = await openFile();
  const line = (n: number): string => `${String(n).padEnd(300_000, '.')}\n`;
  for (let n = 0; n < 14; n++) await file.write(Buffer.from(line(n)));
  await file.close();
  const logs = join(folder, 'logs');
  const names = await filesIn(logs);
  expect(names).toHaveLength(3);
  expect(names[2]).toBe('audit.log');
  const text = (await Promise.all(names.map((name) => readFile(join(logs, name), 'utf8')))).join('');
  // Three lines fit in each file.
  expect(text).toBe([6, 7, 8, 9, 10, 11, 12, 13].map(line).join(''));
  for (const name of names) expect((await stat(join(logs, name))).mode & 0o777).toBe(0o600);
});

test('an existing log is continued with its permissions, and old files are compressed', async () => {
  const path = join(folder, 'audit.log');
  await writeFile(path, 'old\n');
  await chmod(path, 0o640);
  const file = await openFile({ path, compress: true });
  await file.write(Buffer.from('x'.repeat(mib - 5)));
  await file.write(Buffer.from('\n'));
  await file.write(Buffer.from('new\n'));
  const isCompressed = async (): Promise<void> =>
    expect(await filesIn(folder)).toEqual([expect.stringMatching(/^audit-.*\.log\.gz$/), 'audit.log']);
  await eventually(isCompressed);
  await file.close();
  const [backup, current] = (await filesIn(folder)) as [string, string];
  expect(current).toBe('audit.log');
  expect(gunzipSync(await readFile(join(folder, backup))).toString()).toBe(`old\n${'x'.repeat(mib - 5)}\n`);
  expect(await readFile(path, 'utf8')).toBe('new\n');
  expect((await stat(path)).mode & 0o777).toBe(0o640);
});

test('a busy apiserver postpones compression, but keeps at most ten uncompressed old files', async () => {
  const path = join(folder, 'audit.log');
  const day = 24 * 3_600_000;
  for (let age = 1; age <= 10; age++) await writeFile(join(folder, rotatedFileName('audit.log', age * day)), 'old\n');
  let isBusy = true;
  const work = (): void => {
    for (const end = performance.now() + 5; performance.now() < end; );
    if (isBusy) setImmediate(work);
  };
  work();
  const file = await openFile({ path, maxBytes: 10, maxBackups: 0, compress: true });
  const count = (ending: string): number => readdirSync(folder).filter((name) => name.endsWith(ending)).length;
  await file.write(Buffer.from('first line\n'));
  for (let rotations = 1; rotations <= 3; rotations++) {
    await file.write(Buffer.from('next line\n'));
    const oldest = join(folder, rotatedFileName('audit.log', rotations * day));
    await eventually(() => expect(existsSync(oldest)).toBe(false));
    // The current file is one of them.
    expect([count('.gz'), count('.log')]).toEqual([rotations, 11]);
  }
  isBusy = false;
  await eventually(() => expect([count('.gz'), count('.log')]).toEqual([13, 1]));
  await file.close();
});

test('a deleted log file is created again at the next rotation', async () => {
  const path = join(folder, 'audit.log');
  const file = await openFile({ path });
  await file.write(Buffer.from('x'.repeat(mib)));
  await rm(path);
  await file.write(Buffer.from('new\n'));
  await file.close();
  expect(await filesIn(folder)).toEqual(['audit.log']);
  expect(await readFile(path, 'utf8')).toBe('new\n');
});

test('a partly written line is removed when the disk is full, so that later lines can be read', async () => {
  const path = join(folder, 'audit.log');
  const module = new URL('./log-file.ts', import.meta.url).href;
  const options = JSON.stringify({ path, maxBytes: 0, maxBackups: 0, maxAgeDays: 0, compress: false });
  const program = `
    import { LogFile } from '${module}';
    const file = await LogFile.open(${options});
    await file.write(Buffer.from('a'.repeat(40_000) + '\\n'));
    await file.write(Buffer.from('b'.repeat(40_000) + '\\n')).catch((error) => console.log(error.code));
    await file.write(Buffer.from('c\\n'));`;
  // The file cannot grow beyond 64 KiB.
  const command = 'ulimit -f 64 && exec "$0" --input-type=module --eval "$1"';
  const { stdout } = await promisify(execFile)('bash', ['-c', command, process.execPath, program]);
  expect(stdout).toBe('EFBIG\n');
  expect(await readFile(path, 'utf8')).toBe(`${'a'.repeat(40_000)}\nc\n`);
});

test.runIf(existsSync(full))('a full disk does not fail requests, and lost events are counted', async () => {
  await using log = await AuditLog.open(policy, { auditLogPath: full, auditLogMaxsize: 0 });
  const { client, close } = await startTestApiserver({ auditor: log.auditor });
  await client.resource(configMaps).list();
  expect(await log.count('apiserver_audit_error_total{plugin="log"}')).toBe(1);
  expect(await log.count('apiserver_audit_event_total')).toBe(1);
  await close();
});

test.runIf(existsSync(full))('in the mode blocking-strict, a full disk fails requests', async () => {
  const flags = { auditLogPath: full, auditLogMaxsize: 0, auditLogMode: 'blocking-strict' };
  await using log = await AuditLog.open(strict, flags);
  const { client, close } = await startTestApiserver({ auditor: log.auditor });
  const error = await refusal(client.resource(configMaps).list());
  expect([error.code, error.message]).toEqual([500, 'Internal error occurred: failed to store audit event']);
  expect(await log.count('apiserver_audit_requests_rejected_total')).toBe(1);
  expect(await log.count('apiserver_audit_event_total')).toBe(1);
  await close();
});

/** A server that receives audit events, and a kubeconfig for it. */
async function startReceiver(): Promise<{ server: Server; lists: { items: AuditEvent[] }[]; kubeconfig: string }> {
  const lists: { items: AuditEvent[] }[] = [];
  const server = createServer((request, response) => {
    void json(request).then((list) => {
      lists.push(list as { items: AuditEvent[] });
      response.end();
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/events?from=test`;
  const kubeconfig = join(folder, 'webhook.kubeconfig');
  const config = {
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'receiver' } }],
    clusters: [{ name: 'receiver', cluster: { server: url } }],
  };
  await writeFile(kubeconfig, JSON.stringify(config));
  return { server, lists, kubeconfig };
}

test('a webhook receives events as an EventList', async () => {
  const { server, lists, kubeconfig } = await startReceiver();
  const flags = { auditWebhookConfigFile: kubeconfig, auditWebhookBatchMaxSize: 2 };
  await using log = await AuditLog.open(policy, flags);
  const { client, close } = await startTestApiserver({ auditor: log.auditor });
  await client.resource(configMaps).list();
  await client.resource(configMaps).list();
  await eventually(() => expect(lists).toHaveLength(1));
  expect(lists[0]).toMatchObject({ kind: 'EventList', apiVersion: 'audit.k8s.io/v1', metadata: {} });
  expect(lists[0]?.items).toEqual(await log.events());
  await close();
  server.close();
});

test('an unreachable webhook does not fail requests, and lost events are counted', async () => {
  const { server, kubeconfig } = await startReceiver();
  server.on('connection', (socket) => socket.destroy());
  const flags = { auditWebhookConfigFile: kubeconfig, auditWebhookMode: 'blocking', auditWebhookInitialBackoff: 1 };
  await using log = await AuditLog.open(policy, flags);
  const { client, close } = await startTestApiserver({ auditor: log.auditor });
  await client.resource(configMaps).list();
  await eventually(async () => expect(await log.count('apiserver_audit_error_total{plugin="webhook"}')).toBe(1));
  expect(await log.events()).toHaveLength(1);
  await close();
  server.close();
});

test.each([{ auditPolicyFile: '' }, { auditLogPath: '' }])('an empty flag disables the log: %j', async (flags) => {
  await using log = await AuditLog.open(policy, flags);
  expect(log.auditor).toBeUndefined();
});

test.each([
  ['policy.json', 'loading audit policy file: failed to read file path', { auditPolicyFile: '/nowhere/policy.json' }],
  ['log', 'ensureLogFile: ', { auditLogPath: '/dev/null/audit.log' }],
  ['kubeconfig', 'initializing audit webhook: ', { auditWebhookConfigFile: '/nowhere/kubeconfig' }],
])('an invalid %s fails the start', async (_, message, flags) => {
  await expect(AuditLog.open(policy, flags)).rejects.toThrow(message);
});

test('an invalid policy fails the start with a message that names its file', async () => {
  const path = join(folder, 'policy.yaml');
  const open = async (text: string) => {
    await writeFile(path, text);
    await using _log = await AuditLog.open(policy, { auditPolicyFile: path });
  };
  await open('apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n');
  await expect(open('apiVersion: audit.k8s.io/v1\nkind: Policy\n')).rejects.toThrow(
    `loading audit policy file: loaded illegal policy with 0 rules: from file ${path}`,
  );
  await expect(open('a: [')).rejects.toThrow('loading audit policy file: failed decoding: error converting YAML');
});

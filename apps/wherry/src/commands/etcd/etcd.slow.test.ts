import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { maintenanceService } from '@wherry/store/etcd-proto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestEtcd, type TestEtcd } from '@wherry/harness/control-plane/etcd-fixture';
import { EtcdClient, formatMemberId } from '../../store/etcd-client.ts';
import { verifiedSnapshot, writePrivateFile } from '../../store/read-store.ts';
import { type CommandResult, runCommand } from '../../testing/run-command.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { formatBytes, parseMemberId } from '../output.ts';

let etcd: TestEtcd;
const folder = temporaryFolder(afterAll);
beforeAll(async () => {
  etcd = await startTestEtcd();
});
afterAll(() => etcd[Symbol.asyncDispose]());

/** @param endpoints endpoints of the store; empty for commands that do not connect to it */
async function wherry(line: string, endpoints: string = etcd.endpoint): Promise<CommandResult> {
  const file = (name: string): string => join(etcd.pki, 'etcd', name);
  const identity = [
    `--cacert=${file('ca.crt')}`,
    `--cert=${file('healthcheck-client.crt')}`,
    `--key=${file('healthcheck-client.key')}`,
  ];
  const flags = endpoints === '' ? [] : [`--endpoints=${endpoints}`, ...identity];
  return runCommand(['etcd', ...line.split(' '), ...flags], { folder });
}

test('lists the members as a table and as JSON', async () => {
  const [member] = etcd.store.members();
  const table = await wherry('member list');
  expect(table.out.split('\n')[0]).toMatch(/^ID +STATUS +NAME +PEER ADDRS +CLIENT ADDRS +IS LEARNER$/);
  expect(table.out).toContain(formatMemberId(member!.id));
  const json = JSON.parse((await wherry('member list -o json')).out) as { id: string; name: string }[];
  expect(json).toMatchObject([{ id: formatMemberId(member!.id), name: 'alone', isLearner: false }]);
  expect((await wherry('member list -o yaml')).err).toContain('unable to match a printer');
});

test('trusts a certificate that is given instead of its issuer', async () => {
  using connection = new EtcdClient({
    pki: etcd.pki,
    endpoints: [etcd.endpoint],
    cacert: join(etcd.pki, 'etcd/server.crt'),
  });
  expect(await connection.call(maintenanceService.status, {})).toHaveProperty('leader');
});

test('uses the next endpoint if one is unreachable, and fails if all are', async () => {
  expect((await wherry('member list', `127.0.0.1:1,${etcd.endpoint}`)).code).toBe(0);
  const none = await wherry('member list --command-timeout=300ms', '127.0.0.1:1');
  expect(none).toMatchObject({ code: 1, out: '' });
  expect(none.err).toContain('no member answers on https://127.0.0.1:1');
});

test('skips a member that accepts connections but never responds, and reports it', async () => {
  const silent = createServer();
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  expect(await wherry('member list --command-timeout=500ms', `${url},${etcd.endpoint}`)).toMatchObject({ code: 0 });
  using connection = new EtcdClient({ pki: etcd.pki, endpoints: [url], 'command-timeout': 500 });
  await expect(connection.call(maintenanceService.status, {}, url)).rejects.toThrow(`${url}: no answer in time`);
  silent.close();
});

test('cancels a backup if the member stops responding', async () => {
  let cut = false;
  const wire = createServer((inner) => {
    const outer = connect(Number(new URL(etcd.endpoint).port), '127.0.0.1');
    inner.on('data', (data) => cut || outer.write(data)).on('close', () => outer.destroy());
    outer.on('data', (data) => cut || inner.write(data));
  });
  await once(wire.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(wire.address() as AddressInfo).port}`;
  using connection = new EtcdClient({ pki: etcd.pki, endpoints: [url], keepaliveMs: 1_000 });
  await connection.call(maintenanceService.status, {});
  cut = true;
  await expect(connection.stream(maintenanceService.snapshot, {}).next()).rejects.toThrow(url);
  wire.close();
});

test('prints the errors of the store', async () => {
  expect((await wherry('member remove 12345')).err).toBe('error: etcdserver: member not found\n');
  expect((await wherry('member remove zz')).err).toContain('expecting ID in Hex');
  expect((await wherry('member add x')).err).toContain('member peer urls not provided');
  expect((await wherry('member remove')).err).toContain('member ID is not provided');
});

test('a backup gets its final name only when it is complete', async () => {
  await etcd.store.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.alloc(300_000, 'x') }] });
  const saved = await wherry('snapshot save backup.db');
  expect(saved).toMatchObject({ code: 0, err: '' });
  expect(saved.out).toMatch(/^Snapshot saved at backup.db \(\d+ kB\)\n$/);
  const bytes = readFileSync(join(folder, 'backup.db'));
  expect(createHash('sha256').update(bytes.subarray(0, -32)).digest()).toEqual(bytes.subarray(-32));

  const path = join(folder, 'half.db');
  await expect(writePrivateFile(path, verifiedSnapshot(Readable.from([bytes.subarray(0, 1_000)])))).rejects.toThrow(
    'the received snapshot is incomplete or damaged',
  );
  expect(existsSync(path)).toBe(false);
  expect(readdirSync(dirname(path)).filter((name) => name.endsWith('.tmp'))).toEqual([]);
});

test('shows the status of a backup, and creates the data of a new cluster from it', async () => {
  await wherry('snapshot save whole.db');
  const { revision } = etcd.store.status();
  const json = await wherry('snapshot status whole.db -o json', '');
  expect(json).toMatchObject({ code: 0, err: '' });
  const shown = JSON.parse(json.out) as { revision: number };
  expect(shown).toMatchObject({ revision, members: ['alone'] });
  expect((await wherry('snapshot status whole.db', '')).out).toMatch(/^HASH +REVISION +TOTAL KEYS +TOTAL SIZE\n/);
  const restored = await wherry('snapshot restore whole.db --data-dir=restored', '');
  expect(restored).toMatchObject({ code: 0, err: '' });
  expect(restored.out).toContain(`at revision ${revision} into restored`);
  const again = await wherry('snapshot restore whole.db --data-dir=restored', '');
  expect(again).toMatchObject({ code: 1, out: '' });
  expect(again.err).toContain('is not empty');
});

test('rejects a damaged backup', async () => {
  await wherry('snapshot save good.db');
  const bytes = readFileSync(join(folder, 'good.db'));
  const bad = Buffer.from(bytes);
  bad[bytes.length >> 1]! ^= 1;
  writeFileSync(join(folder, 'bad.db'), bad);
  writeFileSync(join(folder, 'short.db'), bytes.subarray(0, 20));
  for (const name of ['bad', 'short', 'none']) {
    const refused = await wherry(`snapshot restore ${name}.db --data-dir=never`, '');
    expect(refused).toMatchObject({ code: 1, out: '' });
    expect(refused.err).toMatch(/the snapshot is damaged|no such file/);
  }
  expect(existsSync(join(folder, 'never'))).toBe(false);
  expect((await wherry('snapshot restore good.db --data-dir=d --initial-cluster=x', '')).err).toContain(
    'is not name=URL',
  );
  expect((await wherry('snapshot restore good.db', '')).err).toContain('--data-dir is required');
});

test('lists and disarms alarms', async () => {
  const [member] = etcd.store.members();
  // The store clears the other alarm (NOSPACE) itself when there is enough space.
  await etcd.store.raiseAlarm({ member: member!.id, type: 'corrupt' });
  const line = `memberID:${formatMemberId(member!.id)} alarm:CORRUPT\n`;
  expect((await wherry('alarm list')).out).toBe(line);
  expect((await wherry('alarm disarm')).out).toBe(line);
  expect((await wherry('alarm list')).out).toBe('');
});

test('formats IDs and sizes like etcdctl', () => {
  expect([formatMemberId(255), formatMemberId(0xc863_fdcb_dde7_4a22n)]).toEqual(['ff', 'c863fdcbdde74a22']);
  expect([parseMemberId('ff'), parseMemberId('c863fdcbdde74a22')]).toEqual([255, 0xc863_fdcb_dde7_4a22n]);
  expect([0, 999, 1_000, 20_480, 2_500_000].map(formatBytes)).toEqual(['0 B', '999 B', '1.0 kB', '20 kB', '2.5 MB']);
});

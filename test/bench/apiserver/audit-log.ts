import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { retry } from '@wherry/basics';
import { apiserverComponent } from '../../../apps/wherry/src/daemons/components.ts';
import { clusterPaths } from '../../../apps/wherry/src/host/paths.ts';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, createConfigMaps, prepareNamespace } from '../../harness/control-plane/bench-client.ts';
import { compareHttpRates, compareRates } from '../load/compare-rates.ts';
import { HttpLoad } from '../load/http-load.ts';
import { rollOut } from '../load/rollout-load.ts';
import type { Table } from '../report.ts';

/** Events are written in batches, at least this often. */
const batchMs = 1_000;
const compressionLimitMs = 60_000;

interface Policy {
  rules: object[];
}

/**
 * The throughput with the audit log of new clusters and without it. The requests of one user are audited, those of
 * another user are not. Two apiservers would differ by more than the log costs.
 */
export async function auditLog(): Promise<Table> {
  await using server = await ApiserverProcess.prepare();
  const tokens = join(server.folder, 'tokens.csv');
  const users = ['audited', 'ignored'].map((name) => `${name},${name},${name},"system:masters"\n`);
  await writeFile(tokens, users.join(''), { mode: 0o600 });
  await server.start({}, [`--token-auth-file=${tokens}`, ...(await auditFlags(server.folder))]);
  using client = new BenchClient(server.identity);
  await prepareNamespace(client, 'default');
  const names = await createConfigMaps(client);

  const log = join(server.folder, 'log/audit/apiserver.log');
  const settle = async (): Promise<void> => {
    await sleep(batchMs);
    await waitForCompression(dirname(log));
  };
  const setups = [
    { server, token: 'ignored' },
    { server, token: 'audited', settle },
  ] as const;
  const load = await HttpLoad.prepare(server.folder, 'audited', names);
  const rollout = await compareRates(setups, { name: 'Requests of a rollout', rounds: 60, run: rollOut });
  const rows = [rollout, ...(await compareHttpRates(setups, load))];
  if ((await stat(log)).size === 0) throw new Error('nothing was audited');
  return { header: ['Cost of the audit log', 'with the log', 'without', 'ratio'], rows };
}

/** Returns the flags of `wherry up`, with a policy that ignores one user. */
async function auditFlags(folder: string): Promise<string[]> {
  const member = { name: 'apiserver', member: '', securePort: 0, clientUrl: '', url: '', initialCluster: [] };
  const { args } = apiserverComponent(
    clusterPaths(folder),
    { nodeIp: '', serviceCidr: '' },
    { ...member, state: 'new' },
  );
  const flags = args.filter((arg) => arg.startsWith('--audit-'));
  const name = '--audit-policy-file=';
  const usual = flags.find((flag) => flag.startsWith(name))!;
  const policy = JSON.parse(await readFile(usual.slice(name.length), 'utf8')) as Policy;
  policy.rules.unshift({ level: 'None', users: ['ignored'] });
  const file = join(folder, 'audit-policy.json');
  await writeFile(file, JSON.stringify(policy));
  return [...flags.filter((flag) => flag !== usual), name + file];
}

/** Waits until the rotated files are compressed, which happens while the apiserver is idle. */
async function waitForCompression(folder: string): Promise<void> {
  const expectCompressed = async (): Promise<void> => {
    const plain = (await readdir(folder)).filter((name) => name.endsWith('.log'));
    if (plain.length > 1) throw new Error(`these logs are not compressed: ${plain.join(', ')}`);
  };
  await retry(expectCompressed, { timeoutMs: compressionLimitMs, intervalMs: 100 });
}

import { tmpdir } from 'node:os';
import { shellWord } from '@wherry/basics';
import type { CommandSpec } from '@wherry/command-line';
import { runInProcess } from '@wherry/harness/run-in-process';
import type { MigrationCheck } from '@wherry/rehearsal/migration/report';
import { expect, test } from 'vitest';
import { clusterPaths } from '../../host/paths.ts';
import { initCommand as realInit, readInitOptions } from '../set-up/init-command.ts';
import { formatMigration } from './format-migration.ts';
import { completeReport } from './migration-report.ts';

/** Parses and checks the flags with the code of `init`, and prints the result instead of changing the host. */
const printingInit: CommandSpec = {
  ...realInit,
  run: async (invocation) => {
    const { cluster } = await readInitOptions(invocation as never, clusterPaths(undefined));
    invocation.out(JSON.stringify(cluster.networking));
  },
};

function checkWith(pods = '10.42.0.0/16', services = '10.43.0.0/16', domain = 'cluster.local'): MigrationCheck {
  const known = (value: string) => ({ value, origin: 'a flag', isGuess: false });
  const network = { podRanges: known(pods), serviceRanges: known(services), dnsDomain: known(domain) };
  const lists = { findings: [], replaced: [], volumes: [], gaps: [], assumptions: [] };
  return { version: 1, source: { version: 'v1.31.0', checkedObjects: 0 }, network, ...lists };
}

async function runInit(command: string): Promise<unknown> {
  const args = [...command.split(' ').slice(2), '--node-name=a', '--container-runtime=containerd'];
  const entry = { name: 'init', summary: '', group: '', load: async () => printingInit };
  const { out, err } = await runInProcess([entry], args, { folder: tmpdir() });
  return err || JSON.parse(out);
}

test.for([
  ['10.42.0.0/16', '10.43.0.0/16', 'cluster.local'],
  ['192.168.0.0/16', '10.96.0.0/12', 'lab.test'],
  ['10.42.0.0/16,2001:db8:42::/56', '10.43.0.0/16,2001:db8:43::/112', 'k8s'],
  ['fd00:42::/56', 'fd00:43::/112', 'cluster.local'],
])('init accepts the printed command, and keeps %s, %s and %s', async ([podSubnet, serviceSubnet, dnsDomain]) => {
  const { initCommand, verdict } = completeReport(checkWith(podSubnet, serviceSubnet, dnsDomain));
  expect(await runInit(initCommand)).toEqual({ podSubnet, serviceSubnet, dnsDomain });
  expect(verdict).toBe('ready');
});

test('a range that init refuses is a problem, and the command keeps the other one', async () => {
  const { initCommand, findings } = completeReport(checkWith('10.42.0.0/24'));
  expect(findings).toMatchObject([{ level: 'problem', reason: 'Network' }]);
  expect(await runInit(initCommand)).toMatchObject({ podSubnet: '10.244.0.0/16', serviceSubnet: '10.43.0.0/16' });
});

test.for(['', 'Lab.test', 'lab..test', '-x'])('init refuses the domain "%s"', async (domain) => {
  expect(await runInit(`sudo wherry init --service-dns-domain=${domain}`)).toContain('is not a DNS domain');
});

test('a gap gives no clean result, and a guess is marked', () => {
  const check = checkWith();
  const network = { ...check.network, podRanges: { ...check.network.podRanges, isGuess: true } };
  const text = formatMigration(completeReport({ ...check, network, gaps: ['You may not list nodes.'] }));
  expect(text).toMatch(/10.42.0.0\/16 is a guess.*may not list nodes.*result is unknown/s);
});

test('every volume is printed, with its command unchanged and without control characters', () => {
  const importCommand = `import ${shellWord('/a  b\u00a0c\u3000d')}`;
  const volume = { object: { kind: 'Pod', name: '\x1b[2J' }, type: 'local', advice: 'Import it.', importCommand };
  const text = formatMigration(completeReport({ ...checkWith(), volumes: Array.from({ length: 200 }, () => volume) }));
  expect(text.split(importCommand)).toHaveLength(201);
  expect(text).not.toContain('\x1b');
});

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureEtcdPki } from '@wherry/pki';
import { mainFileOf } from '@wherry/harness/programs';
import { afterAll, beforeAll, expect, test } from 'vitest';

const main = mainFileOf('wherry');
/** Time limit that no command exceeds, even on a slow machine. */
const killAfterMs = 75_000;
const testTimeoutMs = 90_000;

let home = '';
/** Server that behaves like a stopped process: it accepts connections, but never responds. */
let hanging: Server;
let address = '';

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'wherry-hanging-'));
  hanging = createServer();
  await once(hanging.listen(0, '127.0.0.1'), 'listening');
  address = `127.0.0.1:${(hanging.address() as AddressInfo).port}`;
  const kubeconfig = {
    clusters: [{ name: 'x', cluster: { server: `https://${address}` } }],
    users: [{ name: 'x', user: {} }],
    contexts: [{ name: 'x', context: { cluster: 'x', user: 'x' } }],
    'current-context': 'x',
  };
  writeFileSync(join(home, 'admin.kubeconfig'), JSON.stringify(kubeconfig));
  // The certificates are outside of the cluster's pki folder. Otherwise `wherry status` would connect to the default
  // ports of this host.
  await ensureEtcdPki({ dir: join(home, 'store'), commonName: 'x', dnsNames: [], ipAddresses: [], now: new Date() });
});

afterAll(() => {
  hanging.close();
  rmSync(home, { recursive: true });
});

/** Runs the command line as a process, and waits until it exits. */
function wherry(...args: string[]): Promise<{ code: unknown; killed: boolean; out: string }> {
  const options = { timeout: killAfterMs, killSignal: 'SIGKILL', env: { ...process.env, HOME: home } } as const;
  return new Promise((resolve) => {
    execFile(process.execPath, [main, ...args], options, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, killed: error?.killed === true, out: stdout + stderr }),
    );
  });
}

test.concurrent.for([
  ['status', 'no answer within', () => [`--home=${home}`]],
  ['doctor', 'is unknown', () => [`--home=${home}`, `--container-runtime-endpoint=unix://${home}/none.sock`]],
  [
    'get --raw=/readyz --request-timeout=1s',
    'no answer within 1000 ms',
    () => [`--kubeconfig=${home}/admin.kubeconfig`],
  ],
  ['etcd status --command-timeout=1s', 'no member answers on', etcdFlags],
  ['etcd snapshot save backup.db --command-timeout=1s', 'no member answers on', etcdFlags],
] as const)(
  '`wherry %s` reports a server that does not respond, and exits',
  { timeout: testTimeoutMs },
  async ([command, output, flags], { expect: check }) => {
    const { code, killed, out } = await wherry(...command.split(' '), ...flags());
    check({ code, killed }).toEqual({ code: 1, killed: false });
    check(out).toContain(`https://${address}`);
    check(out).toContain(output);
  },
);

function etcdFlags(): string[] {
  const file = (name: string): string => join(home, 'store/etcd', name);
  return [
    `--endpoints=${address}`,
    `--cacert=${file('ca.crt')}`,
    `--cert=${file('healthcheck-client.crt')}`,
    `--key=${file('healthcheck-client.key')}`,
  ];
}

test('a long output is written completely before the process exits', async () => {
  const [file, text] = [join(home, 'long'), 'x'.repeat(900_000)];
  writeFileSync(file, text);
  const { out } = await wherry('create', 'configmap', 'x', `--from-file=${file}`, '--dry-run=client', '-o', 'json');
  expect(JSON.parse(out)).toMatchObject({ data: { long: text } });
});

test('--version prints the version of the program', async () => {
  expect(await wherry('--version')).toEqual(await wherry('version', '--client'));
});

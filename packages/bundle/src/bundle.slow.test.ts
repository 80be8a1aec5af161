import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { globSync, lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ensureClusterPki, ensureLeafCertificate } from '@wherry/pki';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freePort } from '@wherry/harness/free-port';
import { podPrograms } from './program-path.ts';

const run = promisify(execFile);
const script = fileURLToPath(new URL('../../../scripts/bundle', import.meta.url));
const daemonNames = ['apiserver', 'controller-manager', 'kube-proxy', 'kubelet', 'scheduler', ...podPrograms];

let folder = '';
let bundle = '';
const daemons: ChildProcess[] = [];

/** Returns Node's arguments for a process that can read the bundle and the test's folder, but not the repository. */
function confined(program: string): string[] {
  const rights = [`--allow-fs-read=${folder}`, `--allow-fs-write=${folder}`, '--allow-addons', '--allow-worker'];
  return ['--permission', ...rights, programFile(program)];
}

function programFile(program: string): string {
  return join(bundle, 'lib', `${program}.mjs`);
}

/** Reads a program, and joins the strings that esbuild has continued on the next line. */
function readJoined(file: string): string {
  return readFileSync(file, 'utf8').replaceAll('\\\n', '');
}

function filesImportedBy(main: string): string[] {
  const found = new Set([main]);
  for (const file of found)
    for (const [, name] of readJoined(file).matchAll(/(?:from|import\(?)\s*"\.\/([\w-]+\.mjs)"/g))
      found.add(join(bundle, 'lib', name!));
  return [...found].slice(1);
}

const options = () => ({ cwd: folder, env: { PATH: process.env['PATH'], HOME: folder }, timeout: 60_000 });

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-bundle-'));
  bundle = join(folder, 'bundle');
  await run(script, [bundle], { timeout: 120_000 });
}, 120_000);

afterAll(() => {
  for (const daemon of daemons) daemon.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

describe('a bundle without access to the rest of the repository', () => {
  test.for(daemonNames)('%s prints its version when all of its possible imports are loaded', async (daemon) => {
    const imports = filesImportedBy(programFile(daemon)).map((file) => `--import=${file}`);
    const { stdout } = await run(process.execPath, [...imports, ...confined(daemon), '--help'], options());
    expect(stdout).toContain('Usage: ');
    expect(stdout).toContain('--log-file');
  });

  test.for(daemonNames.filter((name) => name !== 'dashboard'))(
    "%s does not load Node's WebSocket client at its start",
    async (daemon) => {
      const report = 'data:text/javascript,process.on("exit", () => console.log(process.moduleLoadList.join()))';
      const { stdout } = await run(process.execPath, [`--import=${report}`, programFile(daemon), '--help'], options());
      expect(stdout).toContain('NativeModule ');
      expect(stdout).not.toContain('undici');
    },
  );

  test('the program of the cloud-controller-manager contains ingress-certificates', async () => {
    const args = [...confined('cloud-controller-manager'), 'ingress-certificates', '--help'];
    expect((await run(process.execPath, args, options())).stdout).toContain('--challenge-port');
  });

  test('the program of the metrics-server contains the vertical autoscaler', async () => {
    const { stdout } = await run(
      process.execPath,
      [...confined('metrics-server'), 'vertical-pod-autoscaler', '--help'],
      options(),
    );
    expect(stdout).toContain('--recommender-interval');
  });

  test('the programs that run in every cluster contain no schemas of the API', () => {
    const hasSchemas = (program: string) =>
      readFileSync(programFile(program), 'utf8').includes('topologySpreadConstraints');
    expect(['cloud-controller-manager', 'metrics-server', 'cluster-dns'].map(hasSchemas)).toEqual([true, false, false]);
  });

  test.for(podPrograms)('%s has only ASCII characters, so that V8 needs one byte for each', (program) => {
    expect(/[^\0-\x7f]+/.exec(readFileSync(programFile(program), 'utf8'))).toBeNull();
  });

  test('has the syntax of its sources, and none of the functions with which esbuild imitates it', () => {
    const imitations = /\b__(using|callDispose|async|forAwait|privateGet|publicField|spreadValues)\(/;
    const programs = globSync(join(bundle, 'lib/*.mjs'));
    expect(programs.filter((file) => imitations.test(readFileSync(file, 'utf8')))).toEqual([]);
    expect(readFileSync(programFile('controller-manager'), 'utf8')).toContain('await using ');
  });

  test('contains all files that its programs read', () => {
    expect(readdirSync(join(bundle, 'deploy')).sort()).toEqual([
      'addons',
      'audit-policy.json',
      'cluster-dns.yaml',
      'demo',
      'local-path.yaml',
      'selinux',
      'simulated-images.yaml',
      'systemd',
    ]);
  });

  test('has files in place of the links', () => {
    for (const name of ['cluster-dns.yaml', 'local-path.yaml'])
      expect(lstatSync(join(bundle, 'deploy', name)).isFile(), name).toBe(true);
  });

  test('names the packages whose code it contains, with their licenses', () => {
    const notices = readFileSync(join(bundle, 'lib/THIRD-PARTY-NOTICES'), 'utf8');
    expect(notices).toMatch(/^fastify \d\S+ \(MIT\)\n {2}Copyright/m);
    expect(notices).toMatch(/^classic-level /m);
    expect(notices).toContain('Permission is hereby granted, free of charge');
    // Installed, but only used to develop.
    expect(notices).not.toMatch(/^(vitest|typescript|esbuild) /m);
    expect(readFileSync(join(bundle, 'LICENSE'), 'utf8')).toContain('Apache License');
  });

  test('prints its version with the Node from PATH and with the Node next to the launcher', async () => {
    const { stdout } = await run(join(bundle, 'bin/wherry'), ['version', '--client', '-o', 'json'], options());
    expect(JSON.parse(stdout)).toMatchObject({
      wherryVersion: expect.stringMatching(/^\d+\.\d+\.\d+$/),
      clientVersion: { gitVersion: 'v1.37.0', gitCommit: expect.stringMatching(/^[0-9a-f]{40}$/) },
    });
  });

  test('runs an apiserver with a store on disk, and a client from the same bundle', async () => {
    const kubeconfig = await startApiserver();
    const wherry = async (...args: string[]): Promise<string> => {
      const command = [...confined('wherry'), `--kubeconfig=${kubeconfig}`, ...args];
      return (await run(process.execPath, command, options())).stdout;
    };
    await wherry('create', 'configmap', 'note', '--from-literal=word=hello');
    expect(await wherry('get', 'configmap', 'note', '-o', 'jsonpath={.data.word}')).toBe('hello');
    expect(await wherry('get', 'configmap', 'note', '-o', 'yaml')).toContain('word: hello');
    expect(await wherry('explain', 'configmap.data')).toContain('FIELD: data');
    expect(JSON.parse(await wherry('version', '-o', 'json'))).toMatchObject({
      serverVersion: { gitVersion: 'v1.37.0', buildDate: expect.stringMatching(/^20\d\d-/) },
    });
  });
});

async function startApiserver(): Promise<string> {
  const pki = join(folder, 'pki');
  const now = new Date();
  const { ca } = await ensureClusterPki({ dir: pki, dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'], now });
  const identity = { commonName: 'admin', organizations: ['system:masters'], usages: ['client' as const] };
  const admin = await ensureLeafCertificate(pki, 'admin', ca, now, identity);
  const port = await freePort();
  const url = `https://127.0.0.1:${port}`;
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const kubeconfig = join(folder, 'kubeconfig');
  const cluster = { server: url, 'certificate-authority-data': base64(ca.cert) };
  const user = { 'client-certificate-data': base64(admin.cert), 'client-key-data': base64(admin.key) };
  const contents = {
    clusters: [{ name: 'it', cluster }],
    users: [{ name: 'it', user }],
    contexts: [{ name: 'it', context: { cluster: 'it', user: 'it' } }],
    'current-context': 'it',
  };
  writeFileSync(kubeconfig, JSON.stringify(contents));
  const file = (name: string): string => join(pki, name);
  const args = [
    `--data-dir=${join(folder, 'data')}`,
    `--secure-port=${port}`,
    '--bind-address=127.0.0.1',
    '--advertise-address=192.0.2.1',
    `--tls-cert-file=${file('apiserver.crt')}`,
    `--tls-private-key-file=${file('apiserver.key')}`,
    `--client-ca-file=${file('ca.crt')}`,
    `--kubelet-client-certificate=${file('apiserver-kubelet-client.crt')}`,
    `--kubelet-client-key=${file('apiserver-kubelet-client.key')}`,
    `--kubelet-certificate-authority=${file('ca.crt')}`,
    '--service-cluster-ip-range=10.96.0.0/16',
  ];
  // The apiserver runs without Node's permission model, which forbids fsync.
  const daemon = spawn(process.execPath, [programFile('apiserver'), ...args], { ...options(), stdio: 'pipe' });
  daemons.push(daemon);
  let log = '';
  for (const stream of [daemon.stdout, daemon.stderr]) stream.on('data', (data: Buffer) => (log += data.toString()));
  for (let tries = 0; ; tries++) {
    const get = [...confined('wherry'), `--kubeconfig=${kubeconfig}`, 'get', '--raw', '/readyz'];
    const ready = await run(process.execPath, get, options()).catch((error: Error) => error);
    if (!(ready instanceof Error)) return kubeconfig;
    if (daemon.exitCode !== null || tries > 100) throw new Error(`the apiserver does not answer:\n${log}`);
    await sleep(100);
  }
}

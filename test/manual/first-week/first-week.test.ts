// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { copyFileSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { evaluatedRules, query } from '../../harness/hosts/prometheus.ts';
import { changeTarball } from '../../harness/hosts/ssh-hosts.ts';
import { type Authority, DnsServer, startAuthority } from '../../harness/network/acme.ts';
import { Ntfy } from '../../harness/network/ntfy.ts';
import { parsePage } from '../../harness/pages/markdown.ts';
import { readerHere } from '../../harness/pages/readers.ts';
import { runPage } from '../../harness/pages/run-page.ts';
import type { Reader } from '../../harness/pages/shell.ts';
import { checkoutRoot, kubectl } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { prepareHomeLab } from './home-lab.ts';

const page = join(checkoutRoot, 'docs/first-week.md');
const waitMs = 300_000;
const followed = new Set<string>();
let hosts: Hosts;
let dns: DnsServer;
let authority: Authority;
let ntfy: Ntfy;
let reader: Reader;
/** The reader's ~/cluster. */
let folder: string;
let rows: string;
let certificate: string;
let remaining: Host[];
let hasFailed = false;

beforeAll(async () => {
  hosts = await startHosts(5);
  await prepareHomeLab(hosts);
  dns = new DnsServer(hosts.folder, hosts.fabric.address(254));
  await dns.serve({ feeds: withTestAddresses('192.0.2.19') });
  for (const host of [...hosts.all, hosts.outside])
    await host.ok(['sh', '-c', `echo nameserver ${dns.address} > /etc/resolv.conf`]);
  authority = await startAuthority(hosts.folder, dns);
  ntfy = await Ntfy.start(dns.address);
  folder = join(hosts.folder, 'cluster');
  const KUBECONFIG = join(folder, 'admin.kubeconfig');
  vi.stubEnv('KUBECONFIG', KUBECONFIG);
  vi.stubEnv('no_proxy', '*');
  const { environment } = readerHere(join(hosts.folder, 'bin'));
  reader = {
    cwd: folder,
    enter: hosts.outside.enter,
    environment: { ...environment, KUBECONFIG, HOME: hosts.folder, CURL_CA_BUNDLE: authority.rootFile },
    type: (text) =>
      withTestAddresses(text)
        .replace('https://ntfy.sh/', ntfy.urlOf(''))
        .replace('--acme-email', `${authority.flags.join(' ')} --acme-email`),
  };
});
beforeEach(({ skip, onTestFailed }) => {
  if (hasFailed) skip('an earlier step has failed');
  onTestFailed(() => {
    hasFailed = true;
  });
});
afterAll(async () => {
  await authority?.[Symbol.asyncDispose]();
  await ntfy?.[Symbol.asyncDispose]();
  await dns?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

test('three hosts become a cluster', async () => {
  await follow('Before you start', checkoutRoot);
  await follow('Day 1: three hosts');
});

test('the application runs with its database', async () => {
  await follow('Day 2: an application with a database');
  await sql('create table words as select id, md5(random()::text) word from generate_series(1, 50000) id');
  rows = await readRows();
  expect(rows).toMatch(/^50000\|/);
});

test('the site gets a trusted certificate, and plain HTTP is redirected', async () => {
  await follow('Day 3: HTTPS');
  certificate = await eventually(readCertificate);
  const headers = await hosts.outside.ok(['curl', '-sSI', 'http://feeds.example.com/']);
  expect(headers).toContain('Location: https://feeds.example.com/');
});

test('the second user works only in one namespace', async () => {
  await follow('Day 4: a second user');
  const request = ok(kubectl, [`--kubeconfig=${folder}/ada.kubeconfig`, '-n', 'kube-system', 'get', 'secrets']);
  await expect(request).rejects.toThrow('Forbidden');
});

test('the NAS has a dump of the database', () => follow('Day 5: a backup off the hosts'));

test('ntfy gets a message, and Prometheus watches all hosts', async () => {
  await follow('Day 6: notifications and monitoring');
  expect(await readMessages()).toEqual(['Wherry on host1: test']);
  await expectMonitored(hosts.all.slice(0, 3));
});

test('the upgrade keeps the containers of the application', async () => {
  const readContainers = () => inFeeds('get', 'pods', '--output=jsonpath={..containerID}');
  const before = await readContainers();
  // No released version has everything that the page uses, so the next version is this one with another build.
  const tarball = globSync(`${folder}/*.tar.gz`)[0]!;
  copyFileSync(await changeTarball(tarball, { build: '0123456789ab' }), tarball);
  await follow('Upgrade');
  expect(await readContainers()).toBe(before);
});

test('no host reboots while none asks for it', () => follow('Reboot'));

test('the host of the database is replaced', async () => {
  const name = await inFeeds('get', 'pod/db-0', '--output=jsonpath={.spec.nodeName}');
  await follow('Replace a host');
  await hosts.all.find((host) => host.name === name)!.powerOff();
  remaining = hosts.all.slice(0, 4).filter((host) => host.name !== name);
  const nodes = await ok(kubectl, ['get', 'nodes', '--output=jsonpath={.items[*].metadata.name}']);
  expect(nodes.split(' ')).toEqual(remaining.map((host) => host.name));
  expect(readFileSync(join(folder, 'hosts.yaml'), 'utf8')).not.toContain(name);
});

test('the rows and the certificate are the same as before', async () => {
  expect(await readRows()).toBe(rows);
  expect(await readCertificate()).toBe(certificate);
  expect(authority.countOrders()).toBe(1);
});

test('the cluster is healthy and monitored at the end', async () => {
  await expectMonitored(remaining);
  for (const { name } of remaining) await hosts.outside.ok(['ssh', name, 'sudo wherry status']);
  await expectQuietJournals(remaining);
  expect(await readMessages()).toHaveLength(1);
});

test('no section with commands was left out', () => {
  const { blocks } = parsePage(readFileSync(page, 'utf8'));
  expect(followed).toEqual(new Set(blocks.map(({ section }) => section)));
});

/** Runs a section of the page in a new terminal. */
function follow(title: string, cwd = folder): Promise<void> {
  followed.add(title);
  return runPage(page, { reader: () => ({ ...reader, cwd }), includes: ({ section }) => section === title, waitMs });
}

/** The reverse of the replacement in recorded output (ordinary-host.ts). */
function withTestAddresses(text: string): string {
  return text.replaceAll(/192\.0\.2\.1(\d)/g, (_, digit: string) => hosts.fabric.address(Number(digit)));
}

async function readMessages(): Promise<unknown[]> {
  const messages = await ntfy.read(readFileSync(join(folder, 'topic'), 'utf8').trim());
  return messages.map(({ title }) => title);
}

function inFeeds(...args: string[]): Promise<string> {
  return ok(kubectl, ['--namespace=feeds', ...args]);
}

function sql(statement: string): Promise<string> {
  return inFeeds('exec', 'db-0', '--', 'psql', '-Atc', statement);
}

function readRows(): Promise<string> {
  return sql("select count(*), md5(string_agg(word, '' order by id)) from words");
}

/** Returns the certificate of the site, which must be trusted. */
async function readCertificate(): Promise<string> {
  const trust = ['-verify_return_error', '-CAfile', authority.rootFile];
  const output = await hosts.outside.ok(['openssl', 's_client', ...trust, 'feeds.example.com:443']);
  return /BEGIN CERTIFICATE-+([^-]+)/.exec(output)![1]!;
}

async function expectMonitored(nodes: readonly Host[]): Promise<void> {
  await eventually(async () => {
    const saved = await query('wherry_backup_last_success_timestamp_seconds > 0');
    expect(saved.map(({ labels }) => labels['node']!).toSorted()).toEqual(nodes.map(({ name }) => name));
    expect(await query('up{job="apiserver"}')).toHaveLength(nodes.length);
    expect(await query('up == 0')).toEqual([]);
  }, waitMs);
  const rules = await evaluatedRules();
  expect(rules.find(({ name }) => name === 'BackupFailed')).toMatchObject({ health: 'ok', state: 'inactive' });
}

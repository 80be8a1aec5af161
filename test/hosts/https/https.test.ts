// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, loadPeerImage, makeCluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { loadTraefikImage } from '../../harness/hosts/traefik.ts';
import { type Authority, DnsServer, startAuthority, visitSite } from '../../harness/network/acme.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';

const slowMs = 400_000;
const wrongSecret = randomBytes(32).toString('base64');
const serials: Record<string, string> = {};
let hosts: Hosts;
let cluster: Cluster;
let plane: Host;
let worker: Host;
let dns: DnsServer;
let authority: Authority;

const kubectl = (line: string, input = '') => plane.kubectl(line.split(' '), { input, timeoutMs: slowMs });
const system = (line: string, input = '') => kubectl(`-n kube-system ${line}`, input);
const createIngress = (name: string) => kubectl(`create ingress ${name} --rule=${name}.example.com/*=web:80`);
const expectEvent = (name: string, text: string) =>
  eventually(async () => expect(await kubectl(`events --for=ingress/${name}`)).toContain(text), slowMs);

/** Returns the warnings. */
async function enable(...flags: string[]): Promise<string> {
  const result = await plane.wherry(['addon', 'enable', 'ingress', '--timeout=5m', ...flags], {
    timeoutMs: 2 * slowMs,
  });
  expect(result).toMatchObject({ code: 0 });
  return result.stderr;
}

function setCredentials(stringData: Record<string, string>): Promise<string> {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'acme-dns-credentials' }, stringData };
  return system('apply --server-side -f -', JSON.stringify(secret));
}

function visit(name: string, { rootFile } = authority, { address } = plane): Promise<string> {
  return visitSite({ name, address, rootFile });
}

async function publishedHosts(): Promise<Host[]> {
  const addresses = await system('get service traefik -o jsonpath={.status.loadBalancer.ingress[*].ip}');
  return hosts.all.filter(({ address }) => addresses.split(/\s/).includes(address));
}

/** Each node answers with its own pod of Traefik. */
function expectSameCertificates(): Promise<void> {
  return eventually(async () => {
    const published = await publishedHosts();
    expect(published.includes(plane)).toBe(true);
    for (const [name, serial] of Object.entries(serials))
      for (const host of published) expect(await visit(name, authority, host)).toBe(serial);
  }, slowMs);
}

/** `enable` returns after the pod has planned with the new settings, so it would have placed a needless order. */
async function expectNoOrderAfter(change: () => Promise<unknown>): Promise<void> {
  const orders = authority.countOrders();
  await change();
  await expectSameCertificates();
  expect(await enable()).toBe('');
  await expectSameCertificates();
  expect(authority.countOrders()).toBe(orders);
}

beforeAll(async () => {
  hosts = await startHosts(2);
  [plane, worker] = hosts.all as [Host, Host];
  dns = new DnsServer(hosts.folder, plane.address.replace(/\d+$/, '254'));
  await dns.serve({
    www: plane.address,
    later: plane.address,
    closed: plane.address,
    elsewhere: hosts.outside.address,
  });
  authority = await startAuthority(hosts.folder, dns);
  for (const host of hosts.all) await host.ok(['sh', '-c', `echo nameserver ${dns.address} > /etc/resolv.conf`]);
  await Promise.all(hosts.all.map(loadTraefikImage));
  cluster = await makeCluster(hosts, 1);
  await kubectl('taint node host1 node-role.kubernetes.io/control-plane-');
  const server = 'http.createServer(({headers},response)=>response.end(headers["x-real-ip"])).listen(80)';
  const onPlane = '--overrides={"spec":{"nodeName":"host1","terminationGracePeriodSeconds":1}}';
  await kubectl(`run web --image=${peerImage} ${onPlane} --command -- node -e ${server}`);
  await kubectl('expose pod web --port=80');
});
afterAll(async () => {
  for (const part of [authority, dns, cluster, hosts]) await part?.[Symbol.asyncDispose]();
});

test('a site sees the address of its client, through each node', async () => {
  await createIngress('www');
  await enable('--redirect-http');
  const flags = ['-ksS', '--noproxy', '*', '--max-time', '20', '-H', 'Host: www.example.com', '-w', ' %{local_ip}'];
  for (const { address } of hosts.all) {
    await eventually(async () => {
      const [seen, real] = (await ok('curl', [...flags, `https://${address}/`])).split(' ');
      expect(seen).toBe(real);
    }, slowMs);
  }
});

test('an e-mail address brings a certificate by HTTP-01, with one order for two pods', async () => {
  expect(await enable('--acme-email=owner@example.com', '--redirect-http', ...authority.flags)).toBe('');
  serials['www'] = await eventually(() => visit('www'));
  await cluster.ready('kube-system', 'app.kubernetes.io/name=traefik', 2);
  await expectSameCertificates();
  expect(authority.countOrders()).toBe(1);
  const headers = await ok('curl', ['-si', '--noproxy', '*', '-H', 'Host: www.example.com', `${plane.address}/a?b`]);
  expect(headers).toContain('Location: https://www.example.com/a?b');
});

test('a refused name, and one that resolves elsewhere, are explained and stop no other site', async () => {
  for (const name of ['refused', 'elsewhere', 'later']) await createIngress(name);
  await expectEvent('refused', 'rejectedIdentifier');
  await expectEvent('elsewhere', 'connection refused');
  serials['later'] = await eventually(() => visit('later'), slowMs);
  const { stdout } = await plane.wherry(['why', 'ingress/elsewhere']);
  expect(stdout).toContain(`resolves to ${hosts.outside.address}`);
  expect(await plane.wherryOk(['addon', 'list'])).toContain('no certificate for ');
  await kubectl('delete ingress refused elsewhere');
});

test('a site keeps requiring client certificates during its order', async () => {
  const spec = { clientAuth: { clientAuthType: 'RequireAnyClientCert' } };
  const option = { apiVersion: 'traefik.io/v1alpha1', kind: 'TLSOption', metadata: { name: 'closed' }, spec };
  await kubectl('create -f -', JSON.stringify(option));
  const annotation = 'traefik.ingress.kubernetes.io/router.tls.options=default-closed@kubernetescrd';
  await kubectl(`create ingress closed --rule=closed.example.com/*=web:80 --annotation=${annotation}`);
  await expectEvent('closed', 'CertificateIssued');
  expect(await system('logs --tail=-1 -l app.kubernetes.io/name=traefik')).not.toMatch(/different TLS options/i);
  await eventually(() => expect(visit('closed')).rejects.toThrow(/certificate required|bad certificate/));
  await kubectl('delete ingress closed');
});

test('another namespace cannot take a host', async () => {
  await expect(kubectl('-n kube-public create ingress mine --rule=www.example.com/*=mine:80')).rejects.toThrow(
    'the host www.example.com is in use in the namespace default',
  );
  await expectSameCertificates();
});

test('wrong credentials are reported, and their correction brings a wildcard by DNS-01', async () => {
  await setCredentials({ ...dns.credentials, RFC2136_TSIG_SECRET: wrongSecret });
  const warnings = await enable('--acme-dns-provider=rfc2136', '--acme-dns-domains=*.home.example.com');
  expect(warnings).toMatch(/no certificate for \*\.home\.example\.com: .*DNS update failed/);
  await createIngress('nas.home');
  await expectEvent('nas.home', 'DNS update failed');
  const whileWrong = await kubectl('get configmaps -A -o json');
  await setCredentials(dns.credentials);
  serials['nas.home'] = await eventually(() => visit('nas.home'), slowMs);
  await expectSameCertificates();
  const logs = await system('logs --tail=-1 -l app.kubernetes.io/name');
  expect(logs).toContain('DNS update failed');
  const visible = [warnings, whileWrong, logs, await kubectl('get configmaps,pods,events -A -o json')].join();
  for (const secret of [wrongSecret, dns.credentials.RFC2136_TSIG_SECRET, 'PRIVATE KEY'])
    expect(visible.includes(secret)).toBe(false);
});

test('the certificates outlive all pods of the add-on', () =>
  expectNoOrderAfter(async () => {
    await plane.wherryOk(['addon', 'disable', 'ingress']);
    await cluster.ready('kube-system', 'app.kubernetes.io/name in (traefik, ingress-certificates)', 0);
    await kubectl('cordon host1');
    await enable();
    await kubectl('uncordon host1');
  }));

test('the certificates outlive the host of these pods', () =>
  expectNoOrderAfter(async () => {
    expect(await system('get pods -o wide -l app.kubernetes.io/name=ingress-certificates')).toContain('host2');
    await worker.powerOff();
    await eventually(async () => expect(await kubectl('get node host2')).toContain('NotReady'));
  }));

test('a restore brings back the same certificates', () =>
  expectNoOrderAfter(async () => {
    const backup = `${hosts.folder}/backup`;
    await kubectl('delete node host2');
    await plane.wherryOk(['backup', backup]);
    await plane.wherryOk(['reset', '--force']);
    await loadPeerImage([plane]);
    await plane.wherryOk(['restore', backup, `--container-runtime=${plane.runtimeEndpoint}`]);
  }));

test('sites keep their certificates while the authority is away', async () => {
  const warnings = await enable(`--acme-server=https://${dns.address}:15000/dir`);
  expect(warnings).toMatch(/the certificate for www.example.com .* was not renewed: .*connection refused/);
  await expectSameCertificates();
});

test('short-lived certificates are renewed, by both challenges', async () => {
  await using short = await startAuthority(hosts.folder, dns, { port: 15_000, lifetimeSeconds: 120 });
  expect(await enable(...short.flags)).toBe('');
  const awaitRenewal = async (name: string) => {
    const first = await eventually(() => visit(name, short), slowMs);
    await eventually(async () => (await visit(name, short)) !== first, slowMs);
  };
  await Promise.all(['www', 'nas.home'].map(awaitRenewal));
});

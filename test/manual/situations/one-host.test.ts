// The blocks that change the cluster of `wherry up`, or need a server or a mistake. The tests share one cluster.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { shellWord } from '@wherry/basics';
import { createCa, issue } from '@wherry/pki';
import { beforeAll, expect, onTestFailed, onTestFinished, test } from 'vitest';
import { loadTraefikImage } from '../../harness/hosts/traefik.ts';
import { DnsServer, startAuthority, visitSite } from '../../harness/network/acme.ts';
import { blockWith, readPage } from '../../harness/pages/markdown.ts';
import { PageShell } from '../../harness/pages/shell.ts';
import { eventually } from '../../harness/wait.ts';
import { Story } from './story.ts';
import { allowSudo, newFolder, newReader, type } from './typing.ts';

/** The address of scripts/sandbox, and its network. */
const address = '198.19.254.2';
const network = '198.19.254';
const story = new Story('one-host');
const here = newReader();
const elsewhere = { ...here, cwd: newFolder() };
const sh = (commands: string, input?: string): Promise<string> => type(elsewhere, commands, input);
const expectOutput = (commands: string, text: string): Promise<void> =>
  eventually(async () => expect(await sh(commands)).toContain(text));

beforeAll(async () => {
  await allowSudo(here);
  await type(here, 'scripts/up');
});

test('CONTRIBUTING.md starts a daemon with a debugger', async () => {
  await story.follow('CONTRIBUTING.md', here, { values: { PID: await sh('pgrep -x kube-scheduler') } });
  await type(here, 'scripts/up');
});

test('docs/scheduler.md starts a scheduler with the file that it shows', async () => {
  await sh('wherry stop scheduler');
  onTestFinished(async () => void (await sh('wherry restart scheduler')));
  writeFileSync('/etc/wherry/scheduler.yaml', blockWith(readPage('docs/scheduler.md'), 'KubeSchedulerConfiguration'));
  await type(here, 'cp docs/scheduler/licences.ts /etc/wherry');
  await story.follow('docs/scheduler.md', here);
});

test('examples/device-plugin registers its resource', () => story.follow('examples/device-plugin/README.md', here));

test('docs/pods.md adds a resource to the node', async () => {
  await story.follow('docs/pods.md', here, { values: { NODE: 'sandbox' } });
  await expectOutput('kubectl describe node', 'example.com/dongle');
});

test('docs/static-pods.md starts a pod, and finds a mistake', async () => {
  const page = 'docs/static-pods.md';
  await story.follow(page, here, { block: 'mkdir', values: { nginx: 'wherry/demo:1' } });
  await expectOutput('kubectl get pod web-sandbox', 'Running');
  await sh('echo "unknown: field" >> /etc/wherry/manifests/web.yaml');
  await expectOutput('kubectl get events', 'InvalidStaticPod');
  await story.follow(page, here, { block: 'get events' });
  await sh('rm /etc/wherry/manifests/web.yaml');
});

test('docs/manifests.md applies a file, and finds its mistake', async () => {
  const configMap = 'apiVersion: v1\nkind: ConfigMap\n';
  await sh('cat > shop.yaml', `${configMap}metadata: {name: shop}\n---\n${configMap}metadata: {}\n`);
  await story.follow('docs/manifests.md', elsewhere);
  await sh('rm -r /etc/wherry/cluster-manifests');
});

test('docs/load-balancers.md gives a Service an address of a pool', async () => {
  const page = 'docs/load-balancers.md';
  await story.follow(page, here, { block: 'configmap', values: { '192.168.1': network } });
  await sh('kubectl expose deployment demo --name=pooled --type=LoadBalancer --port=8000 --target-port=8080');
  await expectOutput('kubectl get service pooled', `${network}.240`);
  await story.follow(page, here, { block: 'leases' });
  await sh('kubectl delete service pooled; kubectl -n kube-system delete configmap load-balancer');
});

test('docs/dns.md and docs/https.md work with a DNS server and an authority in the sandbox', async () => {
  await using dns = new DnsServer(newFolder(), address);
  await dns.serve({ shop: address });
  const values = { '192.0.2.53': address, '192.0.2.54:5353': `${address}:53` };
  await story.follow('docs/dns.md', here, { block: 'kind: ConfigMap', values });
  await story.follow('docs/dns.md', here, { block: 'resolv.conf', values });
  await sh('kubectl -n kube-system rollout status deployment cluster-dns');
  await expectOutput(`kubectl exec deployment/demo -- node -e 'dns.lookup("nas.home.test", console.log)'`, '192.0.2.5');
  const mistake = JSON.stringify({ data: { hosts: '192.0.2.5 nas\n192.0.2.256 printer\n' } });
  await sh(`kubectl -n kube-system patch configmap cluster-dns -p '${mistake}'`);
  await story.follow('docs/dns.md', here, { block: 'events' });
  await sh('kubectl -n kube-system delete configmap cluster-dns');

  await using authority = await startAuthority(newFolder(), dns);
  await loadTraefikImage();
  await sh('kubectl expose deployment demo --name=shop --port=80 --target-port=8080');
  const variables = Object.entries(dns.credentials).map(([name, value]) => `${name}=${value}\n`);
  await sh('cat > dns.env', variables.join(''));
  const ofSandbox = { '--acme-email': `${authority.flags.join(' ')} --acme-email`, cloudflare: 'rfc2136' };
  await story.follow('docs/https.md', elsewhere, { values: ofSandbox });
  await eventually(() => visitSite({ name: 'shop', address, rootFile: authority.rootFile }));
  await sh('wherry addon disable ingress; wherry settings unset kubelet.resolv-conf');
});

test.for([
  { page: 'docs/host-networks.md', undo: 'kubectl -n kube-system rollout status deployment cluster-dns' },
  { page: 'docs/settings.md', undo: 'wherry settings unset kubelet.config' },
  { page: 'docs/monitoring.md', undo: 'wherry settings unset kube-proxy.metrics-bind-address' },
  { page: 'docs/full-store.md', undo: 'wherry settings unset apiserver.max-memory-mib' },
])('$page changes the host', async ({ page, undo }) => {
  await story.follow(page, here);
  await sh(undo);
});

test('docs/access.md configures the apiserver for providers and webhooks', async () => {
  const page = 'docs/access.md';
  await using _server = await serveExampleNames();
  for (const name of ['tokens', 'access'])
    writeFileSync(`/etc/wherry/${name}.kubeconfig`, blockWith(readPage(page), 'kind: Config'));
  // Each file replaces the flags of the block before it.
  for (const block of [
    'oidc-issuer-url',
    'AuthenticationConfiguration',
    'token-webhook',
    'AuthorizationConfiguration',
  ]) {
    await story.follow(page, here, { block });
    const settings = blockWith(readPage(page), block).match(/\bapiserver\.[\w-]+(?==)/g)!;
    await sh(`kubectl get nodes; wherry settings unset ${settings.join(' ')}`);
  }
});

test('docs/encryption-at-rest.md deletes a Secret whose key is lost', async () => {
  const block = blockWith(readPage('docs/encryption-at-rest.md'), 'kind: EncryptionConfiguration');
  const writeNewKey = block.replace(', configmaps', '');
  await sh(writeNewKey);
  await sh('wherry settings set apiserver.encryption-provider-config=/etc/wherry/encryption.yaml');
  await sh('kubectl create secret generic lost');
  // `wherry restart` refuses a file without the old key, so such a file takes effect only after a crash.
  await sh(writeNewKey);
  process.kill(Number(await sh('pgrep -x kube-apiserver')), 'SIGKILL');
  await eventually(() => expect(sh('kubectl get secret lost')).rejects.toThrow('unable to transform'));
  await story.follow('docs/encryption-at-rest.md', here);
  await sh('kubectl get secrets; wherry settings unset apiserver.encryption-provider-config');
});

test('docs/ca-rotation.md replaces the CA', async () => {
  const before = readFileSync('/etc/wherry/pki/ca.crt', 'utf8');
  await story.follow('docs/ca-rotation.md', here, { values: { 'my-operator': 'demo' } });
  expect(readFileSync('/etc/wherry/pki/ca.crt', 'utf8')).not.toContain(before);
});

test('docs/high-availability.md adds and removes the member of a second apiserver', async () => {
  const page = 'docs/high-availability.md';
  const shell = new PageShell(newFolder(), here);
  onTestFinished(() => shell.end());
  const values = { NAME: 'second', 'HOST:2380': `${address}:2390`, '--learner': '--learner > added' };
  await story.followByLine(page, [[elsewhere], [], []], { values });
  const added = await sh('cat added');
  // The second apiserver has the flags of the first, except for its folders, its ports and the printed ones.
  const first = readFileSync(`/proc/${await sh('pgrep -x kube-apiserver')}/cmdline`, 'utf8').split('\0');
  const shared = first.filter(
    (word) => word !== '' && !/^--(data-dir|require-store|audit-|etcd-(name|initial|listen))/.test(word),
  );
  const own = [`--data-dir=${newFolder()}`, '--secure-port=6453', '--etcd-listen-client-urls=https://127.0.0.1:2389'];
  const second = shell.start([...shared, ...own, ...added.match(/^--.*/gm)!].map(shellWord).join(' '));
  onTestFailed(() => console.log(second.printed));
  const withId = { values: { ' ID': ` ${/^Member +(\w+)/.exec(added)![1]}` } };
  await eventually('the learner has caught up', () => story.followByLine(page, [[], [elsewhere], []], withId));
  await story.followByLine(page, [[], [], [elsewhere]], withId);
  await eventually('the second apiserver exits', () => second.end !== undefined);
});

test('docs/time-travel.md looks five minutes back', async () => {
  await eventually('the history has five minutes', () => sh('wherry get pods --at=-5m'), 400_000);
  await sh('kubectl create configmap recent');
  await story.follow('docs/time-travel.md', here);
});

test('no block was left out', () => expect(story.leftOut()).toEqual([]));

/** Serves the names of docs/access.md on 127.0.0.1, and writes the files of its kubeconfig. Each request gets 404. */
async function serveExampleNames(): Promise<Server> {
  const dnsNames = ['login.example.com', 'ci.example.com', 'access.example.com'];
  await sh(`echo 127.0.0.1 ${dnsNames.join(' ')} >> /etc/hosts`);
  const ca = await createCa('webhook-ca');
  const client = await issue(ca, { commonName: 'apiserver', usages: ['client'] });
  const files = { 'ca.crt': ca.cert, 'client.crt': client.cert, 'client.key': client.key };
  for (const [name, text] of Object.entries(files)) writeFileSync(`/etc/wherry/webhook-${name}`, text);
  const { cert, key } = await issue(ca, { commonName: 'webhook', dnsNames, usages: ['server'] });
  const server = createServer({ cert, key }, (_, response) => response.writeHead(404, { connection: 'close' }).end());
  await once(server.listen(443, '127.0.0.1'), 'listening');
  return server;
}

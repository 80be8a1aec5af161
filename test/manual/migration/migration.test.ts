// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { beforeAll, beforeEach, expect, test } from 'vitest';
import { sharedHosts } from '../../harness/hosts/hosts.ts';
import { readPage } from '../../harness/pages/markdown.ts';
import { prepareMachines, reboot } from './machines.ts';
import { installShop, readShop, type Shop, useShop } from './shop.ts';
import { containerdSocket, installStandIn } from './stand-in/install.ts';
import { Terminal } from './terminal.ts';

const { blocks } = readPage('docs/migration.md');
const initLine = /wherry init --.*/;
const start = '5. Start the applications';
/** The old cluster, and Wherry on its host. */
let old: Terminal;
let sameHost: Terminal;
let newHost: Terminal;
let upstream: Terminal;
/** The state in which the old cluster was last stopped. */
let oldShop: Shop;
let oldFiles: string;
let oldFolder: string;
let hasFailed = false;

beforeAll(async () => {
  const { all } = await sharedHosts(3, prepareMachines);
  old = new Terminal(all[0]!, 'k3s');
  sameHost = new Terminal(all[0]!, 'wherry');
  newHost = new Terminal(all[1]!, 'wherry');
  upstream = new Terminal(all[2]!, 'k3s');
});
beforeEach(({ skip, onTestFailed }) => {
  if (hasFailed) skip('an earlier step has failed');
  onTestFailed(() => {
    hasFailed = true;
  });
});

test('the release runs on the old cluster', async () => {
  await installStandIn(old);
  await installShop(old);
  await useShop(old, 'old');
  oldFolder = await readFolder(old);
});

test('the check only reads, and prints the folder and the init command that the page uses', async () => {
  const readVerbs = async (): Promise<string[]> => (await old.ok('jq -r .verb /var/log/audit.log')).split('\n');
  const earlier = await readVerbs();
  expect(earlier).toContain('create');
  await old.follow('1. Check the old cluster');
  const printed = await old.ok('wherry rehearse migration || test $? = 2');
  expect(new Set((await readVerbs()).slice(earlier.length))).toEqual(new Set(['get', 'list']));
  expect(printed).toContain(oldFolder);
  const command = initLine.exec(printed)?.[0];
  expect(blocks.flatMap(({ text }) => initLine.exec(text)?.[0] ?? [])).toEqual([command, command]);
});

test('the release moves to a new host', async () => {
  oldShop = await saveAndStop(old);
  await newHost.follow('On new hosts', { OLD_FOLDER: oldFolder });
  await newHost.follow(start);
  await expectWorking(newHost, oldShop, 'new-host');
  expect(await newHost.ok('stat -c %a shop.json')).toBe('600');
  expect(await newHost.ok('kubectl -n shop get secret token --ignore-not-found')).toBe('');
});

test('the release leaves for a new cluster of upstream without a command of Wherry, or goes back with its data', async () => {
  await installStandIn(upstream);
  for (const terminal of [newHost, upstream]) await terminal.ok('rm /var/lib/local/bin/wherry');
  const shop = await saveAndStop(newHost);
  await newHost.follow('Leave Wherry');
  const folder = await readFolder(newHost);
  await upstream.follow('On the other cluster', { WHERRY_FOLDER: folder });
  await upstream.follow(start);
  await expectWorking(upstream, shop, 'upstream');
  await upstream.host.powerOff();

  await old.ok('rsync -a host2:shop.json .');
  await old.follow('Copy the data back', { OLD_FOLDER: oldFolder, WHERRY_FOLDER: `host2:${folder}` });
  await newHost.host.powerOff();
  await old.follow('Resume');
  await expectWorking(old, shop, 'back-from-new-host');
});

test('init refuses the host while the old cluster runs, would start, or has left its network', async () => {
  const init = (): Promise<string> => sameHost.ok('! wherry init --pod-network-cidr=10.42.0.0/16 2>&1');
  oldShop = await saveAndStop(old);
  expect(await init()).toContain('the service k3s, runs on this host; run "systemctl disable k3s" and reboot');
  await old.ok('systemctl stop k3s');
  expect(await init()).toContain('the service k3s, starts at the next boot');
  await old.follow('On the same host');
  expect(await init()).toContain('remain (cni0, flannel.1, mounts in /var/lib/kubelet/pods); reboot this host');
  expect(await sameHost.ok('ls -A /etc/wherry')).toBe('');
});

test('the release moves to Wherry on the same host, and only Wherry starts after a reboot', async () => {
  await reboot(old.host);
  await old.ok('install -D /etc/rancher/k3s/k3s.yaml .kube/config');
  oldFiles = await readOldFiles();
  await sameHost.follow('After the reboot', { OLD_FOLDER: oldFolder });
  await sameHost.follow(start);
  await reboot(old.host);
  await expectWorking(sameHost, oldShop, 'same-host');
  expect(await old.ok('! systemctl is-active k3s')).toBe('inactive');
});

test('the old cluster finds its files unchanged, and continues with the new data', async () => {
  const shop = await saveAndStop(sameHost);
  const folder = await readFolder(sameHost);
  await switchBack(async () => expect(await readOldFiles()).toBe(oldFiles));
  await old.follow('Copy the data back', { OLD_FOLDER: oldFolder, WHERRY_FOLDER: folder });
  await old.follow('Resume');
  await expectWorking(old, shop, 'back-with-data');
});

test('Wherry borrows containerd and /var/lib/kubelet, and the old cluster continues without the new data', async () => {
  oldShop = await saveAndStop(old);
  await old.follow('On the same host');
  await reboot(old.host);
  // On a host of kubeadm, containerd is a service of its own.
  await old.ok('systemd-run --unit=containerd --service-type=notify containerd -c /etc/rancher/k3s/containerd.toml');
  const ctr = `ctr --address=${containerdSocket} --namespace=k8s.io`;
  const listContent = (): Promise<string> => old.ok(`${ctr} containers list -q; ${ctr} images list -q`);
  const content = await listContent();
  oldFiles = await readOldFiles();

  await sameHost.follow('After the reboot', {
    OLD_FOLDER: oldFolder,
    'wherry init': `wherry init --container-runtime=${containerdSocket}`,
  });
  await sameHost.ok('mv /var/lib/kubelet /var/lib/kubelet.old; wherry upgrade; test -L /var/lib/kubelet');
  await sameHost.follow(start);
  await expectWorking(sameHost, oldShop, 'containerd');

  await saveAndStop(sameHost);
  await switchBack(async () => {
    expect(await listContent()).toBe(content);
    await old.ok('systemctl stop containerd; mv -T /var/lib/kubelet.old /var/lib/kubelet');
    expect(await readOldFiles()).toBe(oldFiles);
  });
  await old.follow('Resume');
  await expectWorking(old, oldShop, 'back-without-data');
});

test('deleting the volumes of Wherry leaves the rules and the data of the running old cluster', async () => {
  const shop = await readShop(old);
  const printed = await sameHost.ok('wherry reset --yes --delete-volumes 2>&1; iptables-save');
  expect(printed).toContain('the service k3s uses');
  expect(printed).toContain('-A KUBE-SERVICES -d 10.43.0.50/32');
  expect(await readShop(old)).toEqual(shop);
  expect(shop.rows).toMatch(/^300000\|/);
});

test('no section with commands was left out', () => {
  const followed = [old, sameHost, newHost, upstream].flatMap((terminal) => terminal.followed);
  expect(new Set(followed)).toEqual(new Set(blocks.map(({ section }) => section)));
});

/** Returns the last state of the release. */
async function saveAndStop(terminal: Terminal): Promise<Shop> {
  const shop = await readShop(terminal);
  await terminal.follow('2. Save Secrets and Helm releases');
  await terminal.follow('3. Stop the applications');
  // PostgreSQL removes this file at a clean shutdown.
  expect(await terminal.ok(`ls ${await readFolder(terminal)}/pg`)).not.toContain('postmaster.pid');
  return shop;
}

/** Compares the release with its state before the migration, and then writes to it and upgrades it. */
async function expectWorking(terminal: Terminal, shop: Shop, edition: string): Promise<void> {
  expect(await readShop(terminal)).toEqual(shop);
  await useShop(terminal, edition);
}

/** Follows the section, with a pause before the old cluster starts. */
async function switchBack(meanwhile: () => Promise<void>): Promise<void> {
  const title = 'Switch the host back';
  await sameHost.follow(title, { systemctl: '# systemctl' });
  await meanwhile();
  await sameHost.follow(title, { wherry: '# wherry' });
}

function readFolder(terminal: Terminal): Promise<string> {
  return terminal.ok('kubectl get pv -o jsonpath={..path}');
}

/** Lists the store, the keys, the settings and the volumes of the old cluster, with checksums. */
function readOldFiles(): Promise<string> {
  const folders = '/etc/rancher /var/lib/rancher/k3s/{server,storage,agent/etc} /var/lib/kubelet .kube/config';
  return old.ok(`find ${folders} -printf '%p %m %U:%G\\n' -type f -exec cksum {} + | sort`);
}

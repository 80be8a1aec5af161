// The blocks that need a control plane with workers, and an empty host.
// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { busyboxImage, loadBusyboxImage } from '../../harness/hosts/busybox.ts';
import type { Host } from '../../harness/hosts/host.ts';
import type { RebootingHosts } from '../../harness/hosts/rebooting-hosts.ts';
import { Ntfy } from '../../harness/network/ntfy.ts';
import { PageShell, type Reader } from '../../harness/pages/shell.ts';
import { checkoutRoot, copyOfProgram } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';
import { home, ownerOf, rootOn, startLab } from './lab.ts';
import { Story } from './story.ts';
import { answering, newFolder, type } from './typing.ts';
import { deploymentWithClaim } from './workloads.ts';

const moves = 'docs/moving-volumes.md';
const backups = 'docs/backup-and-restore.md';
const story = new Story('workers');
let lab: RebootingHosts;
let owner: Reader;
let host1: Host;
let host2: Host;
let host3: Host;
let host4: Host;
const on = (host: Host, commands: string, input?: string): Promise<string> => type(rootOn(host), commands, input);

beforeAll(async () => {
  lab = await startLab(4);
  [host1, host2, host3, host4] = lab.hosts.all as [Host, Host, Host, Host];
  owner = ownerOf(lab);
  const fields = { host2: { role: 'worker' }, host3: { role: 'worker' } };
  lab.owner.describe(lab.tarball, { hosts: [host1, host2, host3], fields });
  await lab.owner.applyOk();
  for (const host of [host2, host3]) await loadBusyboxImage(host);
});
afterAll(() => lab?.[Symbol.asyncDispose]());

test('docs/install.md installs the tarball on an empty host', async () => {
  await on(host4, `cp ${lab.tarball} .`);
  await story.follow('docs/install.md', rootOn(host4));
  await on(host4, 'wherry version --client');
});

test('docs/dashboard.md opens the dashboard over SSH', async () => {
  // ssh reads Ctrl+C as a key of its terminal, and sends it to the host. It reports the signal there as exit code 255.
  const keys = `trap 'printf "\\003"' INT; sleep infinity & wait || kill $!`;
  const inTerminal = (text: string): string =>
    `(${keys}) | setsid --wait script --quiet --return --command '${text}' /dev/null || test $? = 255`;
  await story.follow('docs/dashboard.md', { ...owner, type: inTerminal }, { values: { 'root@host1': 'host1 sudo' } });
});

test('docs/monitoring.md reads the journal of a node', () => story.follow('docs/monitoring.md', rootOn(host1)));

test('docs/logs.md collects the logs of containers', async () => {
  const command = `${copyOfProgram('rsyslogd', newFolder())} -n -iNONE -f /etc/rsyslog.d/kubernetes.conf`;
  host2.systemd!.addUnit('rsyslog.service', ['[Service]', `ExecStart=${command}`]);
  const spec = {
    nodeName: 'host2',
    containers: [{ name: 'nginx', image: busyboxImage, command: ['sh', '-c', 'echo GET / 200; sleep 1d'] }],
  };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web-1' }, spec };
  await type(owner, 'kubectl create namespace shop');
  await eventually(() => type(owner, 'kubectl -n shop apply -f -', JSON.stringify(pod)));
  onTestFinished(async () => void (await type(owner, 'kubectl -n shop delete pod/web-1 --grace-period=1')));
  await type(owner, 'kubectl -n shop wait pod/web-1 --for=condition=Ready --timeout=2m');
  await story.follow('docs/logs.md', rootOn(host2), { values: { 'docs/': `${checkoutRoot}docs/` } });
});

test('docs/notifications.md sends a message to ntfy', async () => {
  await using ntfy = await Ntfy.start(lab.hosts.fabric.address(254));
  await story.follow('docs/notifications.md', answering(rootOn(host1), 'URL', ntfy.urlOf('topic')));
  expect(await ntfy.read('topic')).not.toEqual([]);
  await on(host1, 'wherry notifications disable');
});

test('docs/networking.md and docs/settings.md bring a setting to all hosts', async () => {
  const [plane, second, third] = [rootOn(host1), rootOn(host2), rootOn(host3)];
  await story.followByLine('docs/networking.md', [[plane, second, third], [plane], [second, third]], {});
  await on(host1, 'wherry settings unset kube-proxy.proxy-mode');
  for (const reader of [second, third]) await story.follow('docs/settings.md', reader);
});

test('docs/host-files.md takes a lost key from a backup', async () => {
  await on(host1, 'wherry backup keys.backup; rm /etc/wherry/pki/ca.key');
  await story.follow('docs/host-files.md', rootOn(host1), { values: { BACKUP: 'keys.backup' } });
});

test('docs/certificates-and-addresses.md joins a worker again', async () => {
  const page = 'docs/certificates-and-addresses.md';
  const printed = await on(host1, 'wherry token create --print-join-command');
  const values = { 'wherry join HOST:6443 --token TOKEN --discovery-token-ca-cert-hash sha256:HASH': printed };
  await story.followByLine(page, [[rootOn(host1)], [rootOn(host3)]], { block: 'TOKEN', values });
});

test('docs/moving-volumes.md moves a volume, and backs it up on its new node', async () => {
  const manifest = deploymentWithClaim('shop', busyboxImage, { command: ['sleep', '1d'] });
  await type(owner, 'kubectl cordon host3; kubectl apply -f -', manifest);
  await type(owner, 'kubectl rollout status deployment shop; kubectl uncordon host3');
  await type(owner, 'kubectl exec deployment/shop -- sh -c "echo kept > /data/file"');
  await story.follow(moves, owner, { block: 'move shop --to' });
  await story.follow(moves, owner, { block: 'prune' });
  await story.follow(moves, rootOn(host3), { block: '--scheduled' });
});

test('docs/moving-volumes.md cancels a drain, and empties the node', async () => {
  await type(owner, 'wherry volume move shop --to host2');
  // The budget keeps the move from its switch.
  await type(owner, 'kubectl create poddisruptionbudget shop --selector=app=shop --min-available=1');
  const shell = new PageShell(newFolder(), owner);
  onTestFinished(() => shell.end());
  const drain = shell.start('wherry drain host2 --move-volumes --ignore-daemonsets');
  await eventually(() => expect(drain.printed).toMatch(/ok +copy/));
  shell.end();
  await story.follow(moves, owner, { block: '--cancel' });
  await type(owner, 'kubectl delete poddisruptionbudget shop');
  await story.follow(moves, owner, { block: 'wherry drain' });
  await type(owner, 'kubectl uncordon host2');
});

test('docs/moving-volumes.md and docs/storage.md get over the loss of a node', async () => {
  await type(owner, 'wherry volume move shop --to host2');
  await on(host2, `wherry backup --volumes ${owner.cwd}/host2.backup`);
  lab.keepOff(host2);
  await host2.powerOff();
  await type(owner, 'kubectl wait node/host2 --for=condition=Ready=Unknown --timeout=3m');
  await story.follow('docs/storage.md', owner);
  await story.follow(moves, owner, { block: 'volume restore' });
  expect(await eventually(() => type(owner, 'kubectl exec deployment/shop -- cat /data/file'))).toBe('kept');
  await type(owner, 'kubectl delete node host2');
});

test('docs/certificates-and-addresses.md gives the control plane a new address', async () => {
  await host1.changeAddress(20);
  const options = { block: 'wherry move', values: { '192.0.2.20': host1.address } };
  await story.followByLine('docs/certificates-and-addresses.md', [[rootOn(host1)], [rootOn(host3)]], options);
  await eventually(() => on(host1, 'kubectl exec deployment/shop -- true'));
});

test('docs/backup-and-restore.md copies a backup with restic, and restores it on a new host', async () => {
  const [repository, password] = [`${owner.cwd}/restic`, '/etc/wherry/restic-password'];
  const variables = [`RESTIC_REPOSITORY=${repository}`, 'RESTIC_PASSWORD=sesame'];
  await type(rootOn(host1, variables), `restic init; echo sesame > ${password}`);
  const saveAsFile = (text: string): string => `cat > /etc/wherry/copy-backup <<'END'\n${text}\nEND`;
  const values = { 'sftp:backup@192.0.2.50:wherry': repository, '/root/': `${home}/` };
  await story.follow(backups, { ...rootOn(host1), type: saveAsFile }, { block: '#!/bin/sh', values });
  await story.follow(backups, rootOn(host1), { block: 'chmod' });
  lab.keepOff(host1);
  await host1.powerOff();
  await story.follow(backups, rootOn(host4, variables), { block: 'restic dump', values });
});

test('docs/backup-and-restore.md restores a file on an empty host, and brings the worker there', async () => {
  await on(host4, 'wherry reset --yes');
  const options = { block: 'NEW:6443', values: { NEW: host4.address } };
  await story.followByLine(backups, [[rootOn(host4)], [rootOn(host3)]], options);
  expect(await eventually(() => on(host4, 'kubectl exec deployment/shop -- cat /data/file'))).toBe('kept');
});

test('no block was left out', () => expect(story.leftOut()).toEqual([]));

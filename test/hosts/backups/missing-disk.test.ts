// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { wherry } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';

const usb = '/var/lib/usb';
const large = `/var/lib/wherry/local-path/pvc-0${randomUUID().slice(1)}`;
const small = `/var/lib/wherry/local-path/pvc-f${randomUUID().slice(1)}`;
let hosts: Hosts;
let host: Host;

/** Runs commands as root without a kubeconfig, and returns both outputs. */
function sh(script: string): Promise<string> {
  const env = { W: wherry, KUBECONFIG: '', HOME: '/nonexistent', DISK: `${hosts.folder}/disk` };
  return host.ok(['sh', '-ec', `exec 2>&1; wherry() { "$W" "$@"; }; ${script}`], { env, timeoutMs: 400_000 });
}

beforeAll(async () => {
  hosts = await startHosts(2);
  host = hosts.all[0]!;
  await sh(`wherry init ${host.flags.join(' ')}
    mkdir -p $DISK ${usb} ${large} ${small}; head -c 20M /dev/urandom > ${large}/file; echo kept > ${small}/file
    mount --bind $DISK ${usb}; wherry settings set backup.volumes=true backup.directory=${usb}; wherry backup --scheduled`);
});
afterAll(() => hosts?.[Symbol.asyncDispose]());

test('the commands of a control plane find its kubeconfig', async () => {
  expect(await eventually(() => sh('wherry image list'))).toContain(host.name);
  expect(await sh('wherry etcd rewrite configmaps')).toContain('configmaps');
});

test('without the disk, backups fail and write nothing, also that of a rotation', async () => {
  await eventually(() => sh(`umount ${usb}`));
  for (const command of ['backup --scheduled', 'status', 'doctor', 'certs rotate'])
    expect(await sh(`wherry ${command} || true`)).toContain(`${usb} is gone. Mount its disk`);
  const metrics = `wherry get --raw /api/v1/nodes/${host.name}/proxy/metrics --kubeconfig=/etc/wherry/admin.kubeconfig`;
  expect(await eventually(() => sh(metrics))).toContain('wherry_backup_failed 1');
  expect(await sh(`ls -A ${usb}`)).toBe('');
  expect(await sh(`mount --bind $DISK ${usb}; wherry certs rotate`)).toContain(`${usb}/new-keys-`);
  expect(await sh('wherry backup --scheduled; wherry doctor || true')).toMatch(/^backups +ok/m);
});

test('a new host gets the cluster although one volume does not fit, and awaits the disk', async () => {
  await sh('wherry backup --volumes $DISK/last');
  await host.powerOff();
  host = hosts.all[1]!;
  const printed =
    await sh(`mkdir -p /var/lib/wherry/local-path; mount -t tmpfs -o size=10m small /var/lib/wherry/local-path
    ! wherry restore $DISK/last --container-runtime=${host.runtimeEndpoint}`);
  for (const text of ['The cluster is restored', `${large} was not restored`, `${usb} is gone`])
    expect(printed).toContain(text);
  expect(await sh(`cat ${small}/file`)).toBe('kept\n');
  expect(await sh(`mkdir ${usb}; mount --bind $DISK ${usb}; ! wherry backup --scheduled`)).toContain(
    'everything else is saved',
  );
  await sh(`wherry etcd snapshot status "$(ls ${usb}/wherry-*.backup | tail -n 1)"`);
});

test('backups without keys start in a new directory, and fail when its disk is gone', async () => {
  await sh(`wherry settings set backup.volumes=false backup.keys=false backup.directory=${usb}/store`);
  await eventually(() => sh(`wherry maintain; wherry etcd snapshot status ${usb}/store/*.backup`));
  expect(await sh(`! wherry restore ${usb}/store/*.backup`)).toContain('A snapshot has no keys');
  expect(await sh(`umount ${usb}; ! wherry backup --scheduled`)).toContain('is gone');
  expect(await sh('! wherry status')).toContain(`${usb}/store is gone`);
  expect(await sh(`find ${usb} -type f`)).toBe('');
  expect(await sh(`mount --bind $DISK ${usb}; wherry backup --scheduled; wherry doctor || true`)).toMatch(
    /^backups +ok/m,
  );
});

test('a directory from the API is used only after the owner has set it on the host', async () => {
  const other = `${usb}/other`;
  const contents = () => sh(`find ${other} -printf '%p %s %T@\\n'`);
  await sh(
    `wherry settings unset backup.directory; wherry settings set backup.retention=1; cp -r ${usb}/store ${other}`,
  );
  const before = await contents();
  await sh(`export KUBECONFIG=/etc/wherry/admin.kubeconfig
    wherry get configmap wherry-config -n kube-system -o yaml |
    sed -E 's,^( +)retention: 1,&\\n\\1directory: ${other},' | wherry replace -f -`);
  const printed = await sh('wherry settings apply; wherry maintain; wherry backup --scheduled');
  expect(await contents()).toBe(before);
  await sh(/If you chose that one, run: (.*)/.exec(printed)![1]!);
  expect(await sh('wherry backup --scheduled')).toContain(other);
  expect(await sh(`ls ${other} | wc -l`)).toBe('1\n');
});

test('no error keeps repeating in the journals', () => expectQuietJournals([host]));

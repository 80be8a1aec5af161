// All imports run on the worker. Its power cuts lose the page cache.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import type { Hosts } from '../../harness/hosts/hosts.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';
import { peerImage } from '../../harness/hosts/peers.ts';
import { cutPower, removeHosts, startHostsOnLoopDisks } from '../../harness/hosts/power-cuts.ts';
import { kubectl } from '../../harness/programs.ts';
import { start } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { printed } from './printed.ts';
import { claimSpec, reader, volumeOfK3s } from './readers.ts';

let hosts: Hosts;
let cluster: Cluster;
let plane: Host;
let worker: Host;

beforeAll(async () => {
  hosts = await startHostsOnLoopDisks(2);
  cluster = await makeClusterWithOwnDisks(hosts);
  [plane, worker] = hosts.all as [Host, Host];
  await plane.kubectl(['taint', 'node', plane.name, 'node-role.kubernetes.io/control-plane-']);
  mkdirSync(join(hosts.folder, 'bin'));
  // A copy with this rsync takes hours.
  const slowRsync = '#!/bin/sh\n[ "$1" = --server ] || set -- --bwlimit=1 "$@"\nexec /usr/bin/rsync "$@"\n';
  writeFileSync(join(hosts.folder, 'bin/rsync'), slowRsync, { mode: 0o755 });
  symlinkSync(kubectl, join(hosts.folder, 'bin/kubectl'));
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await removeHosts(hosts);
});

test('a volume of Docker becomes a volume that is listed, backed up, moved and deleted', async () => {
  await sh(`docker run -d --name old --network none -v db:/data --entrypoint sleep ${peerImage} 9999`);
  const source = await fill((await sh('docker volume inspect -f {{.Mountpoint}} db')).trim());
  const command = ['volume', 'import', source, 'data-db-0'];
  expect(await worker.wherryFails([...command, `--home=${worker.home}`])).toContain('needs the --kubeconfig');
  expect(await worker.wherryFails(asAdmin(command))).toMatch(/in use by the container of the process \d+ \(sleep\)/);
  await sh('docker rm -f old');
  await worker.wherryOk(asAdmin(command));
  expect(await plane.wherryOk(['volume', 'list'])).toMatch(/data-db-0 +Reserved +host2/);

  await apply(reader('db'));
  await expectData('db', source);
  expect(await plane.kubectl(['get', 'pv'])).toMatch(/8Gi +RWO +Delete +Bound +default\/data-db-0/);
  expect(await worker.wherryOk(asAdmin(command))).toContain('is already imported');
  expect((await backUp(worker)).stdout).toContain('(claim default/data-db-0)');
  await plane.wherryOk(['volume', 'move', 'data-db-0', `--to=${plane.name}`]);
  await expectData('db', source);
  await plane.kubectl(['delete', 'statefulset/db', 'pvc/data-db-0']);
  await eventually(async () => expect(await plane.ok(['ls', '/var/lib/volumes'])).toBe(''));
});

test('a volume that was brought from k3s is named as unsaved, until the printed commands replace it', async () => {
  const source = await fill('/var/lib/rancher/k3s/storage/pvc-1_default_data-photos-0');
  await apply(volumeOfK3s('pvc-1', source, worker.name));
  const spec = { ...claimSpec, volumeName: 'pvc-1' };
  await apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data-photos-0' }, spec });
  await apply(reader('photos'));
  await expectData('photos', source);
  expect((await plane.wherry(['volume', 'list'])).stderr).toMatch(/does not back up .*\n +default\/data-photos-0\n/);
  for (const host of hosts.all) expect((await backUp(host)).stderr).toContain(`does not back up ${source} (claim`);

  const exported = JSON.parse(await plane.kubectl(['get', 'pvc/data-photos-0', '-o=json']));
  const command = asAdmin(['volume', 'import', source, 'data-photos-0']);
  const refusal = await worker.wherryFails(command);
  await plane.kubectl(['delete', 'statefulset/photos']);
  await paste(refusal);
  await worker.wherryOk(command);
  // The exported claim still names its old volume.
  await apply(exported);
  await plane.kubectl(['wait', 'pvc/data-photos-0', '--for=jsonpath={.status.phase}=Lost']);
  const { stdout } = await plane.wherry(['why', 'pvc/data-photos-0']);
  expect(stdout).toContain('does not get its imported data');
  await paste(stdout);
  await apply(reader('photos'));
  await expectData('photos', source);
  expect(await backUp(worker)).toMatchObject({ stdout: expect.stringContaining('data-photos-0'), stderr: '' });
});

test('the empty volume of a claim is filled when its pod has stopped, and no pod starts meanwhile', async () => {
  const source = await fill('/var/lib/early');
  await plane.kubectl(['cordon', plane.name]);
  await apply(reader('early'));
  await cluster.readyPod('default', 'early-0');
  await plane.kubectl(['uncordon', plane.name]);
  const command = asAdmin(['volume', 'import', source, 'data-early-0']);
  expect(await worker.wherryFails(command)).toContain('in use by the pod early-0');
  await plane.kubectl(['delete', 'statefulset/early', '--cascade=foreground']);
  await interrupt(command, () => kill(command, 'KILL'));
  await apply(reader('early'));
  await expectWaiting('early');
  expect(await plane.wherryFails(['volume', 'move', 'data-early-0', `--to=${plane.name}`])).toContain('not finished');
  const { stderr } = await plane.wherry(['volume', 'list']);
  await worker.wherryOk(asAdmin(printed(stderr, /wherry volume import \/.*/)));
  await expectData('early', source);
});

test('an import that is stopped with Ctrl-C prints how to cancel it', async () => {
  const command = asAdmin(['volume', 'import', await fill('/var/lib/mistake'), 'mistake', '-n', 'absent']);
  const output = await interrupt(command, () => kill(command, 'INT'));
  expect(await plane.wherryFails(['volume', 'prune', 'mistake', '-n', 'absent', '--force'])).toContain(
    'being imported',
  );
  await worker.wherryOk(printed(output, /wherry volume import --cancel .*/));
  await eventually(async () => expect(await plane.wherryOk(['volume', 'list', '-A'])).not.toContain('mistake'));
});

test('no pod starts on half a copy after a kill and a power cut, and a second run ends the import', async () => {
  const source = await fill('/var/lib/cut');
  const before = await describeFiles(source);
  const command = asAdmin(['volume', 'import', source, 'data-cut-0']);
  await interrupt(command, () => kill(command, 'KILL'));
  await apply(reader('cut'));
  await expectWaiting('cut');
  // Helm and Flux can uninstall a release that does not become ready.
  await plane.kubectl(['delete', 'statefulset/cut', 'pvc/data-cut-0']);
  await apply(reader('cut'));
  await interrupt(command, () => cutPower([worker], 'empty files'));
  await worker.wherryOk(asAdmin(printed(await expectWaiting('cut'), /wherry volume import .*/)));
  await expectData('cut', source);
  expect(await describeFiles(source)).toBe(before);
});

test('a finished import survives a power cut', async () => {
  const source = await fill('/var/lib/late');
  await worker.wherryOk(asAdmin(['volume', 'import', source, 'data-late-0']));
  await cutPower([worker], 'missing files');
  expect((await backUp(worker, '--skip-hooks')).stdout).toContain('(claim default/data-late-0)');
  await apply(reader('late'));
  await expectData('late', source);
});

function asAdmin(args: string[]): string[] {
  return [...args, `--home=${worker.home}`, `--kubeconfig=${plane.adminKubeconfig}`];
}

function sh(script: string): Promise<string> {
  return worker.ok(['sh', '-ec', script]);
}

async function fill(folder: string): Promise<string> {
  await sh(`mkdir -p ${folder}; cd ${folder}; head -c 20M /dev/urandom > random; sync --file-system .`);
  return folder;
}

function describeFiles(folder: string): Promise<string> {
  return sh(`cd ${folder}; find . -printf '%p %m %U %T@ %C@\\n'; sha256sum random`);
}

function apply(object: object): Promise<string> {
  return plane.kubectl(['create', '-f', '-'], { input: JSON.stringify(object) });
}

function backUp(host: Host, ...flags: string[]) {
  return host.wherry(['backup', '--volumes', '/var/lib/saved.backup', ...flags]);
}

function withTestPrograms() {
  return { env: { PATH: `${hosts.folder}/bin:${process.env['PATH']}` } };
}

/** Runs the kubectl commands of a message. */
async function paste(message: string): Promise<void> {
  const script = message.match(/kubectl .*/g)!.join('\n');
  await plane.ok(['sh', '-ec', `cd; ${script}`], withTestPrograms());
}

/** Starts an import, ends it during the copy, and returns its messages. */
async function interrupt(command: string[], end: () => Promise<unknown>): Promise<string> {
  const [program, ...words] = [...worker.enter, worker.installation.wherry, ...command];
  const { exited, output } = start(program!, words, { ...worker.environment, ...withTestPrograms().env });
  const isCopying = 'pgrep -x rsync; ls /var/lib/volumes/*.incoming/data/random';
  await eventually(() => sh(isCopying));
  await end();
  expect(await exited).not.toBe(0);
  await eventually(() => sh('! pgrep -x rsync'));
  return output();
}

/** A second command is refused, and names the process of the first. */
async function kill(command: string[], signal: string): Promise<void> {
  const [, pid] = /the process (\d+) is importing/.exec(await worker.wherryFails(command))!;
  await sh(`kill -s ${signal} ${pid}`);
}

/** Returns the explanation of `wherry why`. */
async function expectWaiting(name: string): Promise<string> {
  const conditions = () => plane.kubectl(['get', `pod/${name}-0`, '-o=jsonpath={.status.conditions}']);
  await eventually(async () => expect(await conditions()).toContain('waits for an imported volume'));
  const { stdout } = await plane.wherry(['why', `statefulset/${name}`]);
  expect(stdout).toContain('the import of its data is not finished');
  return stdout;
}

async function expectData(name: string, source: string): Promise<void> {
  await cluster.readyPod('default', `${name}-0`);
  const checksum = await sh(`sha256sum < ${source}/random | cut -c -64`);
  await eventually(async () => expect(await plane.kubectl(['logs', `${name}-0`])).toBe(checksum));
}

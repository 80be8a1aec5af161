// A move checks and prepares all that it can before it stops a pod.
import { cronJobs, deployments } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Daemon } from '../../harness/daemon.ts';
import type { Cluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { startHosts } from '../../harness/hosts/hosts.ts';
import { makeClusterWithOwnDisks } from '../../harness/hosts/own-disks.ts';
import { checkoutRoot } from '../../harness/programs.ts';
import { ok } from '../../harness/run.ts';
import { eventually } from '../../harness/wait.ts';
import { runUntil } from './gate.ts';
import { printed } from './printed.ts';
import { Writer } from '../../harness/hosts/writer.ts';

let cluster: Cluster;
let plane: Host;
let worker: Host;

const kubectl = (line: string) => plane.kubectl(line.split(' '));
const why = (what: string) => plane.wherryFails(['why', what]);

beforeAll(async () => {
  const hosts = await startHosts(2);
  [plane, worker] = hosts.all as [Host, Host];
  // The kubelet of the worker and its volumes share one small disk.
  const smallDisk = 'mkdir -p $0 $1; mount -t tmpfs -o size=1500m tmpfs $0; mkdir $0/data; mount --bind $0/data $1';
  await worker.ok(['sh', '-ec', smallDisk, `${worker.home}/state`, '/var/lib/volumes']);
  cluster = await makeClusterWithOwnDisks(hosts);
  await plane.tryKubectl(['taint', 'node', 'host1', 'node-role.kubernetes.io/control-plane-']);
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await cluster?.hosts[Symbol.asyncDispose]();
});

/** Starts a registry with a login, which only this host reaches. */
async function startRegistry(host: Host): Promise<Daemon> {
  const program = [
    process.execPath,
    `${checkoutRoot}test/harness/node/registry.ts`,
    '/tmp/true.tar',
    '5000',
    'ann:secret',
  ];
  const registry = new Daemon(`${host.folder}/registry.log`, [...host.virtual.enter, ...program]).start();
  await eventually(() => host.ok(['curl', '-sI', 'http://127.0.0.1:5000/v2/']));
  return registry;
}

test('the target pulls the images while the pod runs, and needs no registry afterwards', async () => {
  await ok('sh', ['-c', `tar -chPf /tmp/true.tar --transform='s,^/,,' /bin/true $(ldd /bin/true | grep -o '/[^ ]*')`]);
  await startRegistry(worker);
  await kubectl(
    'create secret docker-registry login --docker-server=127.0.0.1:5000 --docker-username=ann --docker-password=secret',
  );
  const initContainers = [{ name: 'first', image: '127.0.0.1:5000/dns:1', command: ['true'] }];
  const dns = await new Writer(cluster, 'dns').start(worker, { initContainers, imagePullSecrets: [{ name: 'login' }] });
  const pod = await dns.pod();
  expect(await plane.wherryFails(dns.moveTo(plane))).toContain('host1: cannot pull 127.0.0.1:5000/dns:1');
  expect((await dns.pod()).metadata.uid).toBe(pod.metadata.uid);
  const registry = await startRegistry(plane);
  const run = await runUntil(cluster.client, 'eviction', dns.moveTo(plane));
  await registry.kill();
  expect((await plane.run(['curl', '-sI', 'http://127.0.0.1:5000/v2/'])).code).not.toBe(0);
  run.open();
  expect(await run.exited, run.output()).toBe(0);
  await dns.expectMoved(worker, plane);
});

test('a pod keeps running while its successor would lack a ConfigMap, a key or a host path', async () => {
  const sensor = await new Writer(cluster, 'sensor').start(worker);
  await kubectl('create configmap settings --from-literal=port=1');
  await worker.ok(['touch', '/var/lib/stick']);
  const env = [{ name: 'PORT', valueFrom: { configMapKeyRef: { name: 'settings', key: 'port' } } }];
  const spec = {
    containers: [{ name: 'sensor', env, volumeMounts: [{ name: 'stick', mountPath: '/stick' }] }],
    volumes: [{ name: 'stick', hostPath: { path: '/var/lib/stick', type: 'File' } }],
  };
  await kubectl(`patch deployment sensor -p ${JSON.stringify({ spec: { template: { spec } } })}`);
  await kubectl('rollout status deployment sensor');
  const pod = await sensor.pod();
  expect(await plane.wherryFails(sensor.moveTo(plane))).toContain('/var/lib/stick is not a file');
  await kubectl('patch configmap settings -p {"data":null}');
  expect(await plane.wherryFails(sensor.moveTo(plane))).toContain('its ConfigMap settings no longer has the key port');
  await kubectl('delete configmap settings');
  expect(await plane.wherryFails(sensor.moveTo(plane))).toContain('its ConfigMap settings no longer exists');
  expect((await sensor.pod()).metadata.uid).toBe(pod.metadata.uid);

  const run = await runUntil(cluster.client, 'policy', [...sensor.moveTo(plane), '--skip-pod-checks']);
  run.open();
  await eventually(async () => expect((await sensor.object()).spec.persistentVolumeReclaimPolicy).toBe('Delete'));
  run.child.kill('SIGINT');
  await run.exited;
  expect(run.output()).toContain('the move to host1 is complete, but its pods are not ready yet');
  await kubectl('delete deployment sensor');
});

test('the claims of a CronJob stay together, and why repairs those that are apart', async () => {
  const namespace = 'default';
  const app = await new Writer(cluster, 'app').start(worker, {}, ['dumps']);
  const { template } = (await cluster.client.resource(deployments).get('app', { namespace })).spec;
  await cluster.client.resource(cronJobs).create({
    metadata: { name: 'nightly', namespace },
    spec: {
      schedule: '0 3 29 2 *',
      jobTemplate: { spec: { template: { ...template, spec: { ...template.spec!, restartPolicy: 'Never' } } } },
    },
  });
  await kubectl('delete deployment app --cascade=foreground');
  expect(await plane.wherryFails(app.moveTo(plane))).toMatch(/CronJob nightly.*name them all: app dumps/);
  await plane.wherryOk([...app.moveTo(plane), '--skip-pod-checks']);
  await plane.wherryOk(printed(await why('cronjob/nightly'), /wherry volume move .*/));
  await plane.wherryOk(['why', 'cronjob/nightly']);
  await kubectl('create job now --from=cronjob/nightly');
  await app.pod();
});

test('a volume leaves a full disk, and a prune makes room there', async () => {
  const big = await new Writer(cluster, 'big').start(worker);
  // The loop also takes the space that an evicted pod frees.
  const fill = 'while :; do cat /dev/zero >> /var/lib/volumes/filler; sleep 0.2; done 2> /dev/null';
  await worker.ok(['systemd-run', '--unit=fill', 'sh', '-c', fill]);
  await kubectl('wait --for=condition=DiskPressure node/host2 --timeout=2m');
  const move = await eventually(async () => printed(await why('deployment/big'), /wherry volume move .*/), 300_000);
  const { code, stderr } = await plane.wherry(move);
  expect(code, stderr).toBe(0);
  await kubectl('delete pods --field-selector=status.phase=Failed');
  await big.expectOn(plane);
  await plane.wherryOk(printed(stderr, /wherry volume prune .*/));
  expect(await big.folders(worker)).toEqual([]);
});

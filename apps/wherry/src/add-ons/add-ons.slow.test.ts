import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import {
  configMaps,
  customResourceDefinitions,
  type Deployment,
  deployments,
  ingresses,
  mutatingWebhookConfigurations,
  pods,
  type Service,
  serviceAccounts,
  services,
  storageClasses,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { Progress } from '../host/progress.ts';
import { type CommandResult, runCommand } from '../testing/run-command.ts';
import { addOns } from './add-on-list.ts';
import { readAddOnRecords, recordAppliedAddOn, recordAddOnChoice } from './add-on-record.ts';
import { type AddOnResult, keepAddOnsCurrent } from './keep-add-ons-current.ts';
import { sortForCreation, renderManifest, readManifest, addOnResourceOf } from './manifest.ts';
import { updateAddOn } from './update-add-on.ts';

const released = ['dns', 'storage'];
const inSystem = { namespace: 'kube-system' };

const silent = new Progress(new PassThrough().resume() as unknown as NodeJS.WriteStream);

let cluster: Cluster;
let folder: string;
let kubeconfig: string;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false, controllers: false });
  folder = await mkdtemp(join(tmpdir(), 'wherry-add-ons-'));
  kubeconfig = await cluster.writeKubeconfig(join(folder, 'config'));
});
afterEach(async () => {
  await cluster.stop();
  await rm(folder, { recursive: true });
});

const update = (options: { imageOf?: (app: string) => Promise<string> } = {}): Promise<AddOnResult[]> =>
  keepAddOnsCurrent(cluster.client, { names: released, progress: silent, ...options });
const dnsServer = (): Promise<Deployment> => cluster.client.resource(deployments).get('cluster-dns', inSystem);
const storageClass = () => cluster.client.resource(storageClasses).get('local-path');

/** Creates the objects of an add-on like the released version, which used client-side apply. */
async function applyClientSide(name: string): Promise<void> {
  const addOn = addOns.find((one) => one.name === name)!;
  for (const object of sortForCreation(readManifest(addOn))) {
    const annotations = {
      ...object.metadata.annotations,
      'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(object),
    };
    const created: KubeObject = { ...object, metadata: { ...object.metadata, annotations } };
    await cluster.client
      .resource(addOnResourceOf(object))
      .create(created, { fieldManager: 'kubectl-client-side-apply' });
  }
}

test('the default add-ons are applied, and a second update writes nothing', async () => {
  expect(await update()).toEqual(released.map((name) => ({ name, state: 'updated', messages: [] })));
  const [dns, storage] = [await dnsServer(), await storageClass()];
  expect(dns.metadata.labels).toMatchObject({ 'k8s-app': 'kube-dns', 'wherry.io/add-on': 'dns' });
  await update();
  expect([await dnsServer(), await storageClass()]).toEqual([dns, storage]);
});

test('a disabled add-on leaves its definitions and their objects, and can be enabled again', async () => {
  const setEnabled = async (enabled: boolean): Promise<AddOnResult[]> => {
    await recordAddOnChoice(cluster.client, 'vertical-autoscaler', enabled);
    return keepAddOnsCurrent(cluster.client, { names: ['vertical-autoscaler'], progress: silent });
  };
  const find = (path: string) => cluster.client.request({ method: 'GET', path: `/apis/${path}` });
  await setEnabled(true);
  const spec = { targetRef: { kind: 'Deployment', name: 'web' } };
  const body = { apiVersion: 'autoscaling.k8s.io/v1', kind: 'VerticalPodAutoscaler', metadata: { name: 'web' }, spec };
  const path = 'autoscaling.k8s.io/v1/namespaces/default/verticalpodautoscalers';
  await cluster.client.request({ method: 'POST', path: `/apis/${path}`, body });
  expect(await setEnabled(false)).toMatchObject([{ state: 'disabled', messages: [] }]);
  expect(await find('admissionregistration.k8s.io/v1/mutatingwebhookconfigurations')).toMatchObject({ items: [] });
  const definitions = await cluster.client.resource(customResourceDefinitions).list();
  expect(definitions.items.map(({ metadata }) => metadata.deletionTimestamp)).toEqual([undefined, undefined]);
  expect(await setEnabled(true)).toMatchObject([{ state: 'updated', messages: [] }]);
  expect(await find(`${path}/web`)).toMatchObject({ spec });
});

test('an update keeps the secret path of the vertical autoscaler, and does not report it', async () => {
  await recordAddOnChoice(cluster.client, 'vertical-autoscaler', true);
  const apply = () => keepAddOnsCurrent(cluster.client, { names: ['vertical-autoscaler'], progress: silent });
  await apply();
  const configurations = cluster.client.resource(mutatingWebhookConfigurations);
  const webhook = { name: 'vpa.k8s.io', clientConfig: { service: { path: '/mutate/secret' } } };
  const options = { type: 'strategic', fieldManager: 'vertical-pod-autoscaler' } as const;
  await configurations.patch('vpa-webhook-config', { webhooks: [webhook] }, options);
  expect(await apply()).toMatchObject([{ state: 'updated', messages: [] }]);
  expect((await configurations.get('vpa-webhook-config')).webhooks?.[0]).toMatchObject(webhook);
});

test('a field that a user changed or removed is reported and kept', async () => {
  await update();
  const scale = { spec: { replicas: 3 } };
  const client = cluster.client.resource(deployments);
  await client.patch('cluster-dns', scale, {
    type: 'merge',
    subresource: 'scale',
    fieldManager: 'kubectl',
    ...inSystem,
  });
  const annotations = { 'storageclass.kubernetes.io/is-default-class': null };
  const classes = cluster.client.resource(storageClasses);
  await classes.patch('local-path', { metadata: { annotations } }, { type: 'merge', fieldManager: 'kubectl-annotate' });
  for (const image of ['wherry/cluster-dns:new', 'wherry/cluster-dns:newer']) {
    const [dns, storage] = await update({ imageOf: () => Promise.resolve(image) });
    expect(dns?.messages).toEqual([
      'Deployment kube-system/cluster-dns: kept .spec.replicas as it is, because it was changed by "kubectl"',
    ]);
    expect(storage?.messages).toEqual([
      'StorageClass local-path: kept .metadata.annotations.storageclass.kubernetes.io/is-default-class as it is, because it was removed',
    ]);
    const { spec } = await dnsServer();
    expect([spec?.replicas, spec?.template.spec?.containers[0]?.image]).toEqual([3, image]);
    expect((await storageClass()).metadata.annotations).toBeUndefined();
  }
});

test('the objects of the released version are taken over without a conflict and without a new pod', async () => {
  await applyClientSide('dns');
  await applyClientSide('storage');
  const before = await dnsServer();
  expect((await update()).flatMap(({ messages }) => messages)).toEqual([]);
  const after = await dnsServer();
  expect(after.spec).toEqual(before.spec);
  expect(after.metadata.generation).toBe(before.metadata.generation);
  expect(after.metadata.managedFields?.map(({ manager, operation }) => [manager, operation])).toEqual([
    ['wherry-addons', 'Apply'],
  ]);
  expect(after.metadata.annotations).toEqual({ 'wherry.io/redundant': 'true' });
});

test('an object that belongs to other software is not changed', async () => {
  await recordAddOnChoice(cluster.client, 'dns', false);
  await update();
  const spec = { clusterIP: '10.96.0.10', ports: [{ port: 53 }], selector: { app: 'coredns' } };
  await cluster.client.resource(services).create({ metadata: { name: 'kube-dns', ...inSystem }, spec });
  await recordAddOnChoice(cluster.client, 'dns', true);
  const [dns, storage] = await update();
  expect(dns).toEqual({
    name: 'dns',
    state: 'failed',
    messages: ['Service kube-system/kube-dns already exists and does not belong to the add-on'],
  });
  expect(storage?.state).toBe('updated');
  await expect(dnsServer()).rejects.toThrow('not found');
});

test('a disabled add-on is removed, and stays disabled', async () => {
  await update();
  await recordAddOnChoice(cluster.client, 'dns', false);
  for (let run = 0; run < 2; run++) {
    expect((await update())[0]).toEqual({ name: 'dns', state: 'disabled', messages: [] });
    await expect(dnsServer()).rejects.toThrow('not found');
    const accounts = await cluster.client.resource(serviceAccounts).list(inSystem);
    expect(accounts.items.map(({ metadata }) => metadata.name)).not.toContain('cluster-dns');
  }
  expect((await readAddOnRecords(cluster.client))('dns')).toMatchObject({ enabled: false, applied: { objects: [] } });
  expect((await storageClass()).provisioner).toBe('wherry.io/local-path');
});

test('what a newer manifest no longer has is removed, but only if it belongs to the add-on', async () => {
  const addOn = addOns.find(({ name }) => name === 'storage')!;
  const configMap = (name: string, data: Record<string, string>) => {
    return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'kube-system' }, data };
  };
  const record = { enabled: undefined, applied: undefined };
  const applyWith = async (...more: KubeObject[]) => {
    const manifest = renderManifest(addOn, [...readManifest(addOn), ...more], {});
    const { objects } = await updateAddOn(cluster.client, manifest, { addOn, record, force: false });
    await recordAppliedAddOn(cluster.client, 'storage', { values: {}, objects });
  };
  await applyWith(configMap('dropped', { a: 'x' }), configMap('replaced', { a: 'x' }));
  const maps = cluster.client.resource(configMaps);
  await maps.delete('replaced', inSystem);
  await maps.create(configMap('replaced', { a: 'of a user' }));
  const [, storage] = await update();
  expect(storage?.messages).toEqual([
    'ConfigMap kube-system/replaced is kept, because it does not belong to the add-on',
  ]);
  await expect(maps.get('dropped', inSystem)).rejects.toThrow('not found');
  expect((await maps.get('replaced', inSystem)).data).toEqual({ a: 'of a user' });
  expect((await update())[1]?.messages).toEqual([]);
});

test('an object that is still being deleted is created again when it is gone', async () => {
  await update();
  const classes = cluster.client.resource(storageClasses);
  const { metadata } = await classes.patch(
    'local-path',
    { metadata: { finalizers: ['example.com/slow'] } },
    { type: 'merge' },
  );
  await classes.delete('local-path');
  await cluster.client.resource(deployments).delete('cluster-dns', inSystem);
  const updated = update();
  // The DNS server is created again, so the update has found the StorageClass.
  await cluster.waitFor(deployments, { name: 'cluster-dns', ...inSystem }, (found) => found !== undefined);
  await classes.patch('local-path', { metadata: { finalizers: null } }, { type: 'merge' });
  expect((await updated).map(({ state }) => state)).toEqual(['updated', 'updated']);
  const created = await storageClass();
  expect(created.metadata.uid).not.toBe(metadata.uid);
  expect(created.metadata.deletionTimestamp).toBeUndefined();
});

const wherry = (...argv: string[]): Promise<CommandResult> =>
  runCommand(argv, { folder, env: { KUBECONFIG: kubeconfig } });

test('the command lists, disables and enables add-ons', async () => {
  await update();
  const rows = async (): Promise<string[][]> =>
    (await wherry('addon', 'list')).out
      .trimEnd()
      .split('\n')
      .map((line) => line.split(/ {3,}/));
  const statusOf = async (name: string) => (await rows()).find(([first]) => first === name)?.at(-1);
  expect((await rows())[0]).toEqual(['NAME', 'DESCRIPTION', 'STATUS']);
  expect(await Promise.all(['dns', 'storage', 'ingress'].map(statusOf))).toEqual([
    '0/1 pods ready',
    'ready',
    'disabled',
  ]);
  expect(await wherry('addon', 'disable', 'dns')).toEqual({ code: 0, out: 'add-on dns disabled\n', err: '' });
  await update();
  expect(await statusOf('dns')).toBe('disabled');
  expect(await wherry('addon', 'enable', 'dns', '--timeout=0')).toEqual({
    code: 0,
    out: 'add-on dns enabled\n',
    err: '',
  });
  expect((await dnsServer()).spec.replicas).toBe(1);
});

const finalizer = 'service.kubernetes.io/load-balancer-cleanup';

/** Creates a Service with a load balancer, as its controller leaves it. */
async function createBalanced(
  name: string,
  annotations: Record<string, string>,
  spec: Partial<Service['spec']> = {},
  fieldManager = 'cloud-controller-manager',
) {
  const resource = cluster.client.resource(services);
  await resource.create({
    metadata: { name, namespace: 'default', finalizers: ['example.com/other', finalizer], annotations },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec },
  });
  const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
  await resource.patch(name, { status }, { type: 'merge', subresource: 'status', namespace: 'default', fieldManager });
}

test('without the add-on "load-balancer", Services lose their addresses and can be deleted', async () => {
  await keepAddOnsCurrent(cluster.client, { names: ['load-balancer'], progress: silent });
  await createBalanced('web', { 'wherry.io/load-balancer-addresses': 'nodes', mine: 'yes' });
  await createBalanced('unfinished', {});
  await createBalanced('contested', { 'wherry.io/load-balancer-addresses': 'nodes' }, {}, 'metallb');
  await createBalanced('foreign', {}, { loadBalancerClass: 'example.com/balancer' });
  const get = (name: string) => cluster.client.resource(services).get(name, { namespace: 'default' });
  const foreign = await get('foreign');
  expect(await wherry('addon', 'disable', 'load-balancer')).toEqual({
    code: 0,
    out: 'add-on load-balancer disabled\n',
    err: `Warning: Service default/unfinished has lost its address 192.0.2.1
Warning: Service default/web has lost its address 192.0.2.1
`,
  });
  const { metadata, status } = await get('web');
  expect([metadata.finalizers, metadata.annotations]).toEqual([['example.com/other'], { mine: 'yes' }]);
  expect(status?.loadBalancer?.ingress).toBeUndefined();
  expect((await get('unfinished')).metadata.finalizers).toEqual(['example.com/other']);
  expect(await get('foreign')).toEqual(foreign);
  expect(await get('contested')).toMatchObject({
    metadata: { finalizers: ['example.com/other'] },
    status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } },
  });
  // From now on, Services without a class may belong to another cloud-controller-manager.
  await createBalanced('later', {});
  await keepAddOnsCurrent(cluster.client, { names: ['load-balancer'], progress: silent });
  expect((await get('later')).metadata.finalizers).toContain(finalizer);
});

test('without the add-on "ingress", Ingresses lose their addresses', async () => {
  await wherry('addon', 'enable', 'ingress', '--timeout=0');
  const resource = cluster.client.resource(ingresses);
  const inDefault = { namespace: 'default' };
  const statusOf = async (name: string) => (await resource.get(name, inDefault)).status?.loadBalancer;
  for (const [name, ingressClassName] of Object.entries({ web: 'traefik', other: 'nginx' })) {
    const defaultBackend = { service: { name, port: { number: 80 } } };
    await resource.create({ metadata: { name, ...inDefault }, spec: { ingressClassName, defaultBackend } });
    const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
    await resource.patch(name, { status }, { type: 'merge', subresource: 'status', ...inDefault });
  }
  expect((await wherry('addon', 'disable', 'ingress')).err).toBe(
    'Warning: Ingress default/web has lost its address 192.0.2.1\n',
  );
  expect([await statusOf('web'), await statusOf('other')]).toEqual([{}, { ingress: [{ ip: '192.0.2.1' }] }]);
});

test('the Service of an earlier ingress controller asks for both IP families, and keeps its address', async () => {
  const addOn = addOns.find(({ name }) => name === 'ingress')!;
  const earlier = renderManifest(addOn, readManifest(addOn), {});
  for (const { kind, spec } of earlier as Service[]) if (kind === 'Service') delete spec.ipFamilyPolicy;
  const record = { enabled: true, applied: undefined };
  const { objects } = await updateAddOn(cluster.client, earlier, { addOn, record, force: false });
  await recordAppliedAddOn(cluster.client, 'ingress', { values: {}, objects });
  const read = async () => (await cluster.client.resource(services).get('traefik', inSystem)).spec;
  const before = await read();
  expect(await wherry('addon', 'enable', 'ingress', '--timeout=0')).toMatchObject({ code: 0, err: '' });
  expect(await read()).toEqual({ ...before, ipFamilyPolicy: 'PreferDualStack' });
});

test('an add-on that does not become ready is reported with the reason of its pod', async () => {
  await update();
  const { spec } = await dnsServer();
  const metadata = { name: 'cluster-dns-1', ...inSystem, labels: spec.template.metadata?.labels };
  const pod = {
    metadata,
    spec: { ...spec.template.spec!, serviceAccountName: undefined, priorityClassName: undefined },
  };
  await cluster.client.resource(pods).create(pod);
  const waiting = { reason: 'ErrImageNeverPull', message: 'Container image "wherry/cluster-dns:1" is not present' };
  const containerStatuses = [
    { name: 'cluster-dns', state: { waiting }, ready: false, restartCount: 0, image: '', imageID: '' },
  ];
  await cluster.client
    .resource(pods)
    .patch('cluster-dns-1', { status: { containerStatuses } }, { type: 'merge', subresource: 'status', ...inSystem });
  const reason = `pod kube-system/cluster-dns-1: ErrImageNeverPull: ${waiting.message}`;
  expect(await wherry('addon', 'enable', 'dns', '--timeout=1s')).toEqual({
    code: 1,
    out: '',
    err: `error: add-on dns is enabled, but not ready: ${reason}\n`,
  });
  const listed = JSON.parse((await wherry('addon', 'list', '--output=json')).out) as object[];
  expect(listed[0]).toMatchObject({ name: 'dns', enabled: true, status: `0/1 pods ready; ${reason}` });
});

test('--force-conflicts gives the add-on back what others have changed', async () => {
  await update();
  const scale = { spec: { replicas: 3 } };
  await cluster.client
    .resource(deployments)
    .patch('cluster-dns', scale, { type: 'merge', fieldManager: 'me', ...inSystem });
  const kept = await wherry('addon', 'enable', 'dns', '--timeout=0');
  expect(kept.err).toContain('kept .spec.replicas as it is, because it was changed by "me"');
  expect(await wherry('addon', 'enable', 'dns', '--timeout=0', '--force-conflicts')).toMatchObject({
    code: 0,
    err: '',
  });
  expect((await dnsServer()).spec.replicas).toBe(1);
});

test('an unknown add-on is rejected with a list of the known ones', async () => {
  for (const argv of [['enable'], ['disable', 'dns', 'storage'], ['enable', 'nonsense'], ['list', '-o', 'xml']]) {
    const { code, out, err } = await wherry('addon', ...argv);
    expect([code, out], argv.join(' ')).toEqual([1, '']);
    expect(err).toMatch(/the add-ons are: dns, storage, .*ingress|allowed formats are: text, json/);
  }
  expect((await readAddOnRecords(cluster.client))('dns').enabled).toBeUndefined();
});

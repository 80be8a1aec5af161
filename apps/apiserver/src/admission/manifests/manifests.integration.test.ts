import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps } from '@wherry/api';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { warningsOf } from '../../testing/fields/check-table.ts';
import { configMap } from '../../testing/objects.ts';
import { patching, WebhookServer } from '../../testing/webhook-server.ts';
import { openAdmissionManifests } from './open-manifests.ts';

const apiVersion = 'admissionregistration.k8s.io/v1';
const configVersion = 'apiserver.config.k8s.io/v1';
const name = 'a.static.k8s.io';
const rules = [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE'], resources: ['*'] }];
const validating = 'ValidatingAdmissionPolicy';
const plugins = [validating, 'MutatingAdmissionPolicy', 'ValidatingAdmissionWebhook', 'MutatingAdmissionWebhook'];
const log = createLogger('manifests-test');

let folder: string;
let path: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wherry-admission-'));
  path = join(folder, 'admission.yaml');
  for (const plugin of plugins) mkdirSync(join(folder, plugin));
  configure(...plugins.map((plugin) => entry(plugin)));
  return () => rmSync(folder, { recursive: true });
});

function entry(plugin: string, more = {}) {
  const kind = plugin.endsWith('Webhook') ? 'WebhookAdmissionConfiguration' : `${plugin}Configuration`;
  const configuration = { apiVersion: configVersion, kind, staticManifestsDir: join(folder, plugin), ...more };
  return { name: plugin, configuration };
}

function configure(...entries: object[]): void {
  writeFileSync(path, stringify({ apiVersion: configVersion, kind: 'AdmissionConfiguration', plugins: entries }));
}

function write(plugin: string, ...documents: (object | string)[]): void {
  const texts = documents.map((each) => (typeof each === 'string' ? each : stringify(each)));
  writeFileSync(join(folder, 'next'), texts.join('---\n'));
  renameSync(join(folder, 'next'), join(folder, plugin, 'a.yaml'));
}

const manifest = (kind: string, content: object) => ({ apiVersion, kind, metadata: { name }, ...content });
const named = (other: string, object: object) => ({ ...object, metadata: { name: other } });
const policy = (expression: string, more = {}) =>
  manifest(validating, {
    spec: { matchConstraints: { resourceRules: rules }, validations: [{ expression }], ...more },
  });
const denying = (denied: string) => policy(`object.metadata.name != '${denied}'`);
const binding = (more = {}) =>
  manifest(`${validating}Binding`, { spec: { policyName: name, validationActions: ['Deny'], ...more } });
const webhooks = (type: string, clientConfig: object) =>
  manifest(`${type}WebhookConfiguration`, {
    webhooks: [{ name: 'a.example.com', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
  });
const open = (more = {}) => openAdmissionManifests({ path, ...more }, { log, metrics: new Registry() });

async function start() {
  const metrics = new Registry();
  const cluster = await startTestApiserver({ admissionConfig: { path, reloadMs: 10 }, metrics });
  onTestFinished(() => cluster.close());
  return {
    cluster,
    create: (map: string) => cluster.client.resource(configMaps).create(configMap(map), { dryRun: true }),
    post: (plural: string, body: object) =>
      cluster.client.request({ method: 'POST', path: `/apis/${apiVersion}/${plural}`, body }),
    reloaded: (status: string, plugin: string) =>
      eventually(async () => {
        const series = `apiserver_manifest_admission_config_controller_automatic_reloads_total{status="${status}",plugin="${plugin}"}`;
        expect(await metrics.metrics()).toContain(series);
      }),
  };
}

test('a policy from a file applies to the first request, before stored policies, and also to them', async () => {
  write(validating, denying('bad'), binding());
  const { create, post } = await start();
  await expect(create('bad')).rejects.toThrow(`'${name}' denied request`);
  await create('good');
  await expect(post('validatingadmissionpolicies', named('bad', policy('true')))).rejects.toThrow(name);
  await post('validatingadmissionpolicies', named('a', policy('false')));
  await post('validatingadmissionpolicybindings', named('a', binding({ policyName: 'a' })));
  await expect(create('bad')).rejects.toThrow(`'${name}' denied request`);
  await expect(create('good')).rejects.toThrow("'a' denied request");
});

test('changed manifests are reloaded, and invalid ones change nothing', async () => {
  write(validating, denying('one'), binding());
  const { create, reloaded } = await start();
  write(validating, denying('two'), binding(), 'a: [');
  await reloaded('failure', validating);
  await expect(create('one')).rejects.toThrow('denied request');
  write(validating, denying('two'), binding());
  await reloaded('success', validating);
  await create('one');
  await expect(create('two')).rejects.toThrow('denied request');
  rmSync(join(folder, validating, 'a.yaml'));
  await eventually(async () => void (await create('two')));
});

test('webhooks and mutating policies can come from files too', async () => {
  const { cluster, create, reloaded } = await start();
  const server = new WebhookServer(cluster.serving);
  await server.listen();
  onTestFinished(() => server.close());
  const caBundle = btoa(cluster.config.ca ?? '');
  const mutate = server.on('/mutate', () => patching({ op: 'add', path: '/data/webhook', value: 'yes' }));
  const validate = server.on('/validate', (request) => ({ allowed: request.name !== 'bad' }));
  write('MutatingAdmissionWebhook', webhooks('Mutating', { url: mutate, caBundle }));
  write('ValidatingAdmissionWebhook', webhooks('Validating', { url: validate, caBundle }));
  const mutations = [
    { patchType: 'ApplyConfiguration', applyConfiguration: { expression: "Object{data: {'policy': 'yes'}}" } },
  ];
  const spec = { matchConstraints: { resourceRules: rules }, mutations, reinvocationPolicy: 'Never' };
  write(
    'MutatingAdmissionPolicy',
    manifest('MutatingAdmissionPolicy', { spec }),
    manifest('MutatingAdmissionPolicyBinding', { spec: { policyName: name } }),
  );
  for (const plugin of plugins.slice(1)) await reloaded('success', plugin);
  expect((await create('good')).data).toMatchObject({ policy: 'yes', webhook: 'yes' });
  await expect(create('bad')).rejects.toThrow('denied the request');
});

test('the API refuses new objects with the suffix of manifests, and stored ones stay usable', async () => {
  const { cluster, post } = await start();
  const plural = 'validatingwebhookconfigurations';
  const stored = { kind: 'ValidatingWebhookConfiguration', apiVersion, metadata: { name, uid: '1' } };
  await expect(post(plural, stored)).rejects.toThrow('are reserved');
  await expect(post('validatingadmissionpolicies', policy('true'))).rejects.toThrow('are reserved');
  const key = `/registry/${plural}.admissionregistration.k8s.io/${name}`;
  const value = Buffer.from(JSON.stringify(stored));
  const { revision } = await cluster.storage.txn({ compares: [], success: [{ type: 'put', key, value }] });
  const url = `/apis/${apiVersion}/${plural}/${name}`;
  const body = { metadata: { name, resourceVersion: String(revision), labels: { a: 'b' } } };
  expect(warningsOf(await cluster.client.raw({ method: 'PUT', path: url, body }))).toEqual([
    expect.stringContaining('are reserved'),
  ]);
  await cluster.client.request({ method: 'DELETE', path: url });
});

test('a plugin can have a file of its own, manifests can be lists, and other files are skipped', async () => {
  writeFileSync(join(folder, 'plugin.yaml'), stringify(entry(validating).configuration));
  configure({ name: validating, path: 'plugin.yaml' });
  const items = [{ ...named('b.static.k8s.io', policy('true')), kind: undefined, apiVersion: undefined }];
  const list = { apiVersion: 'v1', kind: 'List', items: [policy('true')] };
  write(validating, { apiVersion, kind: `${validating}List`, items }, '# empty\n', list);
  writeFileSync(join(folder, validating, 'a.yaml.bak'), '[');
  mkdirSync(join(folder, validating, 'folder.yaml'));
  const found = (await open())?.objects.get('validatingadmissionpolicies');
  expect(found?.map(({ metadata }) => metadata.name)).toEqual([name, 'b.static.k8s.io']);
});

test.each<[string, (object | string)[], string?]>([
  ['a.yaml: yaml:', ['a: [']],
  ['must be an object', ['text']],
  ['more than 3145728 bytes', ['#'.repeat(4_000_000)]],
  ['unsupported resource type', [webhooks('Validating', {})]],
  ['unknown field "spec.typo"', [policy('true', { typo: 1 })]],
  ['metadata.name: Required value', [{ apiVersion, kind: validating }]],
  ['spec.failurePolicy: Unsupported value', [policy('true', { failurePolicy: 'Maybe' })]],
  ['compilation failed', [policy('1 +')]],
  ['must have a name ending with ".static.k8s.io"', [named('a', policy('true'))]],
  ['duplicate name', [policy('true'), policy('true')]],
  ['spec.paramKind is not supported', [policy('true', { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' } })]],
  ['spec.paramRef is not supported', [binding({ paramRef: { name: 'a', parameterNotFoundAction: 'Deny' } })]],
  ['does not exist in the manifest directory', [binding()]],
  [
    'clientConfig.service is not supported',
    [webhooks('Mutating', { service: { name: 'a', namespace: 'b' } })],
    'MutatingAdmissionWebhook',
  ],
])('manifests are refused with: %s', async (message, documents, plugin = validating) => {
  write(plugin, ...documents);
  await expect(open()).rejects.toThrow(message);
});

test.each<[string, () => object[]]>([
  ['must be an absolute file path', () => [entry(validating, { staticManifestsDir: 'policies' })]],
  ['failed to read manifest directory', () => [entry(validating, { staticManifestsDir: join(folder, 'missing') })]],
  ['unknown field "typo"', () => [entry(validating, { typo: 1 })]],
  ['configured twice', () => [entry(validating), entry(validating)]],
  ['does not support a configuration of the plugin "PodSecurity"', () => [entry('PodSecurity')]],
  ['does not support kubeConfigFile', () => [entry('MutatingAdmissionWebhook', { kubeConfigFile: path })]],
])('a configuration is refused with: %s', async (message, entries) => {
  configure(...entries());
  await expect(open()).rejects.toThrow(message);
});

test('for envtest, an unsupported setting only gives a warning', async () => {
  const warn = vi.spyOn(log, 'warn').mockReturnValue();
  configure(entry('PodSecurity'));
  await open({ ignoresUnsupported: true });
  expect(warn.mock.lastCall?.[0]).toMatchObject({ settings: [expect.stringContaining('PodSecurity')] });
});

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { leases, secrets } from '@wherry/api';
import { kvService } from '@wherry/store/etcd-proto';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { freePort } from '@wherry/harness/free-port';
import { ensureControlPlaneCertificates } from '../certs/certificates.ts';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import type { Component } from '../config/host.ts';
import { apiserverComponent } from '../daemons/components.ts';
import { waitUntilHealthy } from '../daemons/managers/health.ts';
import { supervisorManager } from '../daemons/managers/supervisor-manager.ts';
import { writeKubeconfigs } from '../host/kubeconfigs/kubeconfigs.ts';
import { clusterPaths } from '../host/paths.ts';
import { firstControlPlane } from '../life-cycle/create/init.ts';
import { hostAdminClient } from '../life-cycle/steps/start-control-plane.ts';
import { EtcdClient } from '../store/etcd-client.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { checkReplacements, checkRestart } from './check-restart.ts';

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });

const paths = clusterPaths(temporaryFolder(afterAll));
const services = supervisorManager(paths);
const file = join(paths.home, 'encryption.json');
let withoutEncryption: Component;
let clientUrl: string;

const key = (name: string, secret = name) => ({ aesgcm: { keys: [{ name, secret: btoa(secret.repeat(32)) }] } });
const both = ['secrets', 'leases.coordination.k8s.io'];
const check = (): Promise<void> => checkRestart(paths, services, [{ name: 'apiserver' }]);

function configure(resources: string[], ...providers: object[]): void {
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  writeFileSync(file, JSON.stringify({ ...type, resources: [{ resources, providers }] }));
}

beforeAll(async () => {
  const node = { nodeName: 'a', nodeIp: '127.0.0.1', runtimeEndpoint: '', cluster: defaultClusterConfiguration() };
  const securePort = await freePort();
  const url = `https://127.0.0.1:${securePort}`;
  clientUrl = `https://127.0.0.1:${await freePort()}`;
  const now = new Date();
  const { ca } = await ensureControlPlaneCertificates(paths, firstControlPlane(node), now);
  await writeKubeconfigs(paths, { ca, nodeName: 'a', servers: [url], now }, ['admin']);
  const initialCluster = [`a=https://127.0.0.1:${await freePort()}`];
  const member = { name: 'apiserver', member: 'a', url, clientUrl, securePort, initialCluster, state: 'new' as const };
  withoutEncryption = apiserverComponent(paths, { ...node, serviceCidr: '10.96.0.0/16' }, member);
  configure(both, key('a'));
  const args = [...withoutEncryption.args, '--bind-address=127.0.0.1', `--encryption-provider-config=${file}`];
  await services.ensure({ ...withoutEncryption, args });
  await waitUntilHealthy(services, withoutEncryption);
  await using client = hostAdminClient(paths);
  const metadata = { name: 'one', namespace: 'default' };
  await client.resource(secrets).create({ metadata });
  await client.resource(leases).create({ metadata, spec: {} });
});
afterAll(() => services.remove('apiserver'));

test.each<[string, string[], object[], RegExp]>([
  ['has no provider', both, [], /apiserver: encryption provider configuration file/],
  ['lacks a key', both, [key('b'), { identity: {} }], /needs the aesgcm key "a"/],
  ['has another secret for a key', both, [key('a', 'b')], /needs the aesgcm key "a" with its old secret/],
  ['lacks a resource', both.slice(1), [key('a')], /"\/registry\/secrets\/default\/one" would be unreadable/],
  ['cannot read plain values', [...both, 'services'], [key('a')], /needs the provider identity/],
])('a restart is refused if the encryption configuration %s', async (_, resources, providers, message) => {
  configure(resources, ...providers);
  await expect(check()).rejects.toThrow(message);
});

test('the encryption configuration cannot be removed while values need it', async () => {
  await expect(checkReplacements(paths, services, [withoutEncryption])).rejects.toThrow('unreadable without');
});

test('a new key is accepted beside the old ones, although other values are unreadable already', async () => {
  using etcd = new EtcdClient({ pki: paths.pki, endpoints: [clientUrl] });
  const value = Buffer.from('k8s:enc:aesgcm:v1:lost:0');
  for (const resource of both) await etcd.call(kvService.put, { key: `/registry/${resource}/default/lost`, value });
  configure([...both, 'services'], key('b'), key('a'), { identity: {} });
  using warn = vi.spyOn(process.stderr, 'write');
  await check();
  expect(warn).not.toHaveBeenCalled();
});

test('a daemon that does not run prevents no restart', async () => {
  configure(both);
  await services.stop('apiserver');
  await expect(check()).resolves.toBeUndefined();
});

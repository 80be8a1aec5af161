import { randomBytes } from 'node:crypto';
import { hasMigrationCondition, secrets, storageVersionMigrations } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { openMemoryStore, type Storage } from '@wherry/store';
import { expect, test } from 'vitest';
import { parseEncryptionConfiguration } from '../../apps/apiserver/src/storage/encryption/configuration.ts';
import { EncryptedStorage } from '../../apps/apiserver/src/storage/encryption/encrypted-storage.ts';
import { Transformers } from '../../apps/apiserver/src/storage/encryption/transformer.ts';
import { storageVersionMigrator } from '../../apps/controller-manager/src/storage-migration/controller.ts';
import { startTestCluster } from '../../apps/controller-manager/src/testing/cluster.ts';
import { startCluster } from '../../apps/standalone/src/index.ts';
import { eventually } from '../harness/wait.ts';

async function migrate(client: RestClient, resource: string): Promise<void> {
  const migrations = client.resource(storageVersionMigrations);
  await migrations.create({ metadata: { name: resource }, spec: { resource: { group: '', resource } } });
  await eventually(async () => hasMigrationCondition(await migrations.get(resource), 'Succeeded'));
}

function encryptAllWith(...keys: object[]): Transformers {
  const resources = [{ resources: ['*.*'], providers: [{ aesgcm: { keys } }] }];
  const file = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  return new Transformers(parseEncryptionConfiguration(JSON.stringify(file)));
}

test('a migration encrypts even an immutable Secret with the new key, and changes nothing else', async () => {
  const oldKey = { name: 'old', secret: randomBytes(32).toString('base64') };
  const newKey = { name: 'new', secret: randomBytes(32).toString('base64') };
  await using store = await openMemoryStore();
  const storage = new EncryptedStorage(store, encryptAllWith(oldKey), (key) => expect.fail(`${key} is unreadable`));
  await using cleanUp = new AsyncDisposableStack();
  const cluster = cleanUp.adopt(await startTestCluster({ storage }), (started) => started.close());
  await cluster.start([storageVersionMigrator()]);
  const metadata = { namespace: 'default', name: 'password' };
  await cluster.client.resource(secrets).create({ metadata, immutable: true, stringData: { a: 'b' } });
  const read = async (from: Storage) =>
    Buffer.from((await from.get('/registry/secrets/default/password')).kv!.value).toString();
  const before: unknown = JSON.parse(await read(storage));

  storage.setTransformers(encryptAllWith(newKey, oldKey));
  await migrate(cluster.client, 'secrets');
  expect(await read(store)).toMatch(/^k8s:enc:aesgcm:v1:new:/);
  expect(JSON.parse(await read(storage))).toEqual(before);
});

test('a cluster in one process runs migrations', async () => {
  await using cluster = await startCluster({ sockets: false });
  await migrate(cluster.client, 'namespaces');
});

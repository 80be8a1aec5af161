import { configMaps, findResource, hasMigrationCondition, storageVersionMigrations, type Resource } from '@wherry/api';
import type { KubeObject, OwnerReference } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { createCa } from '@wherry/pki';
import { createCertificateRequest } from '@wherry/pki/certificate-request';
import { expect } from 'vitest';
import { eventually } from '../wait.ts';

const namespace = 'default';
const name = 'while-mixed';
/** Enough for a new leader, a discovery, and the longest pause of an informer. */
const controllersTimeoutMs = 120_000;

/** An object of a kind that 0.3.0 lacks, and a ConfigMap that it owns. */
export interface OwnerOfNewKind {
  readonly resource: Resource;
  readonly owner: KubeObject & { spec?: unknown };
  readonly dependent: KubeObject;
}

/** @param client a client of an upgraded apiserver */
export async function createOwnersOfNewKinds(client: RestClient): Promise<OwnerOfNewKind[]> {
  const created: OwnerOfNewKind[] = [];
  for (const { group, plural, spec } of await newKinds()) {
    const resource = findResource(group, 'v1', plural)!;
    const metadata = { name, namespace: resource.namespaced ? namespace : undefined };
    const owner = await client.resource(resource).create({ metadata, spec } as KubeObject);
    const ownerReferences = [referenceTo(owner)];
    const dependent = await client
      .resource(configMaps)
      .create({ metadata: { namespace, name: plural, ownerReferences } });
    created.push({ resource, owner, dependent });
  }
  return created;
}

/** Checks that the garbage collector that leads now works, and keeps the owners and their dependents. */
export async function expectOwnersKept(client: RestClient, owners: readonly OwnerOfNewKind[]): Promise<void> {
  const maps = client.resource(configMaps);
  // The collector takes this garbage after the dependents, because it is newer and its name sorts last.
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'gone' }];
  await expectCollected(client, await maps.create({ metadata: { namespace, name: 'without-owner', ownerReferences } }));
  for (const { resource, owner, dependent } of owners) {
    const found = await client.resource(resource).get(name, { namespace: owner.metadata.namespace });
    expect(found).toMatchObject({ metadata: { uid: owner.metadata.uid }, spec: owner.spec });
    expect(await maps.get(dependent.metadata.name, { namespace })).toEqual(dependent);
  }
}

/** Checks, after the upgrade, that the migration has run and that the dependents are deleted with their owners. */
export async function expectNewKindsToWork(client: RestClient, owners: readonly OwnerOfNewKind[]): Promise<void> {
  const hasMigrated = async () =>
    hasMigrationCondition(await client.resource(storageVersionMigrations).get(name), 'Succeeded');
  await eventually('the migration has succeeded', hasMigrated, controllersTimeoutMs);
  for (const { resource, owner } of owners)
    await client.resource(resource).delete(name, { namespace: owner.metadata.namespace });
  for (const { dependent } of owners) await expectCollected(client, dependent);
}

async function expectCollected(client: RestClient, { metadata }: KubeObject): Promise<void> {
  const selection = { namespace, fieldSelector: `metadata.name=${metadata.name}` };
  const isGone = async () => (await client.resource(configMaps).list(selection)).items.length === 0;
  await eventually(`the ConfigMap ${metadata.name} is collected`, isGone, controllersTimeoutMs);
}

function referenceTo({ apiVersion = '', kind = '', metadata: { uid = '' } }: KubeObject): OwnerReference {
  return { apiVersion, kind, name, uid };
}

async function newKinds(): Promise<{ group: string; plural: string; spec: object }[]> {
  const { request } = await createCertificateRequest({ commonName: name });
  const certificateRequest = {
    signerName: 'example.com/silent',
    podName: 'pod',
    podUID: 'pod',
    serviceAccountName: 'default',
    serviceAccountUID: 'default',
    nodeName: 'node',
    nodeUID: 'node',
    stubPKCS10Request: request.replaceAll(/-----.+?-----|\s/g, ''),
  };
  const { cert: trustBundle } = await createCa(name);
  return [
    { group: 'certificates.k8s.io', plural: 'clustertrustbundles', spec: { trustBundle } },
    { group: 'certificates.k8s.io', plural: 'podcertificaterequests', spec: certificateRequest },
    {
      group: 'resource.k8s.io',
      plural: 'devicetaintrules',
      spec: { taint: { key: 'example.com/a', effect: 'NoSchedule' } },
    },
    {
      group: 'storagemigration.k8s.io',
      plural: 'storageversionmigrations',
      spec: { resource: { resource: 'configmaps' } },
    },
  ];
}

import {
  certificateSigningRequests,
  persistentVolumeClaims,
  pods,
  resourceSlices,
  serviceAccounts,
  type Pod,
  type Resource,
} from '@wherry/api';
import { StatusError, type KubeObject } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import type { Served } from '../../registry/served.ts';
import { nodeRestriction } from './node-restriction.ts';
import type { AdmissionRequest, ServerRegistry } from '../plugin.ts';

/** A request for O=system:nodes, CN=system:node:n1, as base64 of PEM. */
const signingRequest =
  'LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlIck1JR1NBZ0VBTURBeEZUQVRCZ05WQkFvTURITjVjM1JsYlRw' +
  'dWIyUmxjekVYTUJVR0ExVUVBd3dPYzNsegpkR1Z0T201dlpHVTZiakV3V1RBVEJnY3Foa2pPUFFJQkJnZ3Foa2pPUFFNQkJ3TkNB' +
  'QVFIczhQdzFzYXUwdWIxCnhhS2JBdE9Db2YwSSs5N2lXNDhUckFSTkk3c21URDgyTWhjZmlIb0NGeHRvd1JQbjNzZjNPYjFxWmlt' +
  'QnR3bXgKbUsxdkJDL3pvQUF3Q2dZSUtvWkl6ajBFQXdJRFNBQXdSUUlnR0dCeGxEWC9YSThKeVExT2VHM2xESUZZZGxsYgpWU3o5' +
  'N2lhZU5QRVFkQk1DSVFDS2JRL2xHWEdUMjN1LzJxYjh6d1MzUmpNdDd1RGxSb3dRSEt3UzZlcFd2dz09Ci0tLS0tRU5EIENFUlRJ' +
  'RklDQVRFIFJFUVVFU1QtLS0tLQo=';

const objects = new Map<string, KubeObject>();
const registry = {
  served: { get: (id: string) => ({ cache: { get: (key: string) => ({ object: objects.get(`${id}/${key}`) }) } }) },
  authorizer: {
    authorize: (_: unknown, { verb, resource, namespace, name }: Record<string, string>) => ({
      allowed: `${verb} ${resource} ${namespace}/${name}` === 'request-serviceaccounts-token-audience granted a/x',
    }),
  },
} as unknown as ServerRegistry;

/** Returns the error for a request from the kubelet of `node`, or undefined if the request is allowed. */
async function refusalOf(
  node: string,
  resource: Resource,
  request: Partial<AdmissionRequest>,
): Promise<string | undefined> {
  try {
    await nodeRestriction.mutate?.(
      {
        operation: 'CREATE',
        served: { resource } as unknown as Served,
        namespace: 'a',
        name: 'x',
        subresource: '',
        user: { name: `system:node:${node}`, groups: ['system:nodes'] },
        now: new Date(0),
        dryRun: false,
        effects: { compares: [], operations: [] },
        ...request,
      },
      registry,
    );
    return undefined;
  } catch (error) {
    if (error instanceof StatusError) return error.message.replace(/^.*? is forbidden: /, '');
    throw error;
  }
}

test('a kubelet gets tokens only for its own pods and for the audiences in their volumes', async () => {
  const pod: Pod = {
    metadata: { name: 'p', namespace: 'a', uid: 'u' },
    spec: {
      nodeName: 'n1',
      containers: [],
      volumes: [
        { name: 't', projected: { sources: [{ serviceAccountToken: { path: 't', audience: 'vault' } }] } },
        { name: 'd', csi: { driver: 'driver' } },
      ],
    },
  };
  objects.set('/v1/pods/a/p', pod);
  objects.set('storage.k8s.io/v1/csidrivers/driver', {
    metadata: { name: 'driver' },
    spec: { tokenRequests: [{ audience: 'driver-audience' }] },
  } as unknown as KubeObject);
  const ask = (node: string, audiences: string[], boundObjectRef?: object) => {
    const object = { metadata: { name: 'x' }, spec: { audiences, boundObjectRef } } as unknown as KubeObject;
    return refusalOf(node, serviceAccounts as Resource, { subresource: 'token', object });
  };
  const bound = { apiVersion: 'v1', kind: 'Pod', name: 'p', uid: 'u' };
  expect(await ask('n1', ['vault'], bound)).toBeUndefined();
  expect(await ask('n1', ['driver-audience'], bound)).toBeUndefined();
  expect(await ask('n1', ['vault'])).toBe('node requested token not bound to a pod');
  expect(await ask('n1', ['vault'], { ...bound, uid: '' })).toBe(
    'node requested token with a pod binding without a uid',
  );
  expect(await ask('n1', ['vault'], { ...bound, uid: 'old' })).toContain('does not match the UID in record');
  expect(await ask('n2', ['vault'], bound)).toBe('node requested token bound to a pod scheduled on a different node');
  expect(await ask('n1', ['vault', 'other'], bound)).toBe('node may only request 0 or 1 audiences');
  expect(await ask('n1', ['other'], bound)).toBe(
    'audience "other" not found in pod spec volume, system:node:n1 is not authorized to request tokens for this audience',
  );
  expect(await ask('n1', ['granted'], bound)).toBeUndefined();
  expect(await ask('n1', [], bound)).toContain('audience "" not found in pod spec volume');
  expect(await ask('n1', ['vault'], { ...bound, name: 'gone' })).toBe('pods "gone" not found');
});

test('a kubelet can request node certificates only for its own name', async () => {
  const ask = (node: string, request: string, signerName = 'kubernetes.io/kubelet-serving') =>
    refusalOf(node, certificateSigningRequests as Resource, {
      object: { metadata: { name: 'x' }, spec: { request, signerName } } as unknown as KubeObject,
    });
  expect(await ask('n1', signingRequest)).toBeUndefined();
  expect(await ask('n2', signingRequest)).toBe('can only create a node CSR with CN=system:node:n2');
  expect(await ask('n2', signingRequest, 'example.com/other')).toBeUndefined();
  expect(await ask('n1', 'bm9uZQ==')).toBe('unable to parse csr: PEM block type must be CERTIFICATE REQUEST');
  for (let length = 0; length < signingRequest.length; length += 16) {
    const cut = await ask('n1', signingRequest.slice(0, length));
    expect(cut === undefined || cut.startsWith('unable to parse csr') || cut.startsWith('can only create')).toBe(true);
  }
});

test('a kubelet can change only the resize fields in the status of a claim', async () => {
  const claim = (status: object, labels?: Record<string, string>) =>
    ({ metadata: { name: 'x', namespace: 'a', labels }, spec: {}, status }) as unknown as KubeObject;
  const ask = (object: KubeObject, subresource = 'status') => {
    const old = claim({ phase: 'Bound' });
    const operation = 'UPDATE';
    return refusalOf('n1', persistentVolumeClaims as Resource, { operation, subresource, object, old });
  };
  expect(await ask(claim({ phase: 'Bound', capacity: { storage: '1Gi' }, conditions: [] }))).toBeUndefined();
  expect(await ask(claim({ phase: 'Lost' }))).toContain('is not allowed to update fields other than');
  expect(await ask(claim({ phase: 'Bound' }, { a: 'b' }))).toContain('is not allowed to update fields other than');
  expect(await ask(claim({ phase: 'Bound' }), '')).toBe('may only update PVC status');
});

test('a node user without a node name is rejected', async () => {
  expect(await refusalOf('', serviceAccounts as Resource, {})).toBe(
    'could not determine node from user "system:node:"',
  );
});

test.for([
  ['extendedResourceClaimStatus', (resourceClaimName: string) => ({ resourceClaimName, requestMappings: [] })],
  ['nodeAllocatableResourceClaimStatuses', (resourceClaimName: string) => [{ resourceClaimName }]],
  ['resourceClaimStatuses', (resourceClaimName: string) => [{ name: 'c', resourceClaimName }]],
] as const)('a kubelet cannot set, change or remove %s', async ([field, valueOf]) => {
  const pod = (claim?: string): Pod => ({
    metadata: { name: 'x' },
    spec: { nodeName: 'n1', containers: [] },
    status: { [field]: claim && valueOf(claim) },
  });
  const ask = (old: Pod, object: Pod) =>
    refusalOf('n1', pods as Resource, { operation: 'UPDATE', subresource: 'status', old, object });
  expect(await ask(pod('a'), pod('a'))).toBeUndefined();
  for (const [before, after] of [
    [undefined, 'a'],
    ['a', 'b'],
    ['a', undefined],
  ])
    expect(await ask(pod(before), pod(after))).toMatch(/^node "n1" cannot update .*resource claim/);
});

test('a mirror pod cannot have the token of a service account', async () => {
  objects.set('/v1/nodes/n1', { metadata: { name: 'n1', uid: 'u' } });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'n1', uid: 'u', controller: true }];
  const volumes = [{ name: 't', projected: { sources: [{ serviceAccountToken: { path: 't' } }] } }];
  const object: Pod = {
    metadata: { name: 'x', annotations: { 'kubernetes.io/config.mirror': 'hash' }, ownerReferences },
    spec: { nodeName: 'n1', containers: [], volumes },
  };
  expect(await refusalOf('n1', pods as Resource, { object })).toBe(
    'node "n1" can not create pods that reference serviceaccounts (via projected volumes)',
  );
});

test('a kubelet can delete only the ResourceSlices of its node', async () => {
  const old = { metadata: { name: 'x' }, spec: { nodeName: 'n1' } };
  const ask = (node: string) => refusalOf(node, resourceSlices as Resource, { operation: 'DELETE', old });
  expect(await ask('n1')).toBeUndefined();
  expect(await ask('n2')).toBe('can only delete ResourceSlice with the same NodeName as the requesting node');
});

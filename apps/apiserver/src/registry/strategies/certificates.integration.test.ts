import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  clusterTrustBundles,
  podCertificateRequests,
  pods,
  type ClusterTrustBundleSpec,
  type PodCertificateRequestStatus,
  type Resource,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { createCa } from '@wherry/pki';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { refusal, take } from '../../testing/objects.ts';
import { answer, createRequestSpec, issuedStatus, requestSpec, signerCa } from '../../testing/pod-certificates.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const namespace = 'default';
const apiVersion = 'certificates.k8s.io/v1';
const requestsPath = `/apis/${apiVersion}/namespaces/default/podcertificaterequests`;
const bundlesPath = `/apis/${apiVersion}/clustertrustbundles`;
const patchTypes = ['merge-patch+json', 'strategic-merge-patch+json', 'apply-patch+yaml', 'json-patch+json'];
const trustBundle = signerCa.cert;
const issued = await issuedStatus(requestSpec);
const malformed = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';

const bundles = () => cluster.client.resource(clusterTrustBundles);
const requests = () => cluster.client.resource(podCertificateRequests);
const publish = (name: string, spec: ClusterTrustBundleSpec) => bundles().create({ metadata: { name }, spec });
const ask = (changes: object = {}) =>
  requests().create({ metadata: { name: '', generateName: 'web-', namespace }, spec: { ...requestSpec, ...changes } });

async function expectInvalid(write: Promise<unknown>, message: string): Promise<void> {
  expect((await refusal(write)).status).toMatchObject({ code: 422, message: expect.stringContaining(message) });
}

/** Sets fields below `metadata` or `status` with one type of patch. */
function patch(path: string, type: string, { kind, metadata: { name } }: KubeObject, part: string, fields: object) {
  const operations = Object.entries(fields).map(([key, value]: [string, unknown]) => ({
    op: 'add',
    path: `/${part}/${key}`,
    value,
  }));
  const object: Record<string, object> = { metadata: { name } };
  object[part] = { ...object[part], ...fields };
  return cluster.client.request({
    method: 'PATCH',
    path,
    query: { fieldManager: 'patcher' },
    contentType: `application/${type}`,
    body: type === 'json-patch+json' ? operations : { apiVersion, kind, ...object },
  });
}

describe("upstream's conformance requirements", () => {
  test('discovery lists both kinds, and the status of requests', async () => {
    const { resources } = await cluster.client.request<{ resources: { name: string }[] }>({
      method: 'GET',
      path: `/apis/${apiVersion}`,
    });
    expect(resources.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['clustertrustbundles', 'podcertificaterequests', 'podcertificaterequests/status']),
    );
  });

  test.each([
    { resource: clusterTrustBundles, path: bundlesPath, scope: {}, spec: { trustBundle } },
    { resource: podCertificateRequests, path: requestsPath, scope: { namespace }, spec: requestSpec },
  ])('$resource.kind supports all verbs', async ({ resource, path, scope, spec }) => {
    const client = cluster.client.resource(resource as Resource);
    const labels = { test: 'verbs' };
    const selection = { ...scope, labelSelector: 'test=verbs' };
    const create = (name: string) => client.create({ metadata: { name, labels, ...scope }, spec } as KubeObject);
    const first = await create('first');
    await create('second');
    expect(await client.get('first', scope)).toEqual(first);
    const updated = await client.update({ ...first, metadata: { ...first.metadata, annotations: { a: 'b' } } });
    expect(updated.metadata.annotations).toEqual({ a: 'b' });
    for (const [index, type] of patchTypes.entries()) {
      const metadata = { annotations: { [`patch-${index}`]: type } };
      expect(await patch(`${path}/first`, type, first, 'metadata', metadata)).toMatchObject({ metadata, spec });
    }
    await client.delete('first', scope);
    expect((await client.list(selection)).items).toMatchObject([{ metadata: { name: 'second' } }]);
    await client.deleteCollection(selection);
    expect((await client.list(selection)).items).toEqual([]);
    const watch = client
      .watch({ ...selection, resourceVersion: first.metadata.resourceVersion })
      [Symbol.asyncIterator]();
    expect((await take(watch, 8)).map(({ type }) => type).join(' ')).toMatch(/^ADDED( MODIFIED){5} DELETED DELETED$/);
    await watch.return?.(undefined);
  });

  test.each(patchTypes)('a signer can issue a certificate with %s', async (type) => {
    const request = await ask();
    const path = `${requestsPath}/${request.metadata.name}/status`;
    await patch(path, type, request, 'status', issued);
    expect(await cluster.client.request({ method: 'GET', path })).toMatchObject({ status: issued });
  });

  test.each([
    [3600, 3599, '>= 3600'],
    [7_862_400, 7_862_401, '<= 7862400'],
  ])('a pod may ask for a lifetime of %i seconds, but not of %i', async (valid, invalid, limit) => {
    const create = (maxExpirationSeconds: number) => {
      const podCertificate = { signerName: 'example.com/a', keyType: 'ED25519', keyPath: 'key', maxExpirationSeconds };
      const volumes = [{ name: 'v', projected: { sources: [{ podCertificate }] } }];
      return cluster.client.resource(pods).create({
        metadata: { name: `pod-${valid}`, namespace },
        spec: { containers: [{ name: 'c', image: 'a' }], volumes },
      });
    };
    await expectInvalid(create(invalid), `maxExpirationSeconds must be ${limit}`);
    await create(valid);
  });
});

describe('ClusterTrustBundle', () => {
  beforeAll(async () => {
    await publish('roots', { trustBundle });
  });

  test.each([
    ['at least one trust anchor must be provided', 'no PEM'],
    ['entry 1 has bad block type: EC PRIVATE KEY', trustBundle + signerCa.key],
    ['entry 0 has PEM block headers', trustBundle.replace('\n', '\nName: a\n\n')],
    ['entry 0 does not parse as X.509', malformed],
    ['entry 0 does not have the CA bit set', issued.certificateChain!],
    ['duplicate trust anchor (indices [0 1])', trustBundle + trustBundle.replaceAll('\n', '\r\n')],
    ['may not be more than 1048576 bytes', trustBundle.padEnd(2 ** 20 + 1)],
  ])('a bundle contains only distinct CAs: %s', async (message, text) => {
    await expectInvalid(publish('bad', { trustBundle: text }), message);
    const stored = await bundles().get('roots');
    await expectInvalid(bundles().update({ ...stored, spec: { trustBundle: text } }), message);
    expect(await bundles().get('roots')).toEqual(stored);
  });

  test('the name starts with the signer, and only the certificates can change', async () => {
    const spec = { signerName: 'example.com/a', trustBundle };
    await expectInvalid(publish('a', spec), 'must be named with prefix example.com:a:');
    await expectInvalid(publish('example.com:a:b:c', spec), 'RFC 1123 subdomain');
    await expectInvalid(publish('example.com:a:1', { trustBundle }), 'must not have ":" in its name');
    const bundle = await publish('example.com:a:1', spec);
    await expectInvalid(bundles().update({ ...bundle, spec: { trustBundle } }), 'field is immutable');
    spec.trustBundle += `A comment\n${(await createCa('next')).cert}`;
    await bundles().update({ ...bundle, spec });
    expect((await bundles().list({ fieldSelector: 'spec.signerName=example.com/a' })).items).toMatchObject([{ spec }]);
    expect(await rowsOf(`${bundlesPath}/example.com:a:1`)).toEqual([['example.com:a:1', 'example.com/a']]);
  });
});

describe('the spec of a PodCertificateRequest', () => {
  const stub = Buffer.from(requestSpec.stubPKCS10Request, 'base64');
  const withStub = (...parts: Uint8Array[]) => ({ stubPKCS10Request: Buffer.concat(parts).toString('base64') });

  test.each([
    ['spec.signerName: Required value', { signerName: '' }],
    ['spec.podName: Invalid value', { podName: 'a/b' }],
    ['spec.nodeUID: Invalid value: "": must not be empty', { nodeUID: '' }],
    ['spec.podUID: Too long', { podUID: 'a'.repeat(129) }],
    ['must be a domain-prefixed key', { unverifiedUserAnnotations: { a: 'b' } }],
    ['range [3600, 7862400]', { maxExpirationSeconds: 0 }],
    ['range [3600, 86400]', { signerName: 'kubernetes.io/a', maxExpirationSeconds: 86_401 }],
    ['exactly one of (stubPKCS10Request)', { stubPKCS10Request: undefined }],
    ['may not be more than 10240 bytes', withStub(Buffer.alloc(10_241))],
    ['must be a valid PKCS#10 CSR', withStub(stub, Buffer.alloc(1))],
    ['invalid signature', withStub(stub.with(stub.indexOf('web'), 0x61))],
  ])('an invalid request is rejected: %s', (message, changes) => expectInvalid(ask(changes), message));

  test('only strong keys are accepted', async () => {
    const askWith = ({ privateKey }: { privateKey: KeyObject }) => {
      using folder = mkdtempDisposableSync(join(tmpdir(), 'stub-'));
      const path = join(folder.path, 'key');
      writeFileSync(path, privateKey.export({ type: 'pkcs8', format: 'pem' }));
      return ask(withStub(execFileSync('openssl', ['req', '-new', '-key', path, '-subj', '/', '-outform', 'DER'])));
    };
    for (const keys of [
      generateKeyPairSync('ed25519'),
      generateKeyPairSync('ec', { namedCurve: 'P-384' }),
      generateKeyPairSync('ec', { namedCurve: 'P-521' }),
      generateKeyPairSync('rsa', { modulusLength: 3072 }),
    ]) {
      const request = await askWith(keys);
      await requests().updateStatus({ ...request, status: await issuedStatus(request.spec) });
    }
    await expectInvalid(askWith(generateKeyPairSync('rsa', { modulusLength: 1024 })), '"1024-bit modulus"');
    await expectInvalid(askWith(generateKeyPairSync('ec', { namedCurve: 'P-224' })), '"curve P-224"');
    await expectInvalid(askWith(generateKeyPairSync('ed448')), 'unknown public key type');
  });

  test('the creator can neither change the spec nor write a status', async () => {
    const request = await requests().create({
      metadata: { name: 'own', namespace },
      spec: requestSpec,
      status: issued,
    });
    expect(request.spec.maxExpirationSeconds).toBe(86_400);
    expect((await requests().update({ ...request, status: issued })).status).toEqual({});
    await expectInvalid(
      requests().update({ ...request, spec: { ...requestSpec, podName: 'a' } }),
      'field is immutable',
    );
  });

  test('requests can be selected and listed by pod, node and signer', async () => {
    const { metadata } = await ask({ podName: 'p', nodeName: 'n', signerName: 'a.io/s' });
    for (const fieldSelector of ['spec.podName=p', 'spec.nodeName=n', 'spec.signerName=a.io/s'])
      expect(await rowsOf(requestsPath, { fieldSelector })).toEqual([
        [metadata.name, 'p', 'default', 'n', 'a.io/s', 'Pending', '<none>'],
      ]);
  });
});

describe('the status of a PodCertificateRequest', () => {
  const reply = async (status: PodCertificateRequestStatus, spec = {}) =>
    requests().updateStatus({ ...(await ask(spec)), status });

  test.each([
    ['Unsupported value: "Approved"', { conditions: [answer('Approved')] }],
    ['at most one condition', { conditions: [answer('Issued'), answer('Denied')] }],
    ['Unsupported value: "False"', { conditions: [{ ...answer('Issued'), status: 'False' }] }],
    ['must be empty when denying', { conditions: [answer('Denied')] }],
    ['immutable unless transitioning', { conditions: [] }],
    ['at least one certificate', { certificateChain: 'no PEM' }],
    ['entirely of CERTIFICATE PEM blocks', { certificateChain: signerCa.key }],
    ['leaf certificate does not parse', { certificateChain: malformed }],
    ['intermediate certificate does not parse', { certificateChain: issued.certificateChain + malformed }],
    ['not issued to the requested public key', { certificateChain: trustBundle }],
    ['may not be more than 102400 bytes', { certificateChain: ' '.repeat(102_401) }],
    ['status.beginRefreshAt: Required value', { beginRefreshAt: undefined }],
    ['the NotBefore time encoded', { notBefore: issued.notAfter }],
    ['the NotAfter time encoded', { notAfter: issued.notBefore }],
  ])('an invalid answer is rejected: %s', (message, changes) =>
    expectInvalid(reply({ ...issued, ...changes }), message),
  );

  test.each([
    ['within 5 minutes', { start: -6 }],
    ['>= 1 hour', { end: 59 }],
    ['<= spec.maxExpirationSeconds (86400)', { end: 1441 }],
    ['10 minutes after status.notBefore', { refresh: 9 }],
    ['10 minutes before status.notAfter', { refresh: 51 }],
  ])('the times of a certificate are limited: %s', async (message, times) => {
    await expectInvalid(reply(await issuedStatus(requestSpec, times)), message);
  });

  test.each(['a..b', '.a'])('the DNS name %s is rejected', async (name) => {
    const spec = await createRequestSpec([name]);
    await expectInvalid(reply(await issuedStatus(spec), spec), 'DNSName should not');
  });

  test('an answer is final', async () => {
    for (const status of [issued, { conditions: [answer('Denied')] }, { conditions: [answer('Failed')] }]) {
      const request = await reply(status);
      expect((await requests().updateStatus(request)).status).toEqual(status);
      await expectInvalid(requests().updateStatus({ ...request, status: {} }), 'immutable after');
    }
  });
});

async function rowsOf(path: string, query = {}): Promise<unknown[]> {
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  const { rows } = await cluster.client.request<{ rows: { cells: unknown }[] }>({ method: 'GET', path, query, accept });
  return rows.map(({ cells }) => cells);
}

import { createPublicKey, verify } from 'node:crypto';
import { realpathSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { kubectl, checkoutRoot } from '../../harness/programs.ts';
import { ok, run } from '../../harness/run.ts';
import { type Meta, must, rest, Scene, sh, stays } from '../../harness/hosts/scene.ts';
import { eventually } from '../../harness/wait.ts';

/** Tests the credentials with which pods use the API. */
const scene = new Scene('service-accounts');
beforeAll(() => scene.open());
afterAll(() => scene.close());

const rbac = 'apis/rbac.authorization.k8s.io/v1';
const mount = '/var/run/secrets/kubernetes.io/serviceaccount';
const node = realpathSync(`${checkoutRoot}node_modules/.bin/node`);
/** Mounts with this repository, Node and the libraries of the host, so that Wherry's client can run in a pod. */
const host = {
  volumes: ['/usr', '/lib', '/lib64', checkoutRoot].map((path, index) => ({ name: `h${index}`, hostPath: { path } })),
  mounts: ['/usr', '/lib', '/lib64', checkoutRoot].map((mountPath, index) => ({
    name: `h${index}`,
    mountPath,
    readOnly: true,
  })),
};
const client = (serviceAccountName: string) => ({
  serviceAccountName,
  volumes: host.volumes,
  containers: [
    {
      ...sh('c', ''),
      command: [node, `${checkoutRoot}test/cluster/up/in-cluster.ts`],
      volumeMounts: host.mounts,
      env: [{ name: 'NODE_NO_WARNINGS', value: '1' }],
    },
  ],
});

scene.add('serviceaccounts', { metadata: { name: 'reader' } });
scene.add(
  'roles',
  { metadata: { name: 'reader' }, rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }] } as never,
  rbac,
);
scene.add(
  'rolebindings',
  {
    metadata: { name: 'reader' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'reader' },
    subjects: [{ kind: 'ServiceAccount', name: 'reader', namespace: scene.namespace }],
  },
  rbac,
);
scene.pod('reads', client('reader'));
scene.pod('may-not', client('default'));
scene.pod('shows', [sh('c', `ls -lL ${mount}; cat ${mount}/namespace; cat ${mount}/ca.crt`)]);
scene.pod('stays', [stays('c')]);
const tokenFor = (audience: string) => ({
  name: 't',
  projected: { sources: [{ serviceAccountToken: { audience, expirationSeconds: 7200, path: 'for-it' } }] },
});
scene.pod('projects', {
  volumes: [tokenFor('vault')],
  containers: [sh('c', 'cat /t/for-it', { volumeMounts: [{ name: 't', mountPath: '/t' }] })],
});
const privately = `ls -lLn ${mount}/token`;
scene.pod('user', { securityContext: { runAsUser: 1001 }, containers: [sh('c', privately)] });
scene.pod('group', { securityContext: { runAsUser: 1001, fsGroup: 2002 }, containers: [sh('c', privately)] });

describe('a pod', () => {
  test('can list objects if the role of its service account allows it', async () => {
    expect((await scene.output('reads')).split(' ').sort()).toEqual([
      'group',
      'may-not',
      'projects',
      'reads',
      'shows',
      'stays',
      'user',
    ]);
  });

  test('can do nothing without a role', async () => {
    expect(await scene.output('may-not')).toBe(
      `pods is forbidden: User "system:serviceaccount:${scene.namespace}:default" cannot list resource "pods" in API group "" in the namespace "${scene.namespace}"`,
    );
  });

  test('has a token, the CA certificate of the cluster, and the name of its namespace', async () => {
    const output = await scene.output('shows');
    for (const file of ['ca.crt', 'namespace', 'token'])
      expect(output).toMatch(new RegExp(`^-rw-r--r--.* ${file}$`, 'm'));
    expect(output).toContain(`${scene.namespace}-----BEGIN CERTIFICATE-----`);
  });

  test('can have a token for another audience, which the published keys of the apiserver verify', async () => {
    const token = await scene.output('projects');
    const [head = '', claims = '', signature = ''] = token.split('.');
    const parse = <T>(part: string): T => JSON.parse(Buffer.from(part, 'base64url').toString()) as T;
    const said = parse<{ iss: string; iat: number; exp: number }>(claims);
    expect(said).toMatchObject({
      aud: ['vault'],
      sub: `system:serviceaccount:${scene.namespace}:default`,
      'kubernetes.io': { namespace: scene.namespace, pod: { name: 'projects' } },
    });
    expect(said.exp - said.iat).toBe(7200);
    const raw = async <T>(path: string): Promise<T> =>
      JSON.parse(await ok(kubectl, ['get', '--raw', path, ...withToken(await createToken('default'))])) as T;
    const issuer = await raw<{ issuer: string; jwks_uri: string }>('/.well-known/openid-configuration');
    expect(said.iss).toBe(issuer.issuer);
    const { keys } = await raw<{ keys: { kid: string }[] }>(new URL(issuer.jwks_uri).pathname);
    const jwk = keys.find(({ kid }) => kid === parse<{ kid: string }>(head).kid);
    const key = createPublicKey({ key: { ...jwk }, format: 'jwk' });
    const signed = Buffer.from(`${head}.${claims}`);
    const verifier = key.asymmetricKeyType === 'ec' ? ({ key, dsaEncoding: 'ieee-p1363' } as const) : key;
    expect(verify('sha256', signed, verifier, Buffer.from(signature, 'base64url'))).toBe(true);
  });

  test('can read its token as any user, and other users cannot', async () => {
    expect(await scene.output('user')).toMatch(/^-rw------- .* 1001 +\d+ /);
    expect(await scene.output('group')).toMatch(/^-rw-r----- .* \d+ +2002 /);
  });

  test('has no token if the pod or its service account disables it', async () => {
    for (const [name, automountServiceAccountToken] of Object.entries({ quiet: false, eager: true }))
      await must('POST', scene.path('serviceaccounts'), { metadata: { name }, automountServiceAccountToken });
    const mounted = async (serviceAccountName: string, wants?: boolean): Promise<boolean> => {
      const pod = scene.podObject('dry', {
        serviceAccountName,
        automountServiceAccountToken: wants,
        containers: [sh('c', 'true')],
      });
      const path = `${scene.path('pods')}?dryRun=All`;
      const { spec } = await must<{ spec: { containers: { volumeMounts?: { mountPath: string }[] }[] } }>(
        'POST',
        path,
        pod,
      );
      return spec.containers[0]!.volumeMounts?.some(({ mountPath }) => mountPath === mount) ?? false;
    };
    const answers = async (account: string): Promise<boolean[]> =>
      Promise.all([undefined, true, false].map((wants) => mounted(account, wants)));
    expect([await answers('default'), await answers('eager'), await answers('quiet')]).toEqual([
      [true, true, false],
      [true, true, false],
      [false, true, false],
    ]);
  });

  test('has a token that is no longer valid after the pod is deleted', async () => {
    await scene.ready('stays');
    const token = await ok(kubectl, ['exec', '-n', scene.namespace, 'stays', '--', 'cat', `${mount}/token`]);
    const review = async () => {
      const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } };
      return must<{
        status: { authenticated?: boolean; user: { username?: string; extra?: Record<string, string[]> } };
      }>('POST', '/apis/authentication.k8s.io/v1/tokenreviews', body);
    };
    const { status } = await review();
    expect(status).toMatchObject({
      authenticated: true,
      user: {
        username: `system:serviceaccount:${scene.namespace}:default`,
        extra: { 'authentication.kubernetes.io/pod-name': ['stays'] },
      },
    });
    await rest('DELETE', `${scene.path('pods', 'stays')}?gracePeriodSeconds=0`);
    expect((await review()).status.authenticated).toBeUndefined();
  });
});

describe('kubectl', () => {
  test('shows its user, and creates tokens for service accounts', async () => {
    expect(await ok(kubectl, ['auth', 'whoami'])).toMatch(/Username\s+kubernetes-admin/);
    const token = await createToken('reader');
    const as = await ok(kubectl, ['auth', 'whoami', '-o', 'jsonpath={.status.userInfo.username}', ...withToken(token)]);
    expect(as).toBe(`system:serviceaccount:${scene.namespace}:reader`);
    const wrong = await run(kubectl, ['get', 'pods', ...withToken(`${token}x`)]);
    expect(wrong.stderr).toContain('You must be logged in to the server');
  });
});

describe('the default objects of a namespace', () => {
  test('are created again after they were deleted or changed', async () => {
    interface Found {
      metadata: Meta;
      data?: Record<string, string>;
    }
    const authority = scene.path('configmaps', 'kube-root-ca.crt');
    const account = scene.path('serviceaccounts', 'default');
    const [{ data }, { metadata }] = [await must<Found>('GET', authority), await must<Found>('GET', account)];
    await must('DELETE', authority);
    await must('DELETE', account);
    const again = (path: string, is: (found: Found) => boolean): Promise<unknown> =>
      eventually(path, async () => {
        const { status, body } = await rest<Found>('GET', path);
        return status === 200 && is(body);
      });
    const right = (found: Found): boolean => found.data?.['ca.crt'] === data?.['ca.crt'];
    await again(authority, right);
    await again(account, (found) => found.metadata.uid !== metadata.uid);
    await must('PATCH', authority, { data: { 'ca.crt': 'wrong' } }, { 'content-type': 'application/merge-patch+json' });
    await again(authority, right);
  });
});

const createToken = async (account: string): Promise<string> =>
  (await ok(kubectl, ['create', 'token', account, '-n', scene.namespace])).trim();

/** The certificate of the administrator would have priority over the token. */
function withToken(token: string): string[] {
  return [
    '--kubeconfig=/dev/null',
    '--server=https://127.0.0.1:6443',
    '--certificate-authority=/etc/wherry/pki/ca.crt',
    `--token=${token}`,
  ];
}

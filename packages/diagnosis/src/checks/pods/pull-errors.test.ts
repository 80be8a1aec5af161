import { expect, test } from 'vitest';
import { examine, readSnapshot } from '../../index.ts';
import { findPullProblem, pullProblems } from './pull-errors.ts';

interface Row {
  readonly state?: string;
  readonly matches: readonly [string, ...string[]];
  readonly similar: readonly [string, ...string[]];
}

const status = (text: string, path = 'shop/manifests/1'): string =>
  `rpc error: code = Unknown desc = unexpected status from HEAD request to https://registry.example/v2/${path}: ${text}`;
const limit = 'error from registry: pull rate limit reached';
const authority = 'tls: failed to verify certificate: x509: certificate signed by unknown authority';
const plainHttp = 'http: server gave HTTP response to HTTPS client';
const dns = 'lookup registry.example on 127.0.0.53:53: read udp 127.0.0.1:54291->127.0.0.53:53: i/o timeout';

const rows: Record<keyof typeof pullProblems, Row> = {
  invalidName: { state: 'InvalidImageName', matches: [''], similar: ['InvalidImageName: not found'] },
  inspection: { state: 'ImageInspectError', matches: ['not found'], similar: ['ImageInspectError: not found'] },
  neverPulled: { state: 'ErrImageNeverPull', matches: [''], similar: ['ErrImageNeverPull: not found'] },
  platform: {
    matches: ['no match for platform in manifest: not found', 'no matching manifest for linux/arm64 in the list'],
    similar: ['no match for the signature'],
  },
  limit: {
    matches: [limit, 'toomanyrequests: Rate exceeded', status('429 Too Many Requests')],
    similar: [dns, 'unexpected digest sha256:a429b', status('404 Not Found', 'toomanyrequests/manifests/429')],
  },
  authority: { matches: [authority], similar: ['x509: certificate has expired or is not yet valid'] },
  plainHttp: { matches: [plainHttp], similar: [authority] },
  certificate: {
    matches: ['x509: certificate is valid for a, not b'],
    similar: ['docker.io/shop/x509-tls:1: not found', 'net/http: TLS handshake timeout'],
  },
  dns: {
    matches: [dns, 'dial tcp: lookup registry.example: Try again'],
    similar: ['manifest for shop/lookup not found: manifest unknown'],
  },
  network: {
    matches: ['dial tcp 10.0.0.1:4010: connect: connection refused', 'net/http: TLS handshake timeout'],
    similar: ['docker.io/shop/timeout:1: not found', 'dial unix /run/docker.sock: connect: connection refused'],
  },
  missingOrPrivate: {
    matches: ['pull access denied, repository does not exist or may require authorization'],
    similar: [
      'layer does not exist',
      'repository does not exist or may require authorization: authorization failed: no basic auth credentials',
    ],
  },
  login: {
    matches: [status('403 Forbidden'), 'unauthorized: authentication required', 'error from registry: denied'],
    similar: ['mkdir /var/lib/docker/tmp: permission denied', status('502 Bad Gateway', 'denied/manifests/401')],
  },
  missing: {
    matches: ['docker.io/library/shop:1: not found', 'manifest unknown', status('404 Not Found')],
    similar: [
      status('503 Service Unavailable'),
      'write /var/lib/a404: no space left on device',
      'content digest sha256:ab: not found',
      'exec: "docker-credential-a": executable file not found in $PATH',
    ],
  },
};

test.for(Object.keys(pullProblems) as (keyof typeof rows)[])(
  'the problem %s is not found in similar errors',
  (name) => {
    const { state = 'ErrImagePull', matches, similar } = rows[name];
    for (const error of matches) expect(findPullProblem(state, error, 'shop:1'), error).toBe(pullProblems[name]);
    for (const error of similar)
      expect(findPullProblem('ErrImagePull', error, 'shop:1'), error).not.toBe(pullProblems[name]);
  },
);

test.for([
  { message: limit, reason: 'ImagePull', repair: /mirror.*docker-registry/s },
  { message: authority, reason: 'RegistryUnreachable', repair: /ca_file in \S+registries.yaml/ },
  { message: plainHttp, reason: 'RegistryUnreachable', repair: /http:.* mirrors in \S+registries.yaml/ },
  { message: dns, reason: 'RegistryUnreachable', repair: /DNS.*proxy/ },
])('the repair fits the error $message', async ({ message, reason, repair }) => {
  const containerStatuses = [{ name: 'app', state: { waiting: { reason: 'ErrImagePull', message } } }];
  const pod = {
    metadata: { name: 'web', namespace: 'shop', uid: 'web' },
    spec: { nodeName: 'n', containers: [{ name: 'app', image: 'registry' }] },
    status: { phase: 'Pending', containerStatuses },
  };
  const get = (path: string) => Promise.resolve({ metadata: {}, items: path.includes('/pods?') ? [pod] : [] });
  const [found] = examine(await readSnapshot(get, { nowMs: 0 })).findings;
  expect(found).toMatchObject({ reason, repair: expect.stringMatching(repair) });
  expect(found?.repair).not.toMatch(/^kubectl/m);
});

import { expect, test } from 'vitest';
import { presets } from '../runtime/presets.ts';
import { ImageCatalog } from './catalog.ts';
import { readImages, readShippedImages } from './read-images.ts';

const catalog = new ImageCatalog([...readShippedImages(), { names: ['localhost:5000/app', 'httpd'], tags: ['own'] }]);

test.for([
  'nginx',
  'docker.io/library/nginx:1.14.2',
  'nginx:1.27-alpine',
  'nginx:alpine3.20',
  `nginx:any@sha256:${'0'.repeat(64)}`,
  'k8s.gcr.io/busybox',
  'jocatalin/kubernetes-bootcamp:v2',
  'localhost:5000/app:own',
  'httpd:own',
])('the image %s exists', (image) => {
  expect([catalog.find(image) !== undefined, catalog.pullError(image)]).toEqual([true, undefined]);
});

test.for(['nginx:1.161', 'nginx:1.91', 'nginx:lates', 'localhost:5000/app', 'httpd'])(
  'the pull of %s fails',
  (image) => {
    expect(catalog.pullError(image)).toContain('not found');
  },
);

test.for([
  [{ ports: [80] }, 'names: is missing'],
  [{ names: ['a'], page: 'text' }, 'ports: is missing'],
  [{ names: ['a'], port: 80 }, 'unknown field "port"'],
  [{ names: ['a'], ports: [0] }, 'ports[0]: must be a port'],
  [{ names: ['a'], tags: [1.1] }, 'tags[0]: must be a string'],
  ['/absent/images', 'does not exist'],
] as const)('the image %j is refused', async ([source, message]) => {
  await expect(readImages([source as never])).rejects.toThrow(message);
});

const lifelike = new ImageCatalog(readShippedImages(), [{ names: ['shop-1'] }], presets.lifelike);
const words = (text: string): string[] => text.trim().split(/\s+/);

test.for(
  words(`ngnix ngin nginxxxx:1.27 nginx-1.19 docker.io/library/redis123 buzybux postgresql polinux/stres
    nginx:1.25.99 nginx:1.27-alpne ubuntu:22.05 alpine:3.99 mysql:lates`),
)('only with lifelike, the pull of %s fails', (image) => {
  expect(lifelike.pullError(image)).toMatch(/not found|does not exist/);
  expect(catalog.pullError(image)).toBeUndefined();
});

test('real images, and names near those of the user, are not taken for mistakes', () => {
  const images = words(`mysql:5.7 node nats bash dart redmine archlinux oraclelinux clearlinux clefos cirros caddy mongo
    percona perl php python ruby rust registry httpd:2.4-alpine3.20 postgres:16.2-bookworm redis:7-alpine ubuntu:24.04
    nginx:1.7.9 nginx:1.19.10 nginx:stable-alpine3.20-slim busybox:1.36.1-musl debian:12-slim bitnami/nginx alpine/curl
    polinux/stress-ng gcr.io/google_samples/hello-app:1.0 k8s.gcr.io/serve-hostname k8s.gcr.io/pause-amd64 shop-2`);
  expect(images.filter((image) => lifelike.pullError(image))).toEqual([]);
});

test('a node has only the simulated images and those that Wherry builds', () => {
  const images = ['mine:1', 'nginx', 'shop-1', 'wherry/dashboard:1'];
  expect(images.filter((image) => lifelike.pullError(image, 'Never'))).toEqual(['mine:1']);
  expect(catalog.pullError('mine:1', 'Never')).toBeUndefined();
});

test.for([
  ['nginx:1.25.0-alpine', 'nginx/1.25.0'],
  ['nginx:1.14', 'nginx/1.14.2'],
  ['nginx:alpine', 'nginx/1.29.1'],
] as const)('%s calls itself %s', ([image, server]) => {
  expect(lifelike.find(image)?.headers).toEqual({ Server: server });
});

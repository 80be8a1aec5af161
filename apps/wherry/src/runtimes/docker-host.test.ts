import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { type ClusterPaths, clusterPaths } from '../host/paths.ts';
import { removeContainers as removeWith } from '../life-cycle/remove/clean-host.ts';
import { temporaryFolder } from '../testing/temporary-folder.ts';
import { buildContainerPrefix, dockerHost } from './docker-host.ts';

const removeContainers = (engine: Docker, paths: ClusterPaths) => removeWith(dockerHost(engine), paths);
const removeImages = (engine: Docker) => dockerHost(engine).removeImages();

const containers = [
  { Id: 'ours', labels: ['io.wherry=true', 'io.wherry.home=/srv/one/state/kubelet'] },
  { Id: 'of-another-home', labels: ['io.wherry=true', 'io.wherry.home=/srv/two/state/kubelet'] },
  { Id: 'of-somebody-else', labels: [] },
];

test('the links to the logs of containers are removed, and the folders unless others use them', async () => {
  const home = temporaryFolder();
  const paths = clusterPaths(home);
  const folder = join(home, 'log/pods/shop_web_u1/app');
  mkdirSync(folder, { recursive: true });
  mkdirSync(join(home, 'log/containers'));
  writeFileSync(join(home, 'log/containers/foreign.log'), '');
  symlinkSync('/gone', join(folder, '0.log'));
  symlinkSync(join(folder, '0.log'), join(home, 'log/containers/web_shop_app-c1.log'));
  const names = { 'pod.namespace': 'shop', 'pod.name': 'web', 'pod.uid': 'u1', 'container.name': 'app' };
  const Labels = Object.fromEntries(Object.entries(names).map(([name, value]) => [`io.kubernetes.${name}`, value]));
  const engine = {
    listContainers: async () => [{ Id: 'c1', Labels }],
    getContainer: () => ({ remove: async () => {} }),
  };
  await removeContainers(engine as unknown as Docker, paths);
  expect(readdirSync(join(home, 'log'), { recursive: true })).toEqual(['containers', 'containers/foreign.log']);
});

test('a failure that Docker reports during a load is an error', async () => {
  const followProgress = (_: unknown, done: (error: null, lines: object[]) => void) =>
    done(null, [{ error: 'no space left on device' }]);
  const engine = { loadImage: async () => undefined, modem: { followProgress } };
  await expect(dockerHost(engine as unknown as Docker).loadImages([])).rejects.toThrow('not loaded: no space left');
});

test('only the containers of the given home folder are removed', async () => {
  const removed: string[] = [];
  const engine = {
    listContainers: async ({ filters: { label: wanted = ['no such label'] } }: { filters: { label?: string[] } }) =>
      containers
        .filter(({ labels }) => wanted.every((label) => labels.includes(label)))
        .map(({ Id }) => ({ Id, Labels: {} })),
    getContainer: (id: string) => ({ remove: async () => void removed.push(id) }),
  } as unknown as Docker;
  expect(await removeContainers(engine, clusterPaths('/srv/one'))).toBe('1 removed');
  expect(removed).toEqual(['ours']);
});

test('a container whose removal has already begun is waited for, and other errors are reported', async () => {
  const failure = (statusCode: number, message: string): Error => Object.assign(new Error(message), { statusCode });
  const engineWith = (...failures: Error[]): Docker =>
    ({
      listContainers: async () => [{ Id: 'c1', Labels: {} }],
      getContainer: () => ({
        remove: async () => {
          const next = failures.shift();
          if (next !== undefined) throw next;
        },
      }),
    }) as unknown as Docker;
  const begun = failure(409, 'removal of container c1 is already in progress');
  const paths = clusterPaths('/srv/one');
  expect(await removeContainers(engineWith(begun, begun, failure(404, 'no such container')), paths)).toBe('1 removed');
  const broken = failure(500, 'device or resource busy');
  await expect(removeContainers(engineWith(broken), paths)).rejects.toThrow('busy');
});

test('containers of killed image builds are removed, but not those of a running one', async () => {
  const builds = { killed: 'wherry-build-1-0-ab', running: `${buildContainerPrefix(process.pid)}ab` };
  const removed: string[] = [];
  const engine = {
    listContainers: async ({ filters }: { filters: { name?: string[] } }) =>
      filters.name === undefined ? [] : Object.entries(builds).map(([Id, name]) => ({ Id, Names: [`/${name}`] })),
    getContainer: (id: string) => ({ remove: async () => void removed.push(id) }),
  } as unknown as Docker;
  await removeContainers(engine, clusterPaths('/srv/one'));
  expect(removed).toEqual(['killed']);
});

test('an image that another command has removed meanwhile is no error, but other failures are', async () => {
  const engineWith = (statusCode: number): Docker =>
    ({
      listContainers: async () => [],
      listImages: async () => [{ Id: 'i1', ParentId: '' }],
      getImage: () => ({ remove: () => Promise.reject(Object.assign(new Error(`${statusCode}`), { statusCode })) }),
    }) as unknown as Docker;
  expect(await removeImages(engineWith(404))).toBe('1 removed');
  await expect(removeImages(engineWith(409))).rejects.toThrow('409');
});

test('an image is removed before its base image', async () => {
  const images = [
    { Id: 'base', ParentId: '' },
    { Id: 'middle', ParentId: 'base' },
    { Id: 'other', ParentId: '' },
    { Id: 'top', ParentId: 'middle' },
  ];
  const removed: string[] = [];
  const engine = {
    listContainers: async () => [],
    listImages: async () => images,
    getImage: (id: string) => ({ remove: async () => void removed.push(id) }),
  } as unknown as Docker;
  expect(await removeImages(engine)).toBe('4 removed');
  expect(removed).toEqual(['other', 'top', 'middle', 'base']);
});

/** Docker engine with one image. */
function engineWithImage(name: string, labels: Record<string, string> | null): Docker {
  const inspect = (found: string) => () =>
    found === name
      ? Promise.resolve({ Config: { Labels: labels } })
      : Promise.reject(Object.assign(new Error(`No such image: ${found}`), { statusCode: 404 }));
  return { getImage: (found: string) => ({ inspect: inspect(found) }) } as unknown as Docker;
}

test('reads the content of an image from its label, if it was built here and exists', async () => {
  expect(await dockerHost(engineWithImage('a:1', { 'io.wherry.content': 'abc' })).contentOf('a:1')).toBe('abc');
  expect(await dockerHost(engineWithImage('a:1', null)).contentOf('a:1')).toBeUndefined();
  expect(await dockerHost(engineWithImage('a:1', null)).contentOf('a:2')).toBeUndefined();
});

test('an image is not removed while a container of another program uses it', async () => {
  const engine = { listContainers: async () => [{ Id: 'c1', ImageID: 'a', Labels: {} }] } as unknown as Docker;
  await expect(dockerHost(engine).removeImage('a', clusterPaths())).rejects.toThrow('the container c1 uses it');
});

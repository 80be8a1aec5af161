import { existsSync, mkdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { singleHost } from '../host.ts';
import { type ClusterPaths, clusterPaths } from '../paths.ts';
import { checkKubeletLink, createKubeletLink, removeKubeletLink } from './kubelet-link.ts';

let folder: string;
let paths: ClusterPaths;
const pathsOf = (home: string): ClusterPaths => ({
  ...clusterPaths(join(folder, home)),
  kubeletLink: join(folder, 'kubelet'),
});
const publicRootFlags = (): string[] => {
  const host = singleHost(1, { cluster: defaultClusterConfiguration() }, '192.0.2.1');
  return hostDaemon(paths, host, 'kubelet').args.filter((flag) => flag.startsWith('--public-root-dir'));
};

beforeEach(() => {
  folder = temporaryFolder();
  paths = pathsOf('own');
});

test.each(['absent', 'empty'])('a path that is %s becomes a relative link, until it is removed', (state) => {
  if (state === 'empty') mkdirSync(paths.kubeletLink);
  expect([false, true].map((isExpected) => checkKubeletLink(paths, isExpected).ok)).toEqual([true, false]);
  createKubeletLink(paths);
  createKubeletLink(paths);
  expect(readlinkSync(paths.kubeletLink)).toBe('own/state/kubelet');
  expect(checkKubeletLink(paths, true).ok).toBe(true);
  expect(publicRootFlags()).toEqual([`--public-root-dir=${paths.kubeletLink}`]);
  mkdirSync(paths.kubeletRoot, { recursive: true });
  removeKubeletLink(paths);
  expect([existsSync(paths.kubeletLink), existsSync(paths.kubeletRoot)]).toEqual([false, true]);
});

test('the folder of another kubelet is reported, and neither used nor changed', () => {
  mkdirSync(paths.kubeletLink);
  writeFileSync(join(paths.kubeletLink, 'config.yaml'), 'theirs');
  createKubeletLink(paths);
  expect(publicRootFlags()).toEqual([]);
  expect(checkKubeletLink(paths, false)).toMatchObject({
    ok: false,
    fatal: false,
    problem: expect.stringContaining(`${paths.kubeletLink} is in use`),
    remedy: expect.stringContaining(paths.kubeletRoot),
  });
  removeKubeletLink(paths);
  expect(readFileSync(join(paths.kubeletLink, 'config.yaml'), 'utf8')).toBe('theirs');
});

test('the link of another cluster stays, even before its kubelet has created the root directory', () => {
  const other = pathsOf('other');
  createKubeletLink(other);
  createKubeletLink(paths);
  expect(publicRootFlags()).toEqual([]);
  expect(checkKubeletLink(paths, false).problem).toContain(`leads to ${other.kubeletRoot}`);
  removeKubeletLink(paths);
  expect(readlinkSync(paths.kubeletLink)).toBe('other/state/kubelet');
});

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { clusterPaths } from '../host/paths.ts';
import { namesRegistryFolder } from './containerd.ts';

test.each([
  ['  config_path = "/etc/containerd/certs.d"', true],
  ["registry.config_path='/etc/containerd/certs.d/'", true],
  ["config_path = ''", false],
  ['# config_path = "/etc/containerd/certs.d"', false],
  ['config_path = "/etc/containerd/certs.d:/etc/docker/certs.d"', false],
])('the line %j makes containerd 2 read the folder of registries: %s', (line, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'containerd-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'config.toml'), `version = 2\n${line}\n`);
  expect(namesRegistryFolder(clusterPaths(folder), folder)).toBe(expected);
});

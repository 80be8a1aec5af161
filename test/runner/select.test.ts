import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkoutRoot as cwd } from '../harness/programs.ts';
import { type Suite, suites } from '../suites.ts';
import { covering, filesOf, fitting, named, upTo } from './select.ts';

const names = (list: readonly Suite[]): string[] => list.map(({ name }) => name);
const always = ['check', 'fast', 'integration'];

test('every test file is in a suite, and only the comparisons with upstream and the course on real nodes wait for the soak', () => {
  const files = globSync('{{apps,packages}/*/{src,page},docs,examples,test}/**/*.test.ts', { cwd });
  const outside = (level: Suite['level']) => [...new Set(files).difference(new Set(upTo(level).flatMap(filesOf)))];
  expect([outside('all').toSorted(), outside('soak')]).toEqual([
    [
      'test/cluster/dashboard/course/real-cluster.test.ts',
      'test/cluster/rehearse/upstream/apply.test.ts',
      'test/cluster/rehearse/upstream/migration.test.ts',
      'test/cluster/rehearse/upstream/nodes.test.ts',
      'test/cluster/why/real/upstream.test.ts',
    ],
    [],
  ]);
});

test('every pattern of the table matches something, with each word in its first braces', () => {
  const patterns = suites
    .flatMap(({ files, covers }) => [typeof files === 'string' ? files : files[0], ...covers])
    .filter((pattern) => !pattern.includes('**'))
    .flatMap(
      (pattern) =>
        /\{(.*?)\}/
          .exec(pattern)?.[1]
          ?.split(',')
          .map((word) => pattern.replace(/\{.*?\}/, word)) ?? pattern,
    );
  expect(patterns.filter((pattern) => globSync(pattern, { cwd }).length === 0)).toEqual([]);
});

test('a word selects a suite, the first suite with a file, or a file in a given suite', () => {
  const only = 'test/node/kubelet/images.test.ts';
  expect(names(named('kubelet'))).toEqual(['kubelet']);
  expect(named(`./${only}`)).toMatchObject([{ name: 'kubelet', only }]);
  expect(named(`kubelet-containerd:${only}`)).toMatchObject([{ name: 'kubelet-containerd', only }]);
  expect(names(named('apps/scheduler'))).toEqual(['fast', 'integration', 'slow-daemons']);
  expect(named('nothing')).toEqual([]);
});

test('suites of a package come before those of its users, and others are left out', () => {
  const chosen = names(covering(['packages/raft/src/index.ts']));
  expect(chosen.filter((name) => ['sim', 'wire', 'packets'].includes(name))).toEqual(['sim', 'wire']);
});

test.each([
  ['test/hosts/ipv6/dual-stack.test.ts', ['ipv6']],
  ['test/harness/store/faults.ts', ['store']],
  ['apps/kubelet/src/pod/state/back-off.test.ts', []],
])('a change of %s selects only the suites that use it', (file, expected) => {
  expect(names(covering([file])).sort()).toEqual([...always, ...expected].sort());
});

test('the playground is tested after a change of a package that it bundles', () => {
  expect(names(covering(['packages/kubectl/package.json']))).toContain('playground-firefox');
});

test('a suite that does not fit leaves its minutes to later ones', () => {
  const wanted = [4, 9, 3, 2].map((minutes) => ({ ...suites[0]!, minutes }));
  expect(fitting(wanted, 8).map(({ minutes }) => minutes)).toEqual([4, 3]);
});
